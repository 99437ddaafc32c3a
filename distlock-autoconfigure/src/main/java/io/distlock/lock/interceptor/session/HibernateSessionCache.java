package io.distlock.lock.interceptor.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.hibernate.LockMode;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Hibernate's persistence context. Finds entities that were loaded before a call and that the call changes without reloading them. It only
 * reads the session, and registers no listener. Thread-safe.
 */
final class HibernateSessionCache implements SessionCache {

    /** Bounds the cost per call in a batch job that keeps many entities in its session. */
    private static final int ENTITIES_MAX = 1000;

    @Override
    public Optional<Watch> watch(Object resource, Predicate<String> relevant) {
        if (!(resource instanceof EntityManagerHolder holder
                && holder.getEntityManager().isOpen()
                && holder.getEntityManager().getDelegate() instanceof SessionImplementor session)) {
            return Optional.empty();
        }
        Map.Entry<Object, EntityEntry>[] all =
                session.getPersistenceContextInternal().reentrantSafeEntityEntries();
        List<CachedEntity> cached = new ArrayList<>();
        for (int i = Math.max(0, all.length - ENTITIES_MAX); i < all.length; i++) {
            EntityEntry entry = all[i].getValue();
            if (isUnprotected(entry) && relevant.test(String.valueOf(entry.getId()))) {
                CachedEntity entity = new CachedEntity(all[i].getKey(), entry);
                if (!entity.isDirty()) { // otherwise it is written because of an earlier change
                    cached.add(entity);
                }
            }
        }
        return cached.isEmpty()
                ? Optional.empty()
                : Optional.of(() -> cached.stream()
                        .filter(entity -> entity.isWritten(session))
                        .findFirst()
                        .map(CachedEntity::describe));
    }

    /** Whether neither optimistic locking nor a row lock protects the entity. An insert or update in this transaction locks the row. */
    private static boolean isUnprotected(EntityEntry entry) {
        EntityPersister persister = entry.getPersister();
        return entry.getStatus() == Status.MANAGED
                && entry.isExistsInDatabase()
                && entry.getLoadedState() != null
                && (entry.getLockMode() == LockMode.NONE || entry.getLockMode() == LockMode.READ)
                && persister.isMutable()
                && !persister.isVersioned()
                && !persister.optimisticLockStyle().isAllOrDirty();
    }

    /** An entity with the state that it was loaded with. Confined to one thread. */
    private static final class CachedEntity {

        private final Object entity;
        private final EntityEntry entry;
        private final Object[] loaded;

        CachedEntity(Object entity, EntityEntry entry) {
            this.entity = entity;
            this.entry = entry;
            this.loaded = entry.getLoadedState();
        }

        boolean isDirty() {
            return differsFromLoaded(entry.getPersister().getValues(entity));
        }

        /** A flush replaces the loaded state of the entry, whereas a refresh or a clear removes the entry from the session. */
        @SuppressWarnings("ReferenceEquality")
        boolean isWritten(SessionImplementor session) {
            Object[] flushed = entry.getLoadedState();
            if (flushed != null && flushed != loaded && differsFromLoaded(flushed)) {
                return true;
            }
            return TransactionSynchronizationManager.isActualTransactionActive()
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                    && session.isOpen()
                    && session.getPersistenceContextInternal().getEntry(entity) == entry
                    && entry.getStatus() == Status.MANAGED
                    && isDirty();
        }

        /** Hibernate's own dirty check is not used, because it can run queries and notifies the application's interceptors. */
        private boolean differsFromLoaded(Object[] values) {
            Type[] types = entry.getPersister().getPropertyTypes();
            boolean[] updatable = entry.getPersister().getPropertyUpdateability();
            for (int i = 0; i < types.length; i++) {
                if (updatable[i] && differ(types[i], loaded[i], values[i])) {
                    return true;
                }
            }
            return false;
        }

        @SuppressWarnings("ReferenceEquality") // equals would initialize proxies
        private static boolean differ(Type type, @Nullable Object before, @Nullable Object after) {
            if (before == after
                    || type.isCollectionType()
                    || before == LazyPropertyInitializer.UNFETCHED_PROPERTY
                    || after == LazyPropertyInitializer.UNFETCHED_PROPERTY) {
                return false;
            }
            return before == null || after == null || type.isAssociationType() || !type.isEqual(before, after);
        }

        String describe() {
            return ("it changes an entity %s that was loaded before the lock was acquired, so it can overwrite the changes of the"
                            + " previous holder. Acquire the lock before the first read, add a @Version attribute, or call"
                            + " EntityManager.flush and then refresh or clear under the lock. Without the flush, both discard the"
                            + " transaction's pending changes. If the entity was loaded earlier in a web request, outside this"
                            + " transaction, set spring.jpa.open-in-view=false.")
                    .formatted(entry.getEntityName());
        }
    }
}
