package io.distlock.txn.xa.joined;

import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.xa.ConnectionLockWait;
import io.distlock.txn.xa.Invocations;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.SqlEffect;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection as the application sees it inside a distributed transaction. Independent work, and reads that precede the pool's branch, run
 * on a pooled connection of the handle as usual. The first other statement turns that connection into the branch, which later handles share.
 * The choice is made for each local transaction, because a Hibernate session keeps its handle across them. Confined to one thread at a time.
 */
final class JoinedHandle implements InvocationHandler {

    private static final String READ_ONLY_TRANSACTION = "25006";

    /** That driver rejects the write itself, and Spring translates its state to another exception. */
    private static final String READ_ONLY_IN_MYSQL_DRIVER = "S1009";

    private final JoinedWork work;
    private final JoinedPool pool;
    private final BooleanSupplier isJoining;

    /** The setters other than those below, which are repeated when the handle moves to another connection. */
    private final Map<Method, @Nullable Object[]> settings = new LinkedHashMap<>();

    private boolean autoCommit;
    private @Nullable Boolean readOnly;
    private @Nullable Integer isolation;
    private @Nullable String catalog;
    private @Nullable String schema;

    /** A joined local transaction keeps its statements, even while another manager runs an independent one. */
    private boolean isInJoinedTransaction;

    private @Nullable BorrowedConnection own;
    private @Nullable BorrowedConnection configured;
    private boolean hasOwnTransaction;
    private boolean hasIndependentWork;
    private @Nullable ConnectionLockWait ownLockWait;
    private JoinedBranch.@Nullable LocalTransaction local;
    private boolean commitsAtClose;
    private boolean closed;

    private JoinedHandle(JoinedWork work, JoinedPool pool, BooleanSupplier isJoining) {
        this.work = work;
        this.pool = pool;
        this.isJoining = () -> isInJoinedTransaction || isJoining.getAsBoolean();
    }

    static Connection open(JoinedWork work, JoinedPool pool, BooleanSupplier isJoining) throws SQLException {
        JoinedHandle handle = new JoinedHandle(work, pool, isJoining);
        handle.autoCommit = handle.current().originalAutoCommit();
        handle.isInJoinedTransaction = work.context().isBeginningJoined();
        handle.commitsAtClose = work.context().leavesCommitsToTransaction();
        return (Connection) Proxy.newProxyInstance(
                JoinedHandle.class.getClassLoader(),
                new Class<?>[] {Connection.class, JoinedWork.Handle.class},
                handle);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        Object first = arguments == null ? null : arguments[0];
        return switch (method.getName()) {
            case "equals" -> proxy == first;
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "Connection of " + work;
            case "isClosed" -> closed;
            case "close", "abort" -> {
                close();
                yield null;
            }
            case "isValid" -> !closed && Boolean.TRUE.equals(forward(method, arguments));
            case "isWrapperFor" -> isInstance(first, proxy) || Boolean.TRUE.equals(forward(method, arguments));
            case "unwrap" -> isInstance(first, proxy) ? proxy : unwrap(method, arguments);
            default -> invokeOpen((Connection) proxy, method, arguments);
        };
    }

    private @Nullable Object invokeOpen(Connection proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (closed) {
            throw new SQLException("This connection is closed", "08003");
        }
        Object first = arguments == null ? null : arguments[0];
        switch (method.getName()) {
            case "getAutoCommit" -> {
                return autoCommit;
            }
            case "isReadOnly" -> {
                return readOnly != null ? readOnly : forward(method, arguments);
            }
            case "getTransactionIsolation" -> {
                return isolation != null ? isolation : current().originalIsolation();
            }
            case "createStatement", "prepareStatement", "prepareCall" -> {
                return createStatement(proxy, method, arguments);
            }
            case "getMetaData" -> {
                return JoinedChild.wrap(DatabaseMetaData.class, forward(method, arguments), proxy);
            }
            case "setSavepoint", "releaseSavepoint" -> {
                return savepoint(method, arguments);
            }
            case "setAutoCommit" -> setAutoCommit(Boolean.TRUE.equals(first));
            case "setReadOnly" -> readOnly = Boolean.TRUE.equals(first) ? true : null;
            case "setTransactionIsolation" ->
                isolation = Objects.equals(first, current().originalIsolation()) ? null : (Integer) first;
            case "setCatalog" -> select((String) first, schema);
            case "setSchema" -> select(catalog, (String) first);
            case "commit" -> commit();
            case "rollback" -> {
                if (first != null) {
                    return savepoint(method, arguments);
                }
                end(false);
            }
            case "getWarnings", "clearWarnings" -> {
                // Hibernate calls these while it releases a handle, which must not borrow a connection.
                return own == null && activeBranch().isEmpty() ? null : forward(method, arguments);
            }
            default -> {
                return arguments != null && method.getName().startsWith("set")
                        ? set(method, arguments)
                        : forward(method, arguments);
            }
        }
        return null;
    }

