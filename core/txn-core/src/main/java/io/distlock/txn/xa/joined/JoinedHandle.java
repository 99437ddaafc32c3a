package io.distlock.txn.xa.joined;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.sql.SqlEffect;
import io.distlock.txn.sql.StatementText;
import io.distlock.txn.xa.ChildProxy;
import io.distlock.txn.xa.ConnectionLockWait;
import io.distlock.txn.xa.Invocations;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.joined.StatementObserver.Branch;
import io.distlock.txn.xa.joined.StatementObserver.End;
import io.distlock.txn.xa.joined.StatementObserver.Execution;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection as the application sees it inside a distributed transaction. Independent work, and reads that precede the pool's branch, run
 * on a pooled connection of the handle as usual. The first other statement turns that connection into the branch, which later handles share.
 * The choice is made for each local transaction, because a Hibernate session keeps its handle across them. Confined to one thread at a time.
 */
final class JoinedHandle implements InvocationHandler, StatementObserver.Handle {

    /** What decides where the next statement runs. */
    enum Role {
        /** The transactions of the thread. */
        BY_CONTEXT,
        /** It always joins. */
        BRANCH,
        /** It is independent, because the calling code relies on that. */
        ISOLATED
    }

    private static final Logger log = LoggerFactory.getLogger(JoinedHandle.class);

    private static final String READ_ONLY_TRANSACTION = "25006";

    /** That driver rejects the write itself, and Spring translates its state to another exception. */
    private static final String READ_ONLY_IN_MYSQL_DRIVER = "S1009";

    private final JoinedWork work;
    private final JoinedPool pool;
    private final HandleSession session;
    private final Supplier<Role> role;

    /** The setters other than those below, which are repeated when the handle moves to another connection. */
    private final Map<Method, @Nullable Object[]> settings = new LinkedHashMap<>();

    private final RollbackActions onRollback = new RollbackActions();

    private boolean autoCommit;
    private @Nullable Boolean readOnly;
    private @Nullable Integer isolation;
    private @Nullable String catalog;
    private @Nullable String schema;

    /** A joined local transaction keeps its statements, even while another manager runs an independent one. */
    private boolean isInJoinedTransaction;

    /** Spring's transaction at the handle's last commit or rollback. It continues if the application made that call. */
    private @Nullable Object endedIn;

    private @Nullable BorrowedConnection own;
    private @Nullable BorrowedConnection configured;
    private boolean hasOwnTransaction;
    private int ownVersion;

    private @Nullable ConnectionLockWait ownLockWait;
    private JoinedBranch.@Nullable LocalTransaction local;
    private boolean hasJoined;

    private boolean commitsAtClose;
    private boolean closed;

    private JoinedHandle(JoinedWork work, JoinedPool pool, HandleSession session, Supplier<Role> role) {
        this.work = work;
        this.pool = pool;
        this.session = session;
        this.role = role;
    }

    static Connection open(JoinedWork work, JoinedPool pool, HandleSession session, Supplier<Role> role)
            throws SQLException {
        JoinedHandle handle = new JoinedHandle(work, pool, session, role);
        handle.autoCommit = handle.current().originalAutoCommit();
        handle.isInJoinedTransaction = work.context().isBeginningJoined();
        handle.commitsAtClose = work.context().leavesCommitsToTransaction();
        work.handles().add(handle);
        return (Connection) Proxy.newProxyInstance(
                JoinedHandle.class.getClassLoader(),
                new Class<?>[] {Connection.class, JoinedWork.Handle.class},
                handle);
    }

    void onRollback(Runnable action) {
        if (isOfLocalTransaction()) {
            onRollback.add(action);
        }
    }

