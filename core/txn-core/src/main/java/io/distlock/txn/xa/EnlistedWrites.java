package io.distlock.txn.xa;

import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.jdbc.InnoDbSnapshot;
import io.distlock.txn.Transaction;
import io.distlock.txn.conflict.BranchWrites;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.conflict.RowChanges;
import io.distlock.txn.conflict.TableConflicts;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.sql.SqlEffect;
import io.distlock.txn.sql.StatementText;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reports the statements of an {@link EnlistedConnection} to the {@link DatabaseWrites} of its transaction. Used by one thread at a time. */
final class EnlistedWrites {

    private static final Set<String> CREATORS = Set.of("createStatement", "prepareStatement", "prepareCall");

    private final @Nullable DatabaseWrites writes;
    private final DatabaseWrites.Database database;
    private final Connection connection;
    private final TransactionProblems problems;
    private final BranchWrites written = new BranchWrites();
    private final TableConflicts conflicts;
    private volatile boolean hasWritten;
    private boolean hasExecutedWrite;
    private int writeCount;
    private int routineCount;
    private int changeCount;
    private StatementText last = StatementText.of("");

    EnlistedWrites(Transaction transaction, XaSessions database, Connection connection) {
        this.writes = transaction instanceof AdoptingTransaction adopting ? adopting.writes() : null;
        this.database = database;
        this.conflicts = new TableConflicts(database::initialGrants, database::query);
        this.connection = connection;
        this.problems = TransactionProblems.of(transaction);
        if (writes != null) {
            writes.track(database, () -> hasWritten, () -> written.changes().map(conflicts::withReads));
        }
    }

    /** Calls a method of the connection. Only a plain statement is wrapped, because its text is not known yet. */
    @Nullable
    Object call(Method method, @Nullable Object @Nullable [] arguments, Invocations.Call call) throws Throwable {
        if (writes == null || !CREATORS.contains(method.getName())) {
            Object result = call.run();
            if (result instanceof Savepoint) {
                written.savepointSet(result);
            } else if (method.getName().equals("rollback") && arguments != null) {
                written.rolledBackTo(Objects.requireNonNull(arguments[0]));
            }
            return result;
        }
        if (SqlEffect.isUpdatable(method, arguments)) {
            written.addUndetermined();
        }
        SqlEffect effect = SqlEffect.isUpdatable(method, arguments) ? SqlEffect.UNKNOWN : SqlEffect.READ;
        if (arguments != null && arguments[0] instanceof String sql) {
            beforeStatement(sql, effect.and(read(sql).effect()));
            return call.run();
        }
        return watch((Statement) Objects.requireNonNull(call.run()), effect);
    }

    /** Counts the statements whose text proves a write, which a call of a routine does not. */
    int writeCount() {
        return writeCount;
    }

    /** Counts routines, and the writes whose execution is not observed, as in applications without services. */
    int hiddenWriteCount() {
        return routineCount + (hasExecutedWrite ? 0 : writeCount);
    }

    int changeCount() {
        return changeCount;
    }

    int calleeWriteCount() {
        return writes == null ? 0 : writes.calleeWriteCount();
    }

    /** A call has written since the statement was created and checked. */
    void beforeExecution(String sql) {
        if (writes != null && !InnoDbSnapshot.isOwnStatement(sql)) {
            conflicts.warn(writes, database, connection, read(sql));
        }
    }

    /** @param text null for the batch of a plain statement */
    @Nullable
    Object execute(@Nullable StatementText text, Invocations.Call statement) throws Throwable {
        boolean isFirstWrite = !written.remains() && (text == null || mayChangeData(text.sql()));
        hasExecutedWrite |= isFirstWrite;
        Object result = statement.run();
        if (isFirstWrite) {
            written.succeeded();
        }
        rowChanges().executed(text == null || text.writes() ? Objects.requireNonNullElse(text, last) : null, result);
        return result;
    }

    RowChanges rowChanges() {
        return written.rowChanges();
    }

    /** Whether a write was executed, even if it failed or was rolled back. */
    boolean wasAttempted() {
        return hasExecutedWrite;
    }

    /** Whether a write has succeeded and was not rolled back. */
    boolean remains() {
        return written.remains();
    }

    /** The creation and the executions of a statement usually follow each other. */
    StatementText read(String sql) {
        if (!last.sql().equals(sql)) {
            last = StatementText.of(sql);
        }
        return last;
    }

    private boolean mayChangeData(String sql) {
        return read(sql).effect() != SqlEffect.READ
                && !InnoDbSnapshot.isOwnStatement(sql)
                && read(sql).names().map(names -> !names.targets().isEmpty()).orElse(true);
    }

    /** The driver's own API can write to any table. */
    void unwrapped() {
        written.addUndetermined();
        if (writes != null) {
            writes.mayHaveWritten(database);
        }
    }

    private void beforeStatement(String sql, SqlEffect effect) throws SQLException {
        conflicts.check(Objects.requireNonNull(writes), database, connection, read(sql));
        track(sql, effect);
    }

    private void track(String sql, SqlEffect effect) throws SQLException {
        if (effect != SqlEffect.READ) {
            if (read(sql).commitsOn(connection)) {
                problems.report(JtaProblem.COMMITTING_SCRIPT, database.name());
            }
            if (writes != null && read(sql).writesForApplication()) {
                writes.beforeWrite(sql).run();
            }
            written.add(read(sql));
            hasWritten = true;
            changeCount++;
            writeCount += read(sql).writes() ? 1 : 0;
            routineCount += read(sql).mayHideWrite() ? 1 : 0;
        }
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private Object watch(Statement statement, SqlEffect least) {
        DatabaseWrites known = Objects.requireNonNull(writes);
        int atCreation = known.calleeWriteCount();
        return Proxy.newProxyInstance(
                EnlistedWrites.class.getClassLoader(), new Class<?>[] {Statement.class}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("equals")) {
                        return proxy == arguments[0];
                    }
                    if ((name.startsWith("execute") || name.equals("addBatch"))
                            && arguments != null
                            && arguments[0] instanceof String sql
                            && !InnoDbSnapshot.isOwnStatement(sql)) {
                        SqlEffect effect = least.and(read(sql).effect());
                        if (known.calleeWriteCount() == atCreation) {
                            beforeStatement(sql, effect);
                        } else {
                            beforeExecution(sql);
                            track(sql, effect);
                        }
                    }
                    return Invocations.forward(statement, method, arguments);
                });
    }
}
