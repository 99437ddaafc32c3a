package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.lang.reflect.Method;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Warns at startup about methods with propagation {@code NESTED}. It never rejects them, because they work when they are called without a
 * transaction. Confined to the thread that starts the context.
 */
record NestedMethodCheck(ConfigurableListableBeanFactory beans) implements SmartInitializingSingleton {

    private static final Log logger = LogFactory.getLog(NestedMethodCheck.class);

    @Override
    public void afterSingletonsInstantiated() {
        TransactionAttributeSource attributes =
                beans.getBeanProvider(TransactionAttributeSource.class).getIfUnique();
        if (attributes == null || beans.getBeanNamesForType(JtaTransactionManager.class, false, false).length == 0) {
            return;
        }
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null && AopUtils.isAopProxy(bean)) {
                try {
                    check(AopUtils.getTargetClass(bean), attributes);
                } catch (RuntimeException | LinkageError e) {
                    logger.debug("Cannot inspect bean " + name, e);
                }
            }
        }
    }

    /** A qualifier may select the manager of a data source without XA. */
    private void check(Class<?> type, TransactionAttributeSource attributes) {
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            TransactionAttribute attribute = attributes.getTransactionAttribute(method, type);
            if (attribute != null
                    && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NESTED
                    && !StringUtils.hasText(attribute.getQualifier())) {
                ApplicationProblems.of(beans)
                        .report(JtaProblem.NESTED_METHOD, ClassUtils.getQualifiedMethodName(method, type));
            }
        }
    }
}
