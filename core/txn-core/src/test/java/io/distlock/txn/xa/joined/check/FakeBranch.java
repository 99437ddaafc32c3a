package io.distlock.txn.xa.joined.check;

import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.joined.StatementObserver;
import java.sql.Connection;

/** A branch with one write under {@code READ COMMITTED}, until a test changes it. */
final class FakeBranch implements StatementObserver.Branch {

    private final JoinedPool pool;

    int writes = 1;
    int isolation = Connection.TRANSACTION_READ_COMMITTED;
    boolean endedByApplication;

    FakeBranch(JoinedPool pool) {
        this.pool = pool;
    }

    @Override
    public JoinedPool pool() {
        return pool;
    }

    @Override
    public boolean hasOpenWork() {
        return writes > 0;
    }

    @Override
    public int writeCount() {
        return writes;
    }

    @Override
    public int snapshotIsolation() {
        return isolation;
    }

    @Override
    public boolean wasEndedByApplication() {
        return endedByApplication;
    }
}
