package io.distlock.txn.autoconfigure.incoming;

import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives one outermost method of an incoming call its own JDBC connection handles and MyBatis sessions, as its own transaction would. Spring
 * would otherwise keep them for the whole call, with their route, cached rows and unsent batches. The enlisted XA connections stay the same.
 * Confined to the thread of the call.
 */
final class DataAccessScope {

    private final List<TransactionSynchronization> outer;

    /** Suspends what the call has opened outside its transactional methods, because that may still be in use. */
    DataAccessScope() {
        flush(false);
        this.outer = Synchronizations.take(DataAccessScope::isScoped);
        outer.forEach(TransactionSynchronization::suspend);
    }

    /** Sends batched statements and clears session caches. */
    void flush(boolean readOnly) {
        TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(DataAccessScope::isScoped)
                .forEach(synchronization -> synchronization.beforeCommit(readOnly));
    }

    void close() {
        try {
            Synchronizations.release(Synchronizations.take(DataAccessScope::isScoped));
        } finally {
            outer.forEach(TransactionSynchronization::resume);
            outer.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
    }

    private static boolean isScoped(TransactionSynchronization synchronization) {
        return SynchronizationKind.of(synchronization).isJdbcSession();
    }
}
