package io.distlock.txn.autoconfigure.synchronization;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Edits the synchronizations of the current thread, to which Spring only allows additions. */
public final class Synchronizations {

    private static final Logger log = LoggerFactory.getLogger(Synchronizations.class);

    private Synchronizations() {}

    /** Removes the matching synchronizations, and returns them in the order in which Spring calls them. */
    public static List<TransactionSynchronization> take(Predicate<TransactionSynchronization> filter) {
        List<TransactionSynchronization> taken = new ArrayList<>();
        List<TransactionSynchronization> kept = new ArrayList<>();
        for (TransactionSynchronization synchronization : TransactionSynchronizationManager.getSynchronizations()) {
            (filter.test(synchronization) ? taken : kept).add(synchronization);
        }
        if (!taken.isEmpty()) {
            replace(kept);
        }
        return taken;
    }

    /** Activates synchronization with exactly these. */
    public static void replace(List<TransactionSynchronization> synchronizations) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.clearSynchronization();
        }
        TransactionSynchronizationManager.initSynchronization();
        synchronizations.forEach(TransactionSynchronizationManager::registerSynchronization);
    }

    /** Deactivates synchronization, as Spring does before {@code afterCompletion}, and returns what was registered. */
    public static List<TransactionSynchronization> deactivate() {
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        TransactionSynchronizationManager.clearSynchronization();
        return all;
    }

    /** Completes synchronizations that only unbind and close. The status COMMITTED keeps Spring from clearing an open-in-view session. */
    public static void release(List<TransactionSynchronization> synchronizations) {
        synchronizations.forEach(TransactionSynchronization::beforeCompletion);
        synchronizations.forEach(
                synchronization -> synchronization.afterCompletion(TransactionSynchronization.STATUS_COMMITTED));
    }

    /** Lets a synchronization that completes on another thread release what it has on this one, if it is {@link AutoCloseable}. */
    public static void leaveThread(TransactionSynchronization synchronization) {
        if (synchronization instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                log.warn("A synchronization could not leave the thread of its transaction", e);
            }
        }
    }

    /** Whether it acts after the commit, other than by closing a connection or session. */
    public static boolean followsOutcome(TransactionSynchronization synchronization) {
        Class<?> type = synchronization.getClass();
        return !SynchronizationKind.of(synchronization).isDataAccess()
                && (overrides(type, "afterCommit") || overrides(type, "afterCompletion", int.class));
    }

    public static boolean followsSuspension(TransactionSynchronization synchronization) {
        return overrides(synchronization.getClass(), "suspend") || overrides(synchronization.getClass(), "resume");
    }

    private static boolean overrides(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters).getDeclaringClass() != TransactionSynchronization.class;
        } catch (NoSuchMethodException | LinkageError cannotInspect) {
            return true;
        }
    }
}