    /** Executes a statement of this handle. One that precedes the branch moves there, because it would miss the branch's work. */
    @Nullable
    Object execute(JoinedStatement statement, SqlEffect effect, List<String> localSettings, Invocations.Call execution)
            throws Throwable {
        if (closed) {
            throw new SQLException("This connection is closed", "08003");
        }
        if (isJoining.getAsBoolean()) {
            work.checkUse(pool);
        } else if (local == null) {
            beforeIndependent(effect);
        }
        if (statement.isOn(own) && !needsBranch(effect) && activeBranch().isEmpty()) {
            beginOnOwn();
            return hasOwnTransaction && !isJoining.getAsBoolean() ? executeBesideBranch(execution) : execution.run();
        }
        JoinedBranch branch = beginOnBranch(effect);
        if (!statement.moveTo(branch.borrowed())) {
            throw new SQLException(
                    "This statement was created before %s first wrote to its database. Create it again".formatted(work),
                    "25000");
        }
        return branch.execute(local, effect, localSettings, execution);
    }

    private void beforeIndependent(SqlEffect effect) {
        boolean mayWrite = effect != SqlEffect.READ && readOnly == null;
        if (mayWrite || work.branchOf(pool).filter(JoinedBranch::hasWork).isPresent()) {
            work.context().beforeIndependentWork(pool);
        }
        hasIndependentWork |= mayWrite && !autoCommit;
    }

