package io.distlock.txn.autoconfigure.local;

import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Connections and sessions that the thread had before a local transaction began. They are unbound until it has ended, because its work would
 * otherwise use them. Spring does the same when it begins a transaction of its own; but their synchronizations belong to the distributed
 * transaction and are still called when it ends. Confined to a thread.
 */
final class SuspendedResources {

    private final List<Suspended> suspended = new ArrayList<>();
    private final Map<Object, Object> resources = new HashMap<>();

    private SuspendedResources() {}

    /**
     * Ends sessions of MyBatis that were used outside of a local transaction, and are not any more: each of their statements has committed
     * at once, and they would keep their connection while this thread waits for another one.
     */
    static void endIdleSessions() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return; // the distributed transaction has completed them
        }
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        List<TransactionSynchronization> idle =
                all.stream().filter(SuspendedResources::isIdleSession).toList();
        if (!idle.isEmpty()) {
            Synchronizations.replace(
                    all.stream().filter(one -> !idle.contains(one)).toList());
            idle.forEach(SuspendedResources::end);
        }
    }

    private static boolean isIdleSession(TransactionSynchronization synchronization) {
        if (!SynchronizationKind.MYBATIS_SESSION.matches(synchronization)) {
            return false;
        }
        Map<Object, Object> held = suspended(synchronization);
        synchronization.resume();
        return !held.isEmpty()
                && held.values().stream()
                        .allMatch(resource -> resource instanceof ResourceHolderSupport holder && !holder.isOpen());
    }

    private static void end(TransactionSynchronization session) {
        int status = TransactionSynchronization.STATUS_ROLLED_BACK;
        try {
            session.beforeCommit(false); // writes what was collected for a batch
            status = TransactionSynchronization.STATUS_COMMITTED;
        } finally {
            session.beforeCompletion();
            session.afterCompletion(status);
        }
    }

    /** Suspends all synchronizations of the thread that hold resources of it; those that only listen stay as they are. */
    static SuspendedResources suspend() {
        SuspendedResources work = new SuspendedResources();
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        try {
            Synchronizations.replace(all.stream().map(work::suspend).toList());
        } catch (RuntimeException | Error e) {
            work.suspended.forEach(one -> one.original.resume());
            throw e;
        }
        return work;
    }

    /** Undoes {@link #suspend}, as Spring does where a transaction of its own has ended, or failed to begin. */
    void resume() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return; // they have been completed
        }
        List<Suspended> free = suspended.stream().filter(Suspended::isPlaceFree).toList();
        // first, so that they are completed whatever becomes of the rest
        Synchronizations.replace(TransactionSynchronizationManager.getSynchronizations().stream()
                .map(one -> one instanceof Suspended own && free.contains(own) ? own.original : one)
                .toList());
        suspended.removeAll(free);
        free.forEach(one -> resources.keySet().removeAll(one.keys));
        free.forEach(one -> one.original.resume());
    }

    private TransactionSynchronization suspend(TransactionSynchronization synchronization) {
        Map<Object, Object> held = suspended(synchronization);
        if (held.isEmpty()) {
            synchronization.resume();
            return synchronization;
        }
        resources.putAll(held);
        Suspended one = new Suspended(synchronization, Set.copyOf(held.keySet()));
        suspended.add(one);
        return one;
    }

    /** What it has taken off the thread. */
    private static Map<Object, Object> suspended(TransactionSynchronization synchronization) {
        Map<Object, Object> held = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
        synchronization.suspend();
        held.keySet()
                .removeAll(TransactionSynchronizationManager.getResourceMap().keySet());
        return held;
    }

    /** Calls with these resources on the thread instead of those that have taken their places. */
    private void inPlace(Set<Object> keys, Runnable call) {
        Map<Object, Object> others = unbind(keys);
        bind(keys, resources);
        try {
            call.run();
        } finally {
            resources.keySet().removeAll(keys);
            resources.putAll(unbind(keys));
            bind(keys, others);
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

    private static void bind(Set<Object> keys, Map<Object, Object> resources) {
        for (Object key : keys) {
            Object resource = resources.get(key);
            if (resource != null) {
                TransactionSynchronizationManager.bindResource(key, resource);
            }
        }
    }

    /** Stands in the list of the distributed transaction for a synchronization whose resources are off the thread. */
    private final class Suspended implements TransactionSynchronization {

        private final TransactionSynchronization original;
        private final Set<Object> keys;

        Suspended(TransactionSynchronization original, Set<Object> keys) {
            this.original = original;
            this.keys = keys;
        }

        boolean isPlaceFree() {
            return keys.stream().noneMatch(TransactionSynchronizationManager::hasResource);
        }

        @Override
        public int getOrder() {
            return original.getOrder();
        }

        @Override
        public void flush() {
            inPlace(keys, original::flush);
        }

        /** What it writes now, such as events that were collected, belongs to the local transaction, whose connection stays. */
        @Override
        public void beforeCommit(boolean readOnly) {
            if (!isClosedByItsCall()) {
                inPlace(keys, () -> original.beforeCommit(readOnly));
            }
        }

        /** MyBatis commits and closes a session that was unbound during a call, and never releases its holder. */
        private boolean isClosedByItsCall() {
            return SynchronizationKind.MYBATIS_SESSION.matches(original)
                    && keys.stream()
                            .anyMatch(key ->
                                    resources.get(key) instanceof ResourceHolderSupport holder && holder.isOpen());
        }

        /** A session gives its connection back to whom it has it from. */
        @Override
        public void beforeCompletion() {
            inPlace(all(), original::beforeCompletion);
        }

        @Override
        public void afterCommit() {
            inPlace(all(), original::afterCommit);
        }

        @Override
        public void afterCompletion(int status) {
            inPlace(all(), () -> original.afterCompletion(status));
        }

        private Set<Object> all() {
            Set<Object> all = new HashSet<>();
            suspended.forEach(one -> all.addAll(one.keys));
            return all;
        }
    }
}
