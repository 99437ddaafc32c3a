package io.distlock.txn.autoconfigure.local;

import io.distlock.txn.autoconfigure.database.HibernateSessions;
import org.apache.commons.logging.LogFactory;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;

/** The Hibernate session of a local transaction, which outlives the methods that use it. Does nothing for other resources. */
final class LocalEntities {

    private LocalEntities() {}

    /** Called before the commit of a transaction that only read-only methods have joined. Only a persist or remove asks for a write. */
    static void discardChanges(LocalTransactionManager manager) {
        if (HibernateSessions.isPersistenceContext(manager.boundResource()) && OfHibernate.discard(manager)) {
            manager.lenient()
                    .report(
                            LogFactory.getLog(LocalTransactionBranch.class),
                            "A distributed transaction changes a JPA entity, but all its @Transactional methods are read-only. The change is not stored.",
                            "To store it, save the entity in a @Transactional method.");
        }
    }

    /** Called before a writing method of a JDBC manager runs in the transaction. */
    static void warnIfLoaded(LocalTransactionManager manager, String jdbcManager) {
        if (HibernateSessions.isPersistenceContext(manager.boundResource()) && OfHibernate.hasEntities(manager)) {
            manager.lenient()
                    .report(
                            LogFactory.getLog(LocalTransactionBranch.class),
                            ("A method of '%s' runs after JPA methods of the same distributed transaction. If it changes the row of a loaded"
                                            + " entity, later JPA methods get the outdated entity, and can overwrite the change.")
                                    .formatted(jdbcManager),
                            "Refresh such entities, or set distlock.txn.services so that each method has its own persistence context.");
        }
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
                return session.isDirty();
            } catch (RuntimeException invalidChange) {
                return true;
            } finally {
                session.clear();
            }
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
