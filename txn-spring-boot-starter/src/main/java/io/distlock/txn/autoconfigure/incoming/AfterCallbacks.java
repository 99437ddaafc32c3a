package io.distlock.txn.autoconfigure.incoming;

import io.distlock.spring.IsolationGuard;
import io.distlock.txn.BranchId;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * The synchronizations of an incoming call that must wait for its outcome, and the resources that they have bound, such as a Kafka
 * producer. Confined to one thread at a time.
 */
final class AfterCallbacks {

    private static final Logger log = LoggerFactory.getLogger(AfterCallbacks.class);

    private final List<TransactionSynchronization> synchronizations;
    private final Map<Object, Object> resources = new HashMap<>();

    private AfterCallbacks(List<TransactionSynchronization> synchronizations) {
        this.synchronizations = synchronizations;
    }

    /** The first synchronization of this thread that distinguishes a commit from a rollback. */
    static Optional<TransactionSynchronization> firstNeedingOutcome() {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(synchronization -> !(synchronization instanceof IsolationGuard)
                        && Synchronizations.followsOutcome(synchronization))
                .findFirst();
    }

    /** Takes the matching synchronizations away from this thread's transaction, which Spring then completes without them. */
    static AfterCallbacks detach(Predicate<TransactionSynchronization> filter) {
        AfterCallbacks detached =
                new AfterCallbacks(Synchronizations.take(filter.and(Synchronizations::followsOutcome)));
        detached.synchronizations.forEach(Synchronizations::leaveThread);
        return detached;
    }

    boolean isEmpty() {
        return synchronizations.isEmpty();
    }

    /** Unbinds the resources that the completed transaction has left on this thread. */
    void takeResourcesExcept(Set<Object> boundBefore) {
        for (Object key :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())) {
            Object resource =
                    boundBefore.contains(key) ? null : TransactionSynchronizationManager.unbindResourceIfPossible(key);
            if (resource != null) {
                resources.put(key, resource);
            }
        }
    }

    /** Calls them as a transaction manager would, on a thread without a transaction. */
    void run(BranchId call, int status) {
        resources.forEach(TransactionSynchronizationManager::bindResource);
        Synchronizations.replace(synchronizations);
        try {
            for (TransactionSynchronization synchronization : synchronizations) {
                if (synchronization instanceof IsolationGuard guard) {
                    guard.enterThread();
                }
            }
            if (status == TransactionSynchronization.STATUS_COMMITTED) {
                synchronizations.forEach(synchronization -> afterCommit(call, synchronization));
            }
        } finally {
            TransactionSynchronizationUtils.invokeAfterCompletion(Synchronizations.deactivate(), status);
            resources.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
        }
    }

    private static void afterCommit(BranchId call, TransactionSynchronization synchronization) {
        try {
            synchronization.afterCommit();
        } catch (RuntimeException e) {
            log.error("Branch {} has committed, but one of its after-commit callbacks failed", call, e);
        }
    }
}
