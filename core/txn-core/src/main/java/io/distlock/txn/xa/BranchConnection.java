package io.distlock.txn.xa;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.TransactionDetails;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pooled connection of one branch. It returns to its pool once, as it was borrowed or not at all. Thread-safe. */
public final class BranchConnection implements XaBranch.Release {

    private static final Logger log = LoggerFactory.getLogger(BranchConnection.class);

    /** Undoes the changes to the settings of a connection. */
    public interface Restore {
        void run() throws SQLException;
    }

    private final Connection connection;
    private final UnpooledXaDataSource.XaLink link;
    private final Consumer<Connection> evict;
    private final Restore restore;
    private final ConnectionLockWait lockWait;
    private final AtomicBoolean isBack = new AtomicBoolean();
    private final ReentrantLock end = new ReentrantLock();

    private volatile boolean isOverdue;
    private volatile @Nullable ServerSessionId session;

    /** @param evict makes the pool drop a connection, before it is closed */
    public BranchConnection(
            Connection connection, UnpooledXaDataSource.XaLink link, Consumer<Connection> evict, Restore restore) {
        this.connection = connection;
        this.link = link;
        this.evict = evict;
        this.restore = restore;
        this.lockWait = new ConnectionLockWait(connection);
    }

    Connection connection() {
        return connection;
    }

    SessionWork work() {
        return link.work();
    }

    public ConnectionLockWait lockWait() {
        return lockWait;
    }

    public boolean isBack() {
        return isBack.get();
    }

    boolean isOverdue() {
        return isOverdue;
    }

    /** Fails if the connection has returned to its pool or was cut off. The owner describes the transaction. */
    public void requireUsable(Object owner, Transaction transaction) throws SQLException {
        if (isBack()) {
            throw new SQLException("Connection of %s has ended with it".formatted(owner), "08003");
        }
        if (isOverdue) {
            throw TransactionProblem.CONNECTION_CUT_OFF.rejection(
                    message -> new SQLException(message, "08003"),
                    owner,
                    TransactionDetails.of(transaction)
                            .exceededLimit()
                            .orElse("the transaction has not ended within its timeout of %d ms"
                                    .formatted(transaction.options().timeout().toMillis())));
        }
    }

    /** Records the session in which the branch has just begun. */
    public void begun() throws SQLException {
        session = new ServerSessionId(connection);
    }

    /** Fails if the driver has reconnected since the branch began. The new session would commit each statement at once. */
    public void requireSameSession(Object owner, Transaction transaction) throws SQLException {
        ServerSessionId begun = session;
        if (begun != null && begun.hasChanged()) {
            SQLException lost = new SQLException(
                    "%s has lost its database session, and its work there. Retry the whole transaction"
                            .formatted(owner),
                    "08003");
            transaction.setRollbackOnly(lost);
            throw lost;
        }
    }

    @Override
    public void released(boolean broken) {
        giveBack(broken);
    }

    @Override
    public boolean canAbort() {
        return link.canCutOff();
    }

    @Override
    public void abort() {
        whileBorrowed(CutOff::abort);
    }

    @Override
    public void abortWork() {
        if (canAbort()) {
            isOverdue = true;
            whileBorrowed(CutOff::abortWork);
        }
    }

    /** Returns the connection to its pool. Idempotent. */
    public void giveBack(boolean broken) {
        end.lock();
        try {
            if (isBack.getAndSet(true)) {
                return;
            }
        } finally {
            end.unlock();
        }
        link.work().end();
        try {
            if (broken || !isRestored()) {
                evict.accept(connection);
            }
            connection.close();
        } catch (SQLException | RuntimeException e) {
            log.debug("Failed to release the connection of a branch", e);
        }
    }

    /** The lock keeps the pool from lending the connection to another thread meanwhile. */
    private void whileBorrowed(Consumer<Connection> action) {
        end.lock();
        try {
            if (!isBack()) {
                action.accept(connection);
            }
        } finally {
            end.unlock();
        }
    }

    private boolean isRestored() {
        try {
            lockWait.restore();
            restore.run();
            return true;
        } catch (SQLException e) {
            log.debug("The connection of a branch cannot be restored to its original state and is discarded", e);
            return false;
        }
    }
}
