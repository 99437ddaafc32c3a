package io.distlock.txn.autoconfigure.local;

import io.distlock.txn.autoconfigure.database.HibernateSessions;
import jakarta.persistence.Query;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.NativeQuery;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;

/**
 * The Hibernate session of a local transaction that only read-only methods have joined so far. It outlives those methods, so flushing is
 * suspended: a query must not write what was changed for display. A persist or remove outside them resumes it, and a bulk statement there flushes
 * as usual, because a later flush would overwrite its result. Does nothing for other resources. Confined to a thread.
 */
class LocalEntities {

    static final LocalEntities NONE = new LocalEntities();

    private LocalEntities() {}

    static LocalEntities suspendFlushing(LocalTransactionManager manager) {
        return HibernateSessions.isPersistenceContext(manager.boundResource()) ? OfHibernate.suspend(manager) : NONE;
    }

    static boolean hasEntities(LocalTransactionManager manager) {
        return HibernateSessions.isPersistenceContext(manager.boundResource()) && OfHibernate.hasAny(manager);
    }

    /** Called when the outermost read-only method begins or ends. */
    void setInMethod(boolean isInMethod) {}

    void writingMethodJoined(LocalBranchCheck check) {}

    void resumeFlushing() {}

    /** Discards the unflushed changes, unless an entity was persisted or removed outside the methods. */
    void beforeCommit(LocalBranchCheck check) {}

    /** Separate, because its classes may be missing. */
    @SuppressWarnings("serial") // a session cannot be serialized during a transaction
    private static final class OfHibernate extends LocalEntities implements SessionEventListener {

        /** Enough to get from a flush to the query that causes it. */
        private static final int FRAMES_MAX = 40;

        private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

        private final EventSource session;
        private Set<Object> queuedByMethods = Set.of();
        private boolean isSuspended;
        private boolean isOnlyMethodQueuing;
        private boolean keepsChanges;
        private boolean hadChangesBeforeBulk;
        private boolean hasFlushedForBulk;
        private boolean isInBulk;
        private boolean mayOverwriteStatement;

        /** Entity listeners can run queries during a flush. */
        private int flushDepth;

        private OfHibernate(EventSource session) {
            this.session = session;
        }

        static LocalEntities suspend(LocalTransactionManager manager) {
            EventSource session = sessionOf(manager);
            if (session == null) {
                return NONE;
            }
            OfHibernate entities = new OfHibernate(session);
            if (session.getHibernateFlushMode() == FlushMode.AUTO) {
                session.setHibernateFlushMode(FlushMode.COMMIT);
                session.addEventListeners(entities);
                entities.isSuspended = true;
            }
            return entities;
        }

        @Override
        void setInMethod(boolean isInMethod) {
            if (isOnlyMethodQueuing && hasMoreActionsThan(0)) {
                queuedByMethods = queued().collect(Collectors.toSet());
            }
            isOnlyMethodQueuing = isInMethod && !isWriteRequested();
        }

        @Override
        void writingMethodJoined(LocalBranchCheck check) {
            resumeFlushing();
            if (mayOverwriteStatement) {
                check.flushedLate();
            }
        }

        @Override
        void resumeFlushing() {
            if (isSuspended) {
                isSuspended = false;
                session.setHibernateFlushMode(FlushMode.AUTO);
            }
        }

        @Override
        void beforeCommit(LocalBranchCheck check) {
            boolean keeps = keepsChanges || isWriteRequested();
            if (hasFlushedForBulk || (keeps && !queuedByMethods.isEmpty())) {
                check.changesStored();
            }
            if (!keeps) {
                if (hasChanges()) {
                    check.changesDiscarded();
                }
                session.clear();
            }
        }

        /** Hibernate calls this and {@link #partialFlushStart} before a query, and reads the flush mode afterwards. */
        @Override
        public void prePartialFlushStart() {
            if (isSkippingFlush() && isWriteRequested()) {
                keepsChanges = true;
                resumeFlushing();
            }
        }