    void batchQueued() {
        work.batchQueued();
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
            case "notes" -> notes();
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
                return ChildProxy.wrap(DatabaseMetaData.class, forward(method, arguments), proxy);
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
                commitsAtClose = false;
                end(End.ROLLBACK);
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
    Object execute(JoinedStatement statement, StatementText text, Invocations.Call call) throws Throwable {
        if (closed) {
            throw new SQLException("This connection is closed", "08003");
        }
        SqlEffect effect = text.effect();
        if (statement.isOn(own) && !needsBranch(effect) && activeBranch().isEmpty()) {
            BorrowedConnection connection = beginOnOwn();
            Invocations.Call tracked = () -> session.execute(connection, text, autoCommit, call);
            return observed(
                    statement,
                    text,
                    false,
                    isJoining() ? tracked : () -> executeBesideBranch(statement, text, tracked));
        }
        JoinedBranch branch = beginOnBranch(effect);
        if (!statement.moveTo(branch.borrowed())) {
            throw JoinedProblem.STATEMENT_BEFORE_BRANCH.rejection(message -> new SQLException(message, "25000"), work);
        }
        if (statement.isUpdatable()) {
            branch.writes().addUndetermined();
        }
        branch.requireOpen();
        return observed(
                statement,
                text,
                true,
                () -> branch.execute(local, text, () -> session.execute(branch.borrowed(), text, autoCommit, call)));
    }

    void updateCountRead(@Nullable Object rows) {
        activeBranch().ifPresent(branch -> branch.writes().rowChanges().updateCountRead(rows));
    }

    private @Nullable Object observed(
            JoinedStatement statement, StatementText text, boolean isInBranch, Invocations.Call call) throws Throwable {
        Execution execution = new Execution(
                this, text, statement.connection(), work.branchOf(pool).map(Branch.class::cast), isInBranch);
        for (StatementObserver observer : work.observers()) {
            observer.beforeStatement(execution);
        }
        Object result = call.run();
        if (isOfLocalTransaction()) {
            onRollback.executed(text);
        }
        work.observers().forEach(observer -> observer.afterStatement(execution));
        return result;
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
        return readOnly != null;
    }

    @Override
    public boolean isIsolated() {
        return role.get() == Role.ISOLATED;
    }

    @Override
    public boolean isInJoinedTransaction() {
        return isInJoinedTransaction;
    }

    @Override
    public boolean isJoining() {
        return isInJoinedTransaction
                || switch (role.get()) {
                    case BY_CONTEXT -> work.context().isJoining();
                    case BRANCH -> true;
                    case ISOLATED -> false;
                };
    }

    /** Independent work would wait in vain for a row that the branch has locked. */
    private @Nullable Object executeBesideBranch(
            JoinedStatement statement, StatementText text, Invocations.Call execution) throws Throwable {
        if (work.branchOf(pool).filter(JoinedBranch::hasOpenWork).isEmpty()) {
            return execution.run();
        }

        if (hasOwnTransaction) {
            return executeWithLockWait(execution);
        }
        if (text.effect() == SqlEffect.READ) {
            return execution.run();
        }
        if (!own().isPostgres()) {
            return executeWithLockWait(execution);
        }
        boolean fitsTransaction = text.isDml() && (text.effect() == SqlEffect.WRITE || !statement.mayStream());
        return fitsTransaction ? executeInOwnTransaction(execution) : execution.run();
    }

    /** PostgreSQL's limit lasts for a transaction. A session setting would reach other clients of a pooler. */
    private @Nullable Object executeInOwnTransaction(Invocations.Call execution) throws Throwable {
        own().setAutoCommit(false);
        hasOwnTransaction = true;
        Object result;
        try {
            result = executeWithLockWait(execution);
        } catch (Throwable failure) {
            try {
                endOwn(false);
            } catch (SQLException e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
        endOwn(true);
        own().setAutoCommit(true);
        return result;
    }

    private @Nullable Object executeWithLockWait(Invocations.Call statement) throws Throwable {
        if (ownLockWait == null) {
            ownLockWait = new ConnectionLockWait(own().connection());
        }
        ownLockWait.limit(work.context().independentLockWait());
        try {
            return statement.run();
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.LOCK_TIMEOUT) {
                work.observers().forEach(observer -> observer.lockWaitExpired(this));
            }
            throw e;
        }
    }

    private Object createStatement(Connection proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (arguments != null && arguments[0] instanceof String sql && sql.startsWith(SqlDialect.LOCK_QUERY)) {
            return begin(SqlEffect.READ).connection().prepareStatement(sql);
        }
        if (!isIsolated()) {
            work.context().beforeStatement();
        }
        StatementText text = arguments != null && arguments[0] instanceof String sql
                ? pool.textOf(sql)
                : new StatementText(SqlEffect.READ, "");
        if (SqlEffect.isUpdatable(method, arguments)) {
            text = new StatementText(text.effect().and(SqlEffect.UNKNOWN), text.sql());
        }
        // A prepared statement can write a large object before it is executed.
        boolean isPrepared = !method.getName().equals("createStatement");
        BorrowedConnection target = isPrepared ? begin(text.effect()) : configure(current());
        return JoinedStatement.create(this, proxy, target, method, arguments, text);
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
        if (!isJoining()) {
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
            if (session.hasValues() && connection.isPostgres()) {
                connection.setAutoCommit(true); // setting them must not take the transaction's snapshot
                session.enter(connection);
            }
            ownVersion = connection.state().version();
            connection.setIsolation(isolation);
            connection.setReadOnly(readOnly);
            connection.setAutoCommit(autoCommit);
            hasOwnTransaction = !autoCommit;
        }
        session.enter(connection);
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
            BorrowedConnection connection = hasOwnTransaction ? borrow() : own();
            if (!hasOwnTransaction) {
                restoreLockWait();
                own = null;
            }
            branch = work.begin(pool, connection, autoCommit ? null : isolation);
        }
        if (autoCommit) {
            branch.beforeAutoCommit();
        } else if (local == null) {
            local = branch.beginLocal(isolation);
        }
        branch.requireUsable();
        hasJoined = true;
        session.enter(configure(branch.borrowed()));
        return branch;
    }

    private Map<Object, Object> notes() throws Throwable {
        if (local != null || (isInJoinedTransaction && needsBranch(SqlEffect.READ))) {
            JoinedBranch branch = beginOnBranch(SqlEffect.READ);
            return branch.notesFor(branch.borrowed());
        }
        JoinedBranch suspended =
                work.branchOf(pool).filter(JoinedBranch::hasOpenWork).orElse(null);
        return suspended == null || isJoining() || !suspended.holdsNotedLocks()
                ? new HashMap<>()
                : new HashMap<>(suspended.notesFor(beginOnOwn()));
    }

    /** The branch, if it exists and this handle's next statement belongs there. */
    private Optional<JoinedBranch> activeBranch() {
        return local != null || (!hasOwnTransaction && isJoining()) ? work.branchOf(pool) : Optional.empty();
    }

    private BorrowedConnection current() throws SQLException {
        Optional<JoinedBranch> branch = activeBranch();
        if (branch.isEmpty()) {
            return own();
        }
        branch.get().requireUsable();
        return branch.get().borrowed();
    }

    private BorrowedConnection borrow() throws SQLException {
        work.context().borrowing(pool);
        try {
            return BorrowedConnection.of(pool.getConnection());
        } catch (SQLException | RuntimeException e) {
            work.context().returned(pool);
            throw e;
        }
    }

    private BorrowedConnection own() throws SQLException {
        if (own == null) {
            own = borrow();
        }
        return own;
    }

    private @Nullable Object forward(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        return Invocations.forward(configure(current()).connection(), method, arguments);
    }

    /** The driver's own API, such as PostgreSQL's COPY, can write. Its connection can also commit. */
    private @Nullable Object unwrap(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        if (isJoining()) {
            work.context().beforeStatement();
        }
        BorrowedConnection target = begin(SqlEffect.UNKNOWN);
        JoinedBranch branch = activeBranch().orElse(null);
        if (branch != null) {
            branch.countUnknown(local);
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
        BorrowedConnection connection = begin(SqlEffect.READ);
        Object result = Invocations.forward(connection.connection(), method, arguments);
        if (result != null) {
            session.savepointSet(result);
            onRollback.savepointSet(result, arguments == null ? null : (String) arguments[0]);
            activeBranch().ifPresent(branch -> branch.writes().savepointSet(result));
        } else if (method.getName().equals("rollback") && arguments != null) {
            Object savepoint = Objects.requireNonNull(arguments[0]);
            activeBranch().ifPresent(branch -> branch.rolledBackTo(savepoint));
            onRollback.rolledBackTo(savepoint);
            session.rolledBackTo(savepoint, connection);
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
        session.leaveNamespace(current());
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
            end(End.COMMIT);
        }
        autoCommit = value;
        isInJoinedTransaction |= !value && work.context().isBeginningJoined();
    }

    private void commit() throws SQLException {
        work.observers().forEach(observer -> observer.beforeCommit(this));
        commitsAtClose = false;
        end(End.COMMIT);
    }

    private void end(End end) throws SQLException {
        boolean commit = end != End.ROLLBACK;
        if (autoCommit) {
            throw new SQLException(
                    "Cannot %s when auto-commit is enabled".formatted(commit ? "commit" : "roll back"), "25P01");
        }
        work.observers().forEach(observer -> observer.localEnding(this, end));
        session.transactionEnded(commit);
        onRollback.ended(commit);
        JoinedBranch.LocalTransaction ending = local;
        local = null;
        endedIn = isOfLocalTransaction() ? work.context().innermostTransaction() : null;
        isInJoinedTransaction = false;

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

    private boolean isOfLocalTransaction() {
        return isInJoinedTransaction
                || (endedIn != null && endedIn.equals(work.context().innermostTransaction()));
    }

    private void endOwn(boolean commit) throws SQLException {
        if (hasOwnTransaction) {
            hasOwnTransaction = false;
            Connection connection = own().connection();
            restoreLockWait();
            if (commit) {
                connection.commit();
            } else {
                connection.rollback();
                own().rolledBack(ownVersion);
            }
        }
    }

    private void restoreLockWait() throws SQLException {
        ConnectionLockWait limited = ownLockWait;
        ownLockWait = null;
        if (limited != null) {
            limited.restore();
        }
    }

    /** Like a pool, this rolls back an open transaction. */
    private void close() throws SQLException {
        if (closed) {
            return;
        }
        closed = true;
        work.handles().remove(this);

        BorrowedConnection borrowed = own;
        try (Connection unused = borrowed == null ? null : borrowed.connection()) {
            if (!autoCommit) {
                end(commitsAtClose && work.context().isCalledByFramework() ? End.CLOSE : End.ROLLBACK);
            }
            session.close();
            if (hasJoined) {
                work.branchOf(pool).ifPresent(branch -> session.copyTo(branch.inheritedVariables()));
            }
            if (borrowed != null) {
                restoreOrDiscard(borrowed);
            }
        } finally {
            if (borrowed != null) {
                work.context().returned(pool);
            }
        }
    }

    private void restoreOrDiscard(BorrowedConnection borrowed) throws SQLException {
        if (!hasJoined && !session.hasInherited()) {
            borrowed.state().keep();
        }
        try {
            restoreLockWait();
            borrowed.restore();
        } catch (SQLException e) {
            log.debug("A connection cannot be restored to its original state and is discarded", e);
            pool.sessionOf(borrowed.connection()).discard(borrowed.connection());
        }
    }

    /** H2 treats the read-only mode as a hint. So does MariaDB's driver, depending on its version and {@code readOnlyPropagatesToServer}. */
    private boolean enforcesReadOnly() throws SQLException {
        return hasMySqlDriver() || current().isPostgres();
    }

    private boolean hasMySqlDriver() throws SQLException {
        return current().connection().getMetaData().getDriverName().startsWith("MySQL");
    }

    private static boolean isInstance(@Nullable Object type, Object proxy) {
        return type instanceof Class<?> wanted && wanted.isInstance(proxy);
    }
}
