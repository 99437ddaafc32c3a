package io.distlock.txn.autoconfigure.synchronization;

import io.distlock.spring.IsolationGuard;
import io.distlock.txn.engine.TransactionProblems;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Synchronizations that were taken from a transaction to wait for a later outcome, with the resources that they have bound, such as a Kafka
 * producer, and their thread-local values. Confined to one thread at a time.
 */
public final class DetachedCallbacks {

    private static final ThreadLocal<@Nullable DetachedCallbacks> RUNNING = new ThreadLocal<>();

    private final List<TransactionSynchronization> synchronizations;
    private final CallbackThreadLocals threadLocals;
    private final Map<Object, Object> resources = new HashMap<>();

    private DetachedCallbacks(
            List<TransactionSynchronization> synchronizations, TransactionProblems problems, boolean staysOnThread) {
        this.synchronizations = synchronizations;
        this.threadLocals = CallbackThreadLocals.take(synchronizations, problems, staysOnThread);
    }

    /**
     * Takes the matching after-callbacks from this thread's transaction, which Spring then completes without them.
     *
     * @param staysOnThread whether they usually run on this thread, as in an initiator
     */
    public static DetachedCallbacks take(
            Predicate<TransactionSynchronization> filter, TransactionProblems problems, boolean staysOnThread) {
        return new DetachedCallbacks(
                Synchronizations.take(filter.and(Synchronizations::followsOutcome)), problems, staysOnThread);
    }

    /** For synchronizations that the caller removes from the transaction itself. */
    public static DetachedCallbacks of(
            List<TransactionSynchronization> synchronizations, TransactionProblems problems) {
        return new DetachedCallbacks(synchronizations, problems, false);
    }

    /** Whether this thread is calling such a callback. */
    public static boolean areRunning() {
        return RUNNING.get() != null;
    }

    public boolean isEmpty() {
        return synchronizations.isEmpty();
    }

    /** Whether any of them is not a lock. Locks bind no resources of their own. */
    public boolean mayOwnResources() {
        return !synchronizations.stream().allMatch(IsolationGuard.class::isInstance);
    }

    /** Unbinds the resources that the callbacks would have unbound at their completion. */
    public void takeResourcesExcept(Set<Object> boundBefore) {
        Map<Object, Object> bound = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
        bound.keySet().removeAll(boundBefore);
        resources.putAll(unbind(bound.keySet()));
    }

    /** Takes the thread-local values that the callbacks would have removed, and that stayed until the end of the incoming call. */
    public void takeRemainingThreadLocals() {
        threadLocals.takeRemaining();
        for (TransactionSynchronization synchronization : synchronizations) {
            if (synchronization instanceof WithResources deferred) {
                deferred.owner().threadLocals.takeRemaining();
            }
        }
    }

    /** Announces that the callbacks will run on another thread. */
    public DetachedCallbacks leaveThread() {
        synchronizations.forEach(Synchronizations::leaveThread);
        return this;
    }

    /** Returns synchronizations for a later transaction of this thread. Locks keep their identity. */
    public List<TransactionSynchronization> forRegistration() {
        return synchronizations.stream()
                .map(one -> one instanceof IsolationGuard ? one : new WithResources(one))
                .toList();
    }

    /**
     * Calls them as a transaction manager would, on a thread without a transaction.
     *
     * @param onFailure receives what an {@code afterCommit} throws, so that the others still run
     */
    public void complete(int status, Consumer<RuntimeException> onFailure) {
        withResources(() -> {
            Synchronizations.replace(synchronizations);
            try {
                for (TransactionSynchronization synchronization : synchronizations) {
                    if (synchronization instanceof IsolationGuard guard) {
                        guard.enterThread();
                    }
                }
                if (status == TransactionSynchronization.STATUS_COMMITTED) {
                    synchronizations.forEach(synchronization -> afterCommit(synchronization, onFailure));
                }
            } finally {
                TransactionSynchronizationUtils.invokeAfterCompletion(Synchronizations.deactivate(), status);
            }
        });
    }

    private static void afterCommit(TransactionSynchronization synchronization, Consumer<RuntimeException> onFailure) {
        try {
            synchronization.afterCommit();
        } catch (RuntimeException e) {
            onFailure.accept(e);
        }
    }

    /** Another transaction may have bound the same keys since. A resource that a callback unbinds is not bound again. */
    private void withResources(Runnable callback) {
        Map<Object, Object> others = unbind(resources.keySet());
        resources.forEach(TransactionSynchronizationManager::bindResource);
        DetachedCallbacks outer = RUNNING.get();
        RUNNING.set(this);
        try {
            threadLocals.apply(callback);
        } finally {
            if (outer == null) {
                RUNNING.remove();
            } else {
                RUNNING.set(outer);
            }
            resources.keySet().retainAll(unbind(resources.keySet()).keySet());
            others.forEach(TransactionSynchronizationManager::bindResource);
        }
    }

    private static Map<Object, Object> unbind(Set<Object> keys) {
        Map<Object, Object> unbound = new HashMap<>();
        for (Object key : keys) {
            Object resource = TransactionSynchronizationManager.unbindResourceIfPossible(key);
            if (resource != null) {
                unbound.put(key, resource);
            }
        }
        return unbound;
    }

    /** Compared by identity, so that Spring calls a synchronization once for each transaction that registered it. */
    private final class WithResources implements TransactionSynchronization {

        private final TransactionSynchronization synchronization;

        WithResources(TransactionSynchronization synchronization) {
            this.synchronization = synchronization;
        }

        DetachedCallbacks owner() {
            return DetachedCallbacks.this;
        }

        @Override
        public int getOrder() {
            return synchronization.getOrder();
        }

        @Override
        public void afterCommit() {
            withResources(synchronization::afterCommit);
        }

        @Override
        public void afterCompletion(int status) {
            withResources(() -> synchronization.afterCompletion(status));
        }
    }
}
