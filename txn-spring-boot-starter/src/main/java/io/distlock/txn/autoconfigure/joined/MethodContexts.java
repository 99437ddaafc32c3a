package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.autoconfigure.synchronization.SpringInternals;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityTransaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.dao.DataAccessException;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The persistence contexts that a {@code @DistributedTransaction} method uses outside any local transaction. Their changes are written before
 * each local transaction and after the before-commit callbacks. Local transactions keep their own contexts, so they never get an outdated
 * entity. A context that has stored a change stays open until a local transaction begins that can write. Only loaded if Spring ORM is present.
 * Confined to the thread of the transaction.
 */
final class MethodContexts {

    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Session", MethodContexts.class.getClassLoader());
    private static final String REMEDY =
            "Add @Transactional to the method, or change entities only inside @Transactional methods.";

    private final IntSupplier writeCount;
    private final BiConsumer<String, String> warnings;
    private final Optional<DetachedEntities> detached =
            HAS_HIBERNATE ? Optional.of(new DetachedEntities()) : Optional.empty();
    private final Map<EntityManagerHolder, RoutedContexts> routed = new HashMap<>();
    private final Set<EntityManagerHolder> writing = new HashSet<>();

    /** Whether a change was stored that no local transaction has committed since. */
    private boolean hasUnconfirmedChange;

    private boolean hasRejectedChange;

    MethodContexts(IntSupplier writeCount, BiConsumer<String, String> warnings) {
        this.writeCount = writeCount;
        this.warnings = warnings;
    }

    /** Called before each statement of the method, which is the first sign of a new context. */
    void followRoutes() {
        for (TransactionSynchronization context : TransactionSynchronizationManager.getSynchronizations()) {
            if (HAS_HIBERNATE && isOwnedByMethod(context)) {
                routed.computeIfAbsent(holderOf(context), RoutedContexts::install);
            }
        }
    }

    /** Called before a local transaction. Spring would hide an open-in-view context from it while that is synchronized. */
    void flush() {
        flushAndClose(context -> !isOwnedByMethod(context) || !writing.contains(holderOf(context)));
    }

    /** A local transaction has begun that may change the same rows. */
    void detach() {
        for (EntityManagerHolder holder : writing) {
            for (EntityManager entities : entitiesOf(holder)) {
                detached.ifPresent(known -> known.addAllOf(entities));
                entities.clear();
                HibernateSessions.disconnectIfIdle(entities);
            }
        }
        writing.clear();
    }

    void localCommitted() {
        hasUnconfirmedChange = false;
        detached.ifPresent(DetachedEntities::removeThoseOfThread);
    }

    void localRolledBack() {
        hasRejectedChange |= hasUnconfirmedChange;
    }

    /** Flushes for the SQL of the before-commit callbacks, and again for their entities. */
    void beforeCommit() {
        flushAndClose(context -> !SynchronizationKind.PERSISTENCE_CONTEXT.matches(context));
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                flushAndClose(context -> true);
                report();
            }
        });
    }

    private void report() {
        if (hasRejectedChange) {
            warnings.accept(
                    "changes a JPA entity outside any local transaction, and a later local transaction rolls back. That rollback does not undo the change, which commits.",
                    REMEDY);
        }
        detached.flatMap(DetachedEntities::firstChanged)
                .ifPresent(type -> warnings.accept(
                        "changes the JPA entity %s after a local transaction has detached it. That change is not stored, although earlier ones were."
                                .formatted(type),
                        REMEDY));
    }

    private void flushAndClose(Predicate<TransactionSynchronization> closes) {
        for (TransactionSynchronization context : TransactionSynchronizationManager.getSynchronizations()) {
            if (isContext(context)) {
                int before = writeCount.getAsInt();
                entitiesOf(holderOf(context)).forEach(MethodContexts::commit);
                if (writeCount.getAsInt() != before) {
                    hasUnconfirmedChange = true;
                    if (isOwnedByMethod(context)) {
                        writing.add(holderOf(context));
                    }
                }
            }
        }
        List<TransactionSynchronization> closed = Synchronizations.take(one -> isContext(one) && closes.test(one));
        for (TransactionSynchronization context : closed) {
            writing.remove(holderOf(context));
            Optional.ofNullable(routed.remove(holderOf(context))).ifPresent(RoutedContexts::uninstall);
        }
        Synchronizations.release(closed);
    }

    private List<EntityManager> entitiesOf(EntityManagerHolder holder) {
        RoutedContexts byRoute = routed.get(holder);
        return (byRoute == null ? Stream.of(holder.getEntityManager()) : byRoute.all())
                .filter(EntityManager::isOpen)
                .toList();
    }

    private static boolean isContext(TransactionSynchronization synchronization) {
        return synchronization instanceof ResourceHolderSynchronization
                && SynchronizationKind.of(synchronization).isOrm()
                && SpringInternals.holderOf(synchronization) instanceof EntityManagerHolder;
    }

    private static boolean isOwnedByMethod(TransactionSynchronization synchronization) {
        return SynchronizationKind.PERSISTENCE_CONTEXT.matches(synchronization)
                && SpringInternals.ownsHolder(synchronization);
    }

    private static EntityManagerHolder holderOf(TransactionSynchronization context) {
        return (EntityManagerHolder) SpringInternals.holderOf(context);
    }

    private static void commit(EntityManager manager) {
        try {
            EntityTransaction local = manager.getTransaction();
            if (!local.isActive()) {
                local.begin();
            }
            local.commit();
        } catch (RuntimeException e) {
            RuntimeException cause =
                    e instanceof jakarta.persistence.RollbackException && e.getCause() instanceof RuntimeException inner
                            ? inner
                            : e;
            DataAccessException translated = manager.getEntityManagerFactory() instanceof EntityManagerFactoryInfo info
                            && info.getJpaDialect() != null
                    ? info.getJpaDialect().translateExceptionIfPossible(cause)
                    : EntityManagerFactoryUtils.convertJpaAccessExceptionIfPossible(cause);
            throw translated != null ? translated : e;
        }
    }
}
