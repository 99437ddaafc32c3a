package io.distlock.txn.autoconfigure.xa;

import io.distlock.spring.IsolationGuard;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import org.springframework.transaction.support.TransactionSynchronization;

/** Passes the completion of an incoming call to a JTA synchronization. */
sealed class JtaCompletion implements TransactionSynchronization {

    private final Synchronization synchronization;

    private JtaCompletion(Synchronization synchronization) {
        this.synchronization = synchronization;
    }

    static JtaCompletion of(Synchronization synchronization) {
        return isOfResourceManager(synchronization) ? new Guard(synchronization) : new JtaCompletion(synchronization);
    }

    /** Such a synchronization does not need the outcome, so it does not cost a marker row. */
    static boolean isOfResourceManager(Synchronization synchronization) {
        return SynchronizationKind.isJtaResourceManager(synchronization);
    }

    /** JTA completes before Spring does. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCompletion(int status) {
        synchronization.afterCompletion(
                switch (status) {
                    case STATUS_COMMITTED -> Status.STATUS_COMMITTED;
                    case STATUS_ROLLED_BACK -> Status.STATUS_ROLLEDBACK;
                    default -> Status.STATUS_UNKNOWN;
                });
    }

    private static final class Guard extends JtaCompletion implements IsolationGuard {

        Guard(Synchronization synchronization) {
            super(synchronization);
        }

        /** Hibernate takes a rollback on another thread for a timeout, and leaves the cleanup to a thread that never returns. */
        @Override
        public void afterCompletion(int status) {
            super.afterCompletion(status == STATUS_COMMITTED ? status : STATUS_UNKNOWN);
        }
    }
}
