package io.distlock.txn.autoconfigure.local;

import io.distlock.txn.autoconfigure.database.HibernateSessions;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;

/** The Hibernate session of a local transaction, which outlives the methods that use it. Does nothing for other resources. */
final class LocalEntities {

    private LocalEntities() {}

    /** Keeps a query from writing what a read-only method has changed for display, until the returned action runs. */
    static Runnable suspendFlushing(LocalTransactionManager manager) {
        return HibernateSessions.isPersistenceContext(manager.boundResource())
                ? OfHibernate.suspendFlushing(manager)
                : () -> {};
    }

    /** Called before the commit of a transaction that only read-only methods have joined. Only a persist or remove asks for a write. Returns whether it has discarded any. */
    static boolean discardChanges(LocalTransactionManager manager) {
        return HibernateSessions.isPersistenceContext(manager.boundResource()) && OfHibernate.discard(manager);
    }

    static boolean hasEntities(LocalTransactionManager manager) {
        return HibernateSessions.isPersistenceContext(manager.boundResource()) && OfHibernate.hasEntities(manager);
    }

    /** Separate, because its classes may be missing. */
    private static final class OfHibernate {

        /** Returns whether there were changes. */
        static boolean discard(LocalTransactionManager manager) {
            EventSource session = sessionOf(manager);
            if (session == null || mayHaveQueuedActions(session)) {
                return false;
            }
            try {
                return Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                        .anyMatch(entry -> isChanged(entry.getKey(), entry.getValue(), session));
            } catch (RuntimeException invalidChange) {
                return true;
            } finally {
                session.clear();
            }
        }

        static Runnable suspendFlushing(LocalTransactionManager manager) {
            EventSource session = sessionOf(manager);
            if (session == null || session.getHibernateFlushMode() != FlushMode.AUTO) {
                return () -> {};
            }
            session.setHibernateFlushMode(FlushMode.COMMIT);
            return () -> session.setHibernateFlushMode(FlushMode.AUTO);
        }

        /** The session's own dirty check cascades in Hibernate 6, which can insert rows. */
        private static boolean isChanged(Object entity, EntityEntry entry, EventSource session) {
            EntityPersister persister = entry.getPersister();
            return entry.getLoadedState() != null
                    && persister.findDirty(persister.getValues(entity), entry.getLoadedState(), entity, session)
                            != null;
        }

        private static boolean mayHaveQueuedActions(EventSource session) {
            try {
                return session.getActionQueue().hasAnyQueuedActions();
            } catch (LinkageError removed) {
                return true;
            }
        }

        static boolean hasEntities(LocalTransactionManager manager) {
            EventSource session = sessionOf(manager);
            return session != null && session.getStatistics().getEntityCount() > 0;
        }

        private static @Nullable EventSource sessionOf(LocalTransactionManager manager) {
            return manager.boundResource() instanceof EntityManagerHolder holder
                            && holder.getEntityManager().getDelegate() instanceof EventSource session
                    ? session
                    : null;
        }
    }
}