        @Override
        public void partialFlushStart() {
            boolean wasSkipping = isSkippingFlush();
            prePartialFlushStart();
            flushDepth++;
            if (!wasSkipping) {
                return;
            }
            // No event of Hibernate tells a bulk statement from a query.
            List<StackWalker.StackFrame> query = STACK.walk(frames -> frames.limit(FRAMES_MAX)
                    .filter(frame -> Query.class.isAssignableFrom(frame.getDeclaringClass()))
                    .toList());
            boolean isBulk =
                    query.stream().anyMatch(frame -> frame.getMethodName().equals("executeUpdate"));
            boolean isNative =
                    query.stream().anyMatch(frame -> NativeQuery.class.isAssignableFrom(frame.getDeclaringClass()));
            if (isSuspended && isBulk && !isOnlyMethodQueuing) {
                isInBulk = true;
                hadChangesBeforeBulk = hasChanges();
                session.setHibernateFlushMode(FlushMode.AUTO);
            } else if (isSuspended && (isBulk || isNative) && !mayOverwriteStatement) {
                mayOverwriteStatement = hasChanges();
            }
            if ((isInBulk || keepsChanges) && isNative) {
                session.flush(); // a native query has already skipped its own flush
            }
        }

        @Override
        public void partialFlushEnd(int entities, int collections) {
            if (--flushDepth == 0 && isInBulk) {
                isInBulk = false;
                // Hibernate has cascaded, even if it then found no reason to flush.
                queuedByMethods = queued().collect(Collectors.toSet());
                hasFlushedForBulk |= hadChangesBeforeBulk && !hasChanges();
                session.setHibernateFlushMode(FlushMode.COMMIT);
            }
        }

        @Override
        public void flushStart() {
            flushDepth++;
        }

        @Override
        public void flushEnd(int entities, int collections) {
            flushDepth--;
        }

        private boolean isSkippingFlush() {
            return isSuspended
                    && flushDepth == 0
                    && session.getHibernateFlushMode() == FlushMode.COMMIT
                    && session.getPersistenceContextInternal().getCascadeLevel() == 0;
        }

        /** Whether a persist or remove from outside the read-only methods is queued. */
        private boolean isWriteRequested() {
            return !isOnlyMethodQueuing
                    && hasMoreActionsThan(
                            queuedByMethods.isEmpty()
                                    ? 0
                                    : queued().filter(queuedByMethods::contains).count());
        }

        private boolean hasMoreActionsThan(long count) {
            try {
                var queue = session.getActionQueue();
                return count == 0
                        ? queue.hasAnyQueuedActions()
                        : queue.numberOfInsertions() + queue.numberOfDeletions() > count;
            } catch (LinkageError removed) {
                return true;
            }
        }

        /** Returns an object for each queued insert or delete. A removed proxy that was never loaded has a holder, but no entry. */
        private Stream<Object> queued() {
            PersistenceContext context = session.getPersistenceContextInternal();
            var holders = context.getEntityHoldersByKey();
            return Stream.concat(
                    entries()
                            .map(Map.Entry::getValue)
                            .filter(entry -> entry.getStatus() == Status.DELETED || !entry.isExistsInDatabase()),
                    Stream.ofNullable(holders)
                            .flatMap(all -> all.values().stream())
                            .filter(holder -> context.containsDeletedUnloadedEntityKey(holder.getEntityKey())));
        }

        private Stream<Map.Entry<Object, EntityEntry>> entries() {
            return Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries());
        }

        private boolean hasChanges() {
            try {
                return hasMoreActionsThan(0)
                        || entries().anyMatch(entry -> isChanged(entry.getKey(), entry.getValue()));
            } catch (RuntimeException invalidChange) {
                return true;
            }
        }

        /** The session's own dirty check cascades in Hibernate 6, which can insert rows. */
        private boolean isChanged(Object entity, EntityEntry entry) {
            EntityPersister persister = entry.getPersister();
            return entry.getLoadedState() != null
                    && persister.findDirty(persister.getValues(entity), entry.getLoadedState(), entity, session)
                            != null;
        }

        static boolean hasAny(LocalTransactionManager manager) {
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
