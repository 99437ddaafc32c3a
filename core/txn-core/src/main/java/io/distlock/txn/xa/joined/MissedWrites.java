package io.distlock.txn.xa.joined;

import io.distlock.txn.xa.JoinedPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Warns of a statement that cannot see what its own thread has committed locally, as it would without a distributed transaction. It compares
 * the names of tables, so the rows can be unrelated. Confined to the thread of the transaction.
 */
final class MissedWrites {

    private final JoinedWork.Context context;
    private final Map<JoinedPool, Set<String>> inBranches = new HashMap<>();
    private final Map<JoinedPool, Set<String>> independent = new HashMap<>();

    MissedWrites(JoinedWork.Context context) {
        this.context = context;
    }

    void committedInBranch(JoinedPool pool, Collection<String> tables) {
        add(inBranches, pool, tables);
    }

    /** The branch of the pool has work, and may keep an older snapshot. */
    void writtenIndependently(JoinedPool pool, Collection<String> tables) {
        add(independent, pool, tables);
    }

    /** @param branch where the statement runs; null for a connection of its own */
    void check(JoinedPool pool, @Nullable JoinedBranch branch, StatementText text) throws SQLException {
        inBranches.forEach((writer, tables) -> {
            if (branch == null || !writer.equals(pool)) {
                firstRead(text, tables).ifPresent(table -> checkOutsideBranch(pool, writer, table));
            }
        });
        Set<String> newer = independent.get(pool);
        if (branch != null && newer != null) {
            Optional<String> table = firstRead(text, newer);
            if (table.isPresent() && branch.snapshotIsolation() >= Connection.TRANSACTION_REPEATABLE_READ) {
                context.warn(
                        "reads table '%s' from a snapshot that may precede its own independent changes to that table."
                                .formatted(table.get()),
                        "Use READ COMMITTED, or make those changes with propagation REQUIRED.");
            }
        }
    }

    /** The branches are ending, so later statements see their outcome. */
    void clear() {
        inBranches.clear();
    }

    private void checkOutsideBranch(JoinedPool pool, JoinedPool writer, String table) {
        if (writer.equals(pool)) {
            context.warn(
                    "reads table '%s' in independent work, which cannot see the transaction's earlier changes to that table."
                            .formatted(table),
                    "If the work depends on them, use propagation REQUIRED or an after-commit listener.");
        } else if (writer.database().location().equals(pool.database().location())) {
            context.warn(
                    "reads table '%s' through '%s', which cannot see the changes that it made through '%s', another pool of the same database."
                            .formatted(
                                    table,
                                    pool.participant().name(),
                                    writer.participant().name()),
                    "Use the writing pool for reads inside distributed transactions.");
        }
    }

    private static Optional<String> firstRead(StatementText text, Set<String> tables) {
        return text.readTables().stream().filter(tables::contains).findFirst();
    }

    private static void add(Map<JoinedPool, Set<String>> written, JoinedPool pool, Collection<String> tables) {
        if (!tables.isEmpty()) {
            written.computeIfAbsent(pool, any -> new HashSet<>()).addAll(tables);
        }
    }
}
