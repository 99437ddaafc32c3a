package io.distlock.txn.xa.joined.check;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.joined.StatementObserver;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reports a statement that sees other rows than it would without a distributed transaction, because of what its own thread has written. It
 * compares the names of tables, so the rows can be unrelated. Confined to the thread of the transaction.
 */
final class MissedWritesCheck implements StatementObserver {

    private final TransactionProblems problems;
    private final Map<Handle, Set<String>> uncommitted = new HashMap<>();
    private final Map<JoinedPool, Set<String>> inBranches = new HashMap<>();

    /** Written independently while the branch had work, and may keep an older snapshot. */
    private final Map<JoinedPool, Set<String>> independent = new HashMap<>();

    MissedWritesCheck(TransactionProblems problems) {
        this.problems = problems;
    }

    @Override
    public void beforeStatement(Execution execution) throws SQLException {
        JoinedPool pool = execution.handle().pool();
        inBranches.forEach((writer, tables) -> {
            if (!execution.isInBranch() || !writer.equals(pool)) {
                firstRead(execution, tables).ifPresent(table -> checkOutsideBranch(pool, writer, table));
            }
        });
        if (execution.isInBranch()) {
            checkSnapshot(execution);
            checkOtherHandles(execution);
        } else if (execution.branch().filter(Branch::hasOpenWork).isPresent()
                && !execution.handle().isJoining()) {
            add(independent, pool, execution.text().writtenTables());
        }
    }

    @Override
    public void afterStatement(Execution execution) {
        Handle handle = execution.handle();
        if (execution.isInBranch() && handle.isAutoCommit()) {
            add(inBranches, handle.pool(), execution.text().writtenTables());
        } else if (execution.isInBranch()) {
            add(uncommitted, handle, execution.text().writtenTables());
        }
    }

    @Override
    public void localEnding(Handle handle, End end) {
        Set<String> tables = uncommitted.remove(handle);
        if (tables != null && end != End.ROLLBACK) {
            add(inBranches, handle.pool(), tables);
        }
    }

    @Override
    public void ending() {
        inBranches.clear();
    }

    private void checkOutsideBranch(JoinedPool pool, JoinedPool writer, String table) {
        if (writer.equals(pool)) {
            problems.reportWithName(JoinedProblem.INDEPENDENT_READ, table);
        } else if (writer.database().location().equals(pool.database().location())) {
            problems.reportWithName(
                    JoinedProblem.READ_THROUGH_OTHER_POOL,
                    table,
                    pool.participant().name(),
                    writer.participant().name());
        }
    }

    private void checkSnapshot(Execution execution) throws SQLException {
        Optional<String> table = Optional.ofNullable(
                        independent.get(execution.handle().pool()))
                .flatMap(newer -> firstRead(execution, newer));
        if (table.isPresent()
                && execution.branch().orElseThrow().snapshotIsolation() >= Connection.TRANSACTION_REPEATABLE_READ) {
            problems.reportWithName(JoinedProblem.OLD_SNAPSHOT, table.get());
        }
    }

    private void checkOtherHandles(Execution execution) {
        Handle handle = execution.handle();
        uncommitted.forEach((other, tables) -> {
            if (!other.equals(handle)
                    && other.pool().equals(handle.pool())
                    && firstRead(execution, tables).isPresent()) {
                problems.reportWithName(
                        JoinedProblem.SECOND_CONNECTION_READ,
                        handle.pool().participant().name());
            }
        });
    }

    private static Optional<String> firstRead(Execution execution, Set<String> tables) {
        return execution.text().readTables().stream().filter(tables::contains).findFirst();
    }

    private static <K> void add(Map<K, Set<String>> written, K writer, Collection<String> tables) {
        if (!tables.isEmpty()) {
            written.computeIfAbsent(writer, any -> new HashSet<>()).addAll(tables);
        }
    }
}
