package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.Problems;
import io.distlock.txn.autoconfigure.synchronization.SpringInternals;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import jakarta.persistence.EntityManager;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Ends the JPA persistence contexts of an incoming call with each outermost method, as its own transaction would. Otherwise, later methods
 * would get stale entities, and changes to detached ones would be written. Needs Spring ORM and XA. Confined to the thread of the call.
 */
final class PersistenceContexts {

    private final @Nullable HibernateFlushing hibernate;

    PersistenceContexts(Problems problems) {
        this.hibernate = ClassUtils.isPresent("org.hibernate.Session", PersistenceContexts.class.getClassLoader())
                ? new HibernateFlushing(problems)
                : null;
    }

    /**
     * Unbinds open-in-view contexts, which joined the call's transaction when they opened, and returns what binds them again. Spring suspends
     * only those in use, so a separate transaction, such as a TCC try, would otherwise write into the suspended one.
     */
    static Runnable suspendOpenInView() {
        Map<Object, Object> joined = new HashMap<>();
        TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
            if (resource instanceof EntityManagerHolder holder
                    && !holder.isSynchronizedWithTransaction()
                    && managerIn(holder).anyMatch(manager -> manager.isOpen() && manager.isJoinedToTransaction())) {
                joined.put(key, holder);
            }
        });
        joined.keySet().forEach(TransactionSynchronizationManager::unbindResource);
        return () -> joined.forEach(TransactionSynchronizationManager::bindResource);
    }

    void beforeMethod(boolean readOnly) {
        for (EntityManager manager : owned()) { // opened outside any transactional method
            if (hibernate != null) {
                hibernate.reportChanges(manager);
            }
            manager.flush();
        }
        end();
        if (hibernate != null) {
            bound().forEach(readOnly ? hibernate::pause : hibernate::resume);
        }
    }

    /** Includes an open-in-view context that the method did not use itself. */
    void flush() {
        bound().filter(EntityManager::isJoinedToTransaction).forEach(EntityManager::flush);
    }

    void afterMethod() {
        end();
        if (hibernate != null) {
            bound().forEach(hibernate::pause);
        }
    }

    void beforeVote() {
        if (hibernate != null) {
            hibernate.beforeVote(
                    synchronizations().flatMap(PersistenceContexts::managerOf).toList());
        }
    }

    /** Open-in-view has closed its context by the end of the call, and Spring would fail to clear it. */
    void forgetClosed() {
        Synchronizations.take(synchronization -> isForEntityManager(synchronization)
                && managerOf(synchronization).anyMatch(manager -> !manager.isOpen()));
    }

    /** A closed context stays joined and would flush at the vote, so it is cleared first. That of open-in-view stays open. */
    private static void end() {
        owned().forEach(EntityManager::clear);
        Synchronizations.release(Synchronizations.take(PersistenceContexts::isForEntityManager));
    }

    private static List<EntityManager> owned() {
        return synchronizations()
                .filter(SpringInternals::ownsHolder)
                .flatMap(PersistenceContexts::managerOf)
                .filter(EntityManager::isOpen)
                .toList();
    }

    private static Stream<EntityManager> bound() {
        return List.copyOf(TransactionSynchronizationManager.getResourceMap().values()).stream()
                .filter(EntityManagerHolder.class::isInstance)
                .flatMap(holder -> managerIn((EntityManagerHolder) holder))
                .filter(EntityManager::isOpen);
    }

    private static Stream<TransactionSynchronization> synchronizations() {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(PersistenceContexts::isForEntityManager);
    }

    private static boolean isForEntityManager(TransactionSynchronization synchronization) {
        return SynchronizationKind.PERSISTENCE_CONTEXT.matches(synchronization);
    }

    private static Stream<EntityManager> managerOf(TransactionSynchronization synchronization) {
        return managerIn((EntityManagerHolder) SpringInternals.holderOf(synchronization));
    }

    /** A holder has no {@code EntityManager} once Spring has released it, and offers no public way to ask. */
    private static Stream<EntityManager> managerIn(EntityManagerHolder holder) {
        try {
            return Stream.of(holder.getEntityManager());
        } catch (IllegalStateException released) {
            return Stream.empty();
        }
    }
}