    /** An independent transaction would wait in vain for a row that the branch has locked. */
    private @Nullable Object executeBesideBranch(Invocations.Call statement) throws Throwable {
        if (work.branchOf(pool)
                .filter(branch -> branch.hasWork() && !branch.isEnded())
                .isEmpty()) {
            return statement.run();
        }
        if (ownLockWait == null) {
            ownLockWait = new ConnectionLockWait(own().connection());
        }
        ownLockWait.limit(work.context().independentLockWait());
        try {
            return statement.run();
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.LOCK_TIMEOUT) {
                work.context().independentWorkTimedOut(pool);
            }
            throw e;
        }
    }

    private Object createStatement(Connection proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        work.context().beforeStatement();
        SqlEffect effect = SqlEffect.ofCreation(method, arguments);
        // A prepared statement can write a large object before it is executed.
        boolean isPrepared = !method.getName().equals("createStatement");
        BorrowedConnection target = isPrepared ? begin(effect) : configure(current());
        return JoinedStatement.create(this, proxy, target, method, arguments);
    }

    /** Selects the connection for an operation, and begins the local transaction there. */
    private BorrowedConnection begin(SqlEffect effect) throws Throwable {
        boolean onBranch = needsBranch(effect) || activeBranch().isPresent();
        return onBranch ? beginOnBranch(effect).borrowed() : beginOnOwn();
    }

    /** A read-only transaction that has begun on the handle's own connection stays there, where the database enforces that mode. */
    private boolean needsBranch(SqlEffect effect) throws SQLException {
        if (local != null) {
            return true;
        }
        if (!isJoining.getAsBoolean()) {
            return false;
        }
        if (autoCommit) {
            return effect != SqlEffect.READ;
        }
        return readOnly == null || effect == SqlEffect.WRITE || (effect == SqlEffect.UNKNOWN && !enforcesReadOnly());
    }

    private BorrowedConnection beginOnOwn() throws Throwable {
        BorrowedConnection connection = configure(own());
        if (!hasOwnTransaction) {
            connection.setIsolation(isolation);
            connection.setReadOnly(readOnly);
            connection.setAutoCommit(autoCommit);
            hasOwnTransaction = !autoCommit;
        }
        return connection;
    }

    private JoinedBranch beginOnBranch(SqlEffect effect) throws Throwable {
        if (effect == SqlEffect.WRITE && readOnly != null && !autoCommit && enforcesReadOnly()) {
            throw new SQLException(
                    "Cannot write in a read-only transaction",
                    hasMySqlDriver() ? READ_ONLY_IN_MYSQL_DRIVER : READ_ONLY_TRANSACTION);
        }
        JoinedBranch branch = work.branchOf(pool).orElse(null);
        if (branch == null) {
            BorrowedConnection connection = hasOwnTransaction ? BorrowedConnection.of(pool.getConnection()) : own();
            own = hasOwnTransaction ? own : null;
            branch = work.begin(pool, connection, autoCommit ? null : isolation);
        }
        if (autoCommit) {
            branch.beforeAutoCommit();
        } else if (local == null) {
            local = branch.beginLocal(isolation);
        }
        branch.requireUsable();
        configure(branch.borrowed());
        return branch;
    }

    /** The branch, if it exists and this handle's next statement belongs there. */
    private Optional<JoinedBranch> activeBranch() {
        return local != null || (!hasOwnTransaction && isJoining.getAsBoolean())
                ? work.branchOf(pool)
                : Optional.empty();
    }

    private BorrowedConnection current() throws SQLException {
        Optional<JoinedBranch> branch = activeBranch();
        if (branch.isEmpty()) {
            return own();
        }
        branch.get().requireUsable();
        return branch.get().borrowed();
    }

    private BorrowedConnection own() throws SQLException {
        if (own == null) {
            own = BorrowedConnection.of(pool.getConnection());
        }
        return own;
    }

    private @Nullable Object forward(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        return Invocations.forward(configure(current()).connection(), method, arguments);
    }

    /** The driver's own API, such as PostgreSQL's COPY, can write. Its connection can also commit. */
    private @Nullable Object unwrap(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        BorrowedConnection target = begin(SqlEffect.UNKNOWN);
        JoinedBranch branch = activeBranch().orElse(null);
        if (branch != null) {
            branch.count(local, SqlEffect.UNKNOWN);
            if (arguments != null && arguments[0] instanceof Class<?> type && Connection.class.isAssignableFrom(type)) {
                branch.exposeConnection();
            }
        }
        return Invocations.forward(target.connection(), method, arguments);
    }

    private @Nullable Object savepoint(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        if (autoCommit) {
            throw new SQLException("Savepoints require a transaction, but auto-commit is enabled", "25P01");
        }
        Object result = Invocations.forward(begin(SqlEffect.READ).connection(), method, arguments);
        if (method.getName().equals("rollback")) {
            activeBranch().ifPresent(JoinedBranch::rolledBackToSavepoint);
        }
        return result;
    }

    private @Nullable Object set(Method method, @Nullable Object[] arguments) throws Throwable {
        if (own != null && !own.equals(current())) {
            Invocations.forward(own.connection(), method, arguments); // the application may be resetting it
        }
        forward(method, arguments);
        settings.put(method, arguments);
        return null;
    }

    private void select(@Nullable String newCatalog, @Nullable String newSchema) throws SQLException {
        current().namespace().select(newCatalog, newSchema);
        catalog = newCatalog;
        schema = newSchema;
    }

    private BorrowedConnection configure(BorrowedConnection connection) throws Throwable {
        if (!connection.equals(configured)) {
            configured = connection;
            for (Map.Entry<Method, @Nullable Object[]> setting : settings.entrySet()) {
                Invocations.forward(connection.connection(), setting.getKey(), setting.getValue());
            }
        }
        connection.namespace().select(catalog, schema);
        return connection;
    }

    private void setAutoCommit(boolean value) throws SQLException {
        commitsAtClose = false;
        if (value && !autoCommit) {
            end(true);
        }
        autoCommit = value;
        isInJoinedTransaction |= !value && work.context().isBeginningJoined();
    }

    /** A lazy proxy obtains the handle after its transaction began, so only the commit shows where its work belonged. */
    private void commit() throws SQLException {
        if (hasIndependentWork && isJoining.getAsBoolean()) {
            work.context().independentWorkCommits(pool);
        }
        end(true);
    }

    private void end(boolean commit) throws SQLException {
        if (autoCommit) {
            throw new SQLException(
                    "Cannot %s when auto-commit is enabled".formatted(commit ? "commit" : "roll back"), "25P01");
        }
        JoinedBranch.LocalTransaction ending = local;
        local = null;
        isInJoinedTransaction = false;
        hasIndependentWork = false;
        try {
            if (ending != null && commit) {
                ending.commit();
            } else if (ending != null) {
                ending.rollback();
            }
        } finally {
            endOwn(commit);
        }
    }

    private void endOwn(boolean commit) throws SQLException {
        if (hasOwnTransaction) {
            hasOwnTransaction = false;
            Connection connection = own().connection();
            ConnectionLockWait limited = ownLockWait;
            ownLockWait = null;
            if (limited != null) {
                limited.restore();
            }
            if (commit) {
                connection.commit();
            } else {
                connection.rollback();
                own().namespace().mayHaveRolledBack();
            }
        }
    }

    /** Like a pool, this rolls back an open transaction. */
    private void close() throws SQLException {
        if (closed) {
            return;
        }
        closed = true;
        BorrowedConnection borrowed = own;
        try (Connection unused = borrowed == null ? null : borrowed.connection()) {
            if (!autoCommit) {
                end(commitsAtClose);
            }
            if (borrowed != null) {
                borrowed.restore();
            }
        }
    }

    /** H2 treats the read-only mode as a hint. So does MariaDB's driver, depending on its version and {@code readOnlyPropagatesToServer}. */
    private boolean enforcesReadOnly() throws SQLException {
        return hasMySqlDriver()
                || current().connection().getMetaData().getDatabaseProductName().equals("PostgreSQL");
    }

    private boolean hasMySqlDriver() throws SQLException {
        return current().connection().getMetaData().getDriverName().startsWith("MySQL");
    }

    private static boolean isInstance(@Nullable Object type, Object proxy) {
        return type instanceof Class<?> wanted && wanted.isInstance(proxy);
    }
}
