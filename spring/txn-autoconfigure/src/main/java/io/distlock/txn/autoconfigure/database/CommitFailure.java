package io.distlock.txn.autoconfigure.database;

import io.distlock.jdbc.SqlFailure;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.UnexpectedRollbackException;

/** Interprets what the commit of a Spring transaction manager throws. */
public final class CommitFailure {

    private CommitFailure() {}

    /** Whether the failure proves that nothing was committed. JPA checks versions before it sends the commit. */
    public static boolean meansRollback(RuntimeException failure) {
        return failure instanceof UnexpectedRollbackException
                || failure instanceof OptimisticLockingFailureException
                || SqlFailure.causeMeansRollback(failure);
    }
}
