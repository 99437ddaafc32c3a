package io.distlock.lock.interceptor.call;

import io.distlock.lock.interceptor.session.BoundSession;
import io.distlock.lock.interceptor.session.SessionCaches;
import java.util.function.BooleanSupplier;
import org.hibernate.FlushMode;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.jta.JtaTransactionObject;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Has changed entities written before a commit is checked. JPA would write them as a part of the commit, behind everything that Spring
 * calls before it; a lock that is lost meanwhile would go unnoticed. A failure is that of an explicit flush.
 */
public final class LateWrites {

    private static final String MANAGERS_OF_ENTITIES = "org.springframework.orm.jpa.";

    private LateWrites() {}

    /** Called right before the commit. With JTA the entity managers are closed by then, see {@link #flushBeforeJtaCommit}. */
    public static void flush(TransactionExecution transaction) {
        if (transaction instanceof DefaultTransactionStatus status
                && status.hasTransaction()
                && status.getTransaction().getClass().getName().startsWith(MANAGERS_OF_ENTITIES)) {
            flushIfWritable(status);
        }
    }

    /**
     * Called after a transaction has begun. Does nothing unless it is one of JTA.
     *
     * @param isNeeded asked before the commit, on the thread of the transaction
     */
    public static void flushBeforeJtaCommit(TransactionExecution transaction, BooleanSupplier isNeeded) {
        if (transaction instanceof DefaultTransactionStatus status
                && status.hasTransaction()
                && status.getTransaction() instanceof JtaTransactionObject
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    if (isNeeded.getAsBoolean()) {
                        flushIfWritable(status);
                    }
                }
            });
        }
    }

    private static void flushIfWritable(DefaultTransactionStatus status) {
        if (!status.isReadOnly()
                && !status.isRollbackOnly()
                && !(SessionCaches.HAS_HIBERNATE && Sessions.keepTheirChanges())) {
            status.flush();
        }
    }

    /** Loaded only where Hibernate is there. */
    private static final class Sessions {

        /** Whether somebody has told the session of this thread not to write at the commit. */
        static boolean keepTheirChanges() {
            return TransactionSynchronizationManager.getResourceMap().values().stream()
                    .map(BoundSession::of)
                    .anyMatch(session -> session != null
                            && session.isJoinedToTransaction()
                            && session.getHibernateFlushMode() == FlushMode.MANUAL);
        }
    }
}
