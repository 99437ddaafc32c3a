package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.autoconfigure.database.Route;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives a {@code @DistributedTransaction} method one persistence context for each route and Hibernate tenant. Spring's single context would
 * keep the connection and the entities of the first one. It replaces Spring's holder on the thread. Only loaded if Hibernate is present.
 * Confined to the thread of the transaction.
 */
final class RoutedContexts extends EntityManagerHolder implements TransactionSynchronization {

    private record Key(@Nullable DataSource pool, @Nullable Object tenant) {}

    private static final Key UNROUTED = new Key(null, null);

    private final EntityManager first;
    private final @Nullable EntityManagerFactory factory;
    private final Map<Key, EntityManager> contexts = new LinkedHashMap<>();

    private RoutedContexts(EntityManager first, @Nullable EntityManagerFactory factory) {
        super(first);
        this.first = first;
        this.factory = factory;
    }

    /**
     * Leaves Spring's holder in place if there are neither routes nor tenants.
     *
     * @param unknownRoute called if the context already has new entities, whose route was not observed
     */
    static RoutedContexts install(EntityManagerHolder original, Runnable unknownRoute) {
        EntityManagerFactory factory = TransactionSynchronizationManager.getResourceMap().entrySet().stream()
                .filter(resource ->
                        resource.getValue().equals(original) && resource.getKey() instanceof EntityManagerFactory)
                .map(resource -> (EntityManagerFactory) resource.getKey())
                .findFirst()
                .orElse(null);
        RoutedContexts routed = new RoutedContexts(original.getEntityManager(), factory);
        Key key = routed.currentKey();
        routed.contexts.put(key, routed.first);
        if (!key.equals(UNROUTED)) {
            if (key.pool() != null
                    && DetachedEntities.managedBy(routed.first).stream()
                            .anyMatch(managed -> !managed.getValue().isExistsInDatabase())) {
                unknownRoute.run();
            }
            routed.setSynchronizedWithTransaction(true);
            routed.resume();
            TransactionSynchronizationManager.registerSynchronization(routed);
        }
        return routed;
    }

    Stream<EntityManager> all() {
        return contexts.values().stream();
    }

    /** The caller unbinds the holder, and closes the contexts. */
    void uninstall() {
        var unused = Synchronizations.take(this::equals);
    }

    @Override
    public EntityManager getEntityManager() {
        Key key = currentKey();
        EntityManager entities = key.equals(UNROUTED) ? first : contexts.get(key);
        if (entities == null) {
            entities = Objects.requireNonNull(factory).createEntityManager();
            contexts.put(key, entities);
            if (key.pool() != null && entities.getDelegate() instanceof Session session) {
                session.doWork(Connection::getMetaData); // takes its connection while the route is selected
            }
        }
        return entities;
    }

    /** Spring has just bound its own holder again. */
    @Override
    public void resume() {
        TransactionSynchronizationManager.unbindResource(Objects.requireNonNull(factory));
        TransactionSynchronizationManager.bindResource(factory, this);
    }

    @Override
    public void beforeCompletion() {
        all().skip(1).forEach(EntityManagerFactoryUtils::closeEntityManager);
    }

    private Key currentKey() {
        if (factory == null) {
            return UNROUTED;
        }
        DataSource dataSource = factory instanceof EntityManagerFactoryInfo info ? info.getDataSource() : null;
        Route route = dataSource == null ? null : Route.current(dataSource);
        return new Key(route == null ? null : route.target(), tenantOf(factory));
    }

    private static @Nullable Object tenantOf(EntityManagerFactory factory) {
        try {
            CurrentTenantIdentifierResolver<?> resolver =
                    factory.unwrap(SessionFactoryImplementor.class).getCurrentTenantIdentifierResolver();
            return resolver == null ? null : resolver.resolveCurrentTenantIdentifier();
        } catch (RuntimeException noTenantOrOtherProvider) {
            return null;
        }
    }
}
