package io.distlock.txn.xa.joined.check;

import io.distlock.txn.sql.StatementText;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.joined.StatementObserver;
import io.distlock.txn.xa.joined.StatementObserver.Execution;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Optional;

/** A joining handle in auto-commit mode, until a test changes it. Its connection can only name the database product. */
final class FakeHandle implements StatementObserver.Handle {

    private final JoinedPool pool;

    final FakeBranch branch;

    String product = "PostgreSQL";
    boolean autoCommit = true;
    boolean joining = true;
    boolean isolated;
    boolean inJoinedTransaction;

    FakeHandle(JoinedPool pool) {
        this.pool = pool;
        this.branch = new FakeBranch(pool);
    }

    /** Notifies the check of a statement that succeeds. It runs in the branch if the handle is joining. */
    void run(StatementObserver check, String sql) throws SQLException {
        Connection connection = returning(Connection.class, returning(DatabaseMetaData.class, product));
        Execution execution = new Execution(this, StatementText.of(sql), connection, Optional.of(branch), joining);
        check.beforeStatement(execution);
        check.afterStatement(execution);
    }

    @Override
    public JoinedPool pool() {
        return pool;
    }

    @Override
    public boolean isAutoCommit() {
        return autoCommit;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public boolean isJoining() {
        return joining;
    }

    @Override
    public boolean isIsolated() {
        return isolated;
    }

    @Override
    public boolean isInJoinedTransaction() {
        return inJoinedTransaction;
    }

    private static <T> T returning(Class<T> type, Object result) {
        return type.cast(Proxy.newProxyInstance(
                FakeHandle.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> result));
    }
}
