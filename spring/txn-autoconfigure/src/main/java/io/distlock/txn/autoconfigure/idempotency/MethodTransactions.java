package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** Finds the database of a {@code @Transactional} method. It extends Spring's class to select the manager by the same rules. Thread-safe. */
final class MethodTransactions extends TransactionAspectSupport {

    /** The name that {@code @EnableTransactionManagement} gives it. Applications can have further interceptors. */
    private static final String INTERCEPTOR = "transactionInterceptor";

    private static final Set<Integer> WITHOUT_TRANSACTION = Set.of(
            TransactionDefinition.PROPAGATION_SUPPORTS,
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
            TransactionDefinition.PROPAGATION_NEVER);

    MethodTransactions(BeanFactory beans) {
        setBeanFactory(beans);
        if (beans.containsBean(INTERCEPTOR) && beans.getBean(INTERCEPTOR) instanceof TransactionInterceptor spring) {
            setTransactionManager(spring.getTransactionManager());
            setTransactionAttributeSource(spring.getTransactionAttributeSource());
        }
    }

    TransactionAttribute attributeOf(Method method, Class<?> type) {
        TransactionAttributeSource attributes = getTransactionAttributeSource();
        TransactionAttribute attribute = attributes == null ? null : attributes.getTransactionAttribute(method, type);
        if (attribute == null
                || attribute.isReadOnly()
                || WITHOUT_TRANSACTION.contains(attribute.getPropagationBehavior())) {
            throw IdempotentAnnotation.invalid(
                    method,
                    "the method has no transaction in which its request can be recorded",
                    "Add @Transactional, also beside @DistributedTransaction. It must not be read-only, and its propagation must"
                            + " require a transaction.");
        }
        return attribute;
    }

    DataSource dataSourceOf(Method method, Class<?> type) {
        TransactionManager selected = determineTransactionManager(attributeOf(method, type), type);
        DataSource dataSource = selected instanceof PlatformTransactionManager manager
                ? ManagerDataSource.of(manager).orElse(null)
                : null;
        if (dataSource == null) {
            throw IdempotentAnnotation.invalid(
                    method,
                    "its transaction manager has no DataSource",
                    "Name the manager of a JDBC or JPA database in @Transactional. MyBatis-Flex is not supported here: its mappers ignore other managers.");
        }
        if (selected != null && hidesItsConnection(selected)) {
            throw IdempotentAnnotation.invalid(
                    method,
                    "its JPA transaction does not expose a JDBC connection, so the request cannot commit with its work",
                    "Set the JpaVendorAdapter of the entity manager factory.");
        }
        return dataSource;
    }

    /** A call cannot detect this if the pool disables auto-commit. */
    private static boolean hidesItsConnection(TransactionManager manager) {
        BeanWrapperImpl properties =
                new BeanWrapperImpl(Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(manager), manager));
        Object dialect = properties.isReadableProperty("jpaDialect") ? properties.getPropertyValue("jpaDialect") : null;
        return dialect != null && dialect.getClass().getName().equals("org.springframework.orm.jpa.DefaultJpaDialect");
    }
}
