package io.distlock.txn.autoconfigure.tcc;

import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * The tenants for which Hibernate opens the sessions of a transaction manager on the calling thread. With {@code @TenantId}, the connection
 * does not show them. Requires Hibernate and Spring ORM. Thread-safe.
 */
final class HibernateTenants implements Supplier<List<Object>> {

    private static final String NONE = "none";

    /** Lazy, because a factory can start in the background. */
    private final SingletonSupplier<List<CurrentTenantIdentifierResolver<?>>> resolvers;

    HibernateTenants(Object manager, ListableBeanFactory beans) {
        this.resolvers = SingletonSupplier.of(() -> factoriesOf(manager, beans).stream()
                .flatMap(factory -> resolverOf(factory).stream())
                .toList());
    }

    /** Returns one tenant for each factory with multi-tenancy. */
    @Override
    public List<Object> get() {
        return resolvers.obtain().stream().map(HibernateTenants::resolve).toList();
    }

    private static Collection<EntityManagerFactory> factoriesOf(Object manager, ListableBeanFactory beans) {
        if (manager instanceof JpaTransactionManager jpa) {
            EntityManagerFactory factory = jpa.getEntityManagerFactory();
            return factory == null ? List.of() : List.of(factory);
        }
        return manager instanceof JtaTransactionManager
                ? beans.getBeansOfType(EntityManagerFactory.class).values()
                : List.of();
    }

    private static Optional<CurrentTenantIdentifierResolver<?>> resolverOf(EntityManagerFactory factory) {
        try {
            return Optional.ofNullable(
                    factory.unwrap(SessionFactoryImplementor.class).getCurrentTenantIdentifierResolver());
        } catch (PersistenceException otherProvider) {
            return Optional.empty();
        }
    }

    private static Object resolve(CurrentTenantIdentifierResolver<?> resolver) {
        try {
            Object tenant = resolver.resolveCurrentTenantIdentifier();
            return tenant == null ? NONE : tenant;
        } catch (RuntimeException outsideARequest) {
            return NONE;
        }
    }
}
