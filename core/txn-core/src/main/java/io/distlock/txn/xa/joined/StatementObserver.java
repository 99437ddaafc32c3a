package io.distlock.txn.xa.joined;

import io.distlock.txn.sql.StatementText;
import io.distlock.txn.xa.JoinedPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Checks the work of one transaction on joined connections. It cannot influence where a statement runs or what commits: without observers, only
 * warnings and rejections would be missing. It is called on the thread of the transaction, for each statement in this order:
 *
 * <ol>
 *   <li>{@link #beforeStatement}, which alone may throw to reject it
 *   <li>{@link #afterStatement} or {@link #lockWaitExpired}
 * </ol>
 */
public interface StatementObserver {

    /** A connection of the application. The same object stands for it until it is closed. */
    interface Handle {

        JoinedPool pool();

        boolean isAutoCommit();

        boolean isReadOnly();

        /** Whether its next statement belongs to the distributed transaction. */
        boolean isJoining();

        /** Whether it is independent although nothing declares that, as for an ID generator. */
        boolean isIsolated();

        /** Whether a transaction manager has begun a joined transaction on it. */
        boolean isInJoinedTransaction();
    }

    /** The branch of a pool. */
    interface Branch {

        JoinedPool pool();

        /** Whether it has changes that are neither undone nor completed. */
        boolean hasOpenWork();

        /** Counts the statements that have certainly written. */
        int writeCount();

        /** Its isolation level, if later local transactions share the snapshot of earlier ones. May ask the driver. */
        int snapshotIsolation() throws SQLException;

        /** Whether the application has ended the database transaction that held its work. May ask the server. */
        boolean wasEndedByApplication();
    }

    /**
     * One execution of a statement.
     *
     * @param connection on which it runs
     * @param branch that of the handle's pool, if it has begun
     * @param isInBranch whether it runs there. A read that precedes the first write joins, but runs outside the branch
     */
    record Execution(
            Handle handle, StatementText text, Connection connection, Optional<Branch> branch, boolean isInBranch) {}

    /** How a local transaction ends. */
    enum End {
        COMMIT,
        ROLLBACK,

        /** Its connection is closed without a commit, which a framework has left to the distributed transaction. */
        CLOSE
    }

    /** Why a connection no longer behaves as one database session. */
    enum SessionDifference {
        SET_AND_SET_LOCAL,
        SCHEMA_SELECTED_TWICE,
        STATE_SPLIT
    }

    /** Called after the branch has checked that its transaction is open, because a query of the observer would hide a {@code COMMIT}. */
    default void beforeStatement(Execution execution) throws SQLException {}

    /** The statement has succeeded. */
    default void afterStatement(Execution execution) {}

    /** An independent statement has waited in vain for a row lock, while the branch of its pool had work. */
    default void lockWaitExpired(Handle handle) {}

    /** The application or its manager calls {@code commit}. May throw. */
    default void beforeCommit(Handle handle) {}

    /** A local transaction is about to end, also by a change to auto-commit mode. May throw, unless it rolls back. */
    default void localEnding(Handle handle, End end) {}

    /** A local transaction cannot get its isolation level, because the branch already has work. May throw. */
    default void isolationIgnored(Branch branch) {}

    /** Called before the next use of the connection. May throw. */
    default void sessionDiffers(SessionDifference difference) {}

    /** All work of the branch is about to be rolled back. */
    default void beforeRollback(Branch branch) {}

    /** The distributed transaction is about to end. Later statements see its outcome. */
    default void ending() {}

    /** A branch that cannot be prepared is about to commit before the decision. Can run on another thread, and may throw. */
    default void beforeUnpreparedCommit() {}
}
