package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.tcc.codec.ArgumentRecord;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One participant's SENDING rows in {@code distlock_txn_branch}: content of an earlier release that has committed and is not delivered yet.
 * Times are the database's. Thread-safe; all methods block.
 */
public final class OutboxTable {

    public static final String NAME = "distlock_txn_branch";

    /** The capacity of a row, in characters. */
    public static final int LENGTH_MAX = ArgumentRecord.LENGTH_MAX;

    /** How much of the content a listing returns. */
    public static final int HEAD_LENGTH = 4096;

    private static final String ROW = " WHERE " + BranchRows.KEY_AND_STATE + "'SENDING'";
    private static final String ALL = " FROM distlock_txn_branch WHERE participant = ? AND state = 'SENDING'";
    private static final String COLUMNS =
            "SELECT transaction_id, branch, created_at, updated_at, %1$s, CHAR_LENGTH(arguments), ";
    private static final String HEADS = COLUMNS + "SUBSTRING(arguments, 1, " + HEAD_LENGTH + ")" + ALL;
    private static final String BACKLOG = "SELECT count(*), min(created_at), %1$s FROM (SELECT created_at" + ALL
            + " ORDER BY updated_at LIMIT " + Backlog.COUNTED_MAX + ") counted";

    /** Only the row of a distributed transaction has a deadline, and its coordinator may ask for it again. */
    private static final String DELETE_LOCAL = "DELETE FROM " + NAME + ROW + " AND left_millis IS NULL";

    private static final String CONFIRM =
            "UPDATE " + NAME + " SET updated_at = %1$s, state = 'CONFIRMED', arguments = ''" + ROW;

    /** All instances lock rows in this order, so that they cannot deadlock. It keeps the rows of a transaction in sequence. */
    private static final Comparator<BranchId> LOCK_ORDER = Comparator.<BranchId, String>comparing(
                    branch -> branch.transaction().toString())
            .thenComparingInt(branch -> branch.branch().length())
            .thenComparing(BranchId::branch);

    private final String participant;
    private final RowSteps steps;
    private final BranchRows rows;

    public OutboxTable(String participant, LocalTransactions transactions, Duration statementTimeout) {
        this.participant = participant;
        this.rows = new BranchRows(statementTimeout);
        this.steps = new RowSteps(transactions, rows);
    }

    /**
     * A row.
     *
     * @param readAt the database's time when it was read
     * @param length of the whole content
     */
    public record Entry(
            BranchId branch, Instant createdAt, Instant updatedAt, Instant readAt, int length, String content) {

        public Duration age() {
            return readAt.isBefore(createdAt) ? Duration.ZERO : Duration.between(createdAt, readAt);
        }
    }

    /** The number of rows, and the age of the oldest. Both are lower bounds if it {@linkplain #isCapped is capped}. */
    public record Backlog(long size, Duration age) {

        /** How many rows of a table are counted at most. */
        public static final int COUNTED_MAX = 10_000;

        public boolean isCapped() {
            return size >= COUNTED_MAX;
        }
    }

    public String participant() {
        return participant;
    }

    RowSteps steps() {
        return steps;
    }

    /** Takes the content of a row, in the transaction that ends the row. */
    @FunctionalInterface
    public interface Receiver {

        void receive(Connection connection, Entry entry) throws SQLException;
    }

    /** Returns those of the rows that exist, with their whole content. */
    public Map<BranchId, Entry> find(List<BranchId> branches) throws Exception {
        Map<BranchId, Entry> found = new HashMap<>();
        if (branches.isEmpty()) {
            return found;
        }
        // Only the primary key is in the condition, because the index on the state would lead to the whole backlog.
        String sql = COLUMNS + "arguments, state FROM " + NAME + " WHERE "
                + String.join(" OR ", Collections.nCopies(branches.size(), "(" + BranchRows.KEY + ")"));
        return steps.scan(connection -> {
            try (PreparedStatement select = rows.prepare(connection, sql)) {
                int index = 1;
                for (BranchId branch : branches) {
                    index = BranchRows.setKey(select, index, branch);
                }
                BranchClock clock = BranchClock.of(connection);
                try (ResultSet row = select.executeQuery()) {
                    while (row.next()) {
                        if (row.getString("state").equals(BranchState.SENDING.name())) {
                            Entry entry = entry(row, clock);
                            found.put(entry.branch(), entry);
                        }
                    }
                }
                return found;
            }
        });
    }

    /** Returns the heads of the rows that were last updated after the given time, least recently updated first. */
    public List<Entry> headsAfter(Instant updated, int limit) throws Exception {
        return steps.scan(connection -> {
            try (PreparedStatement select =
                    rows.prepare(connection, HEADS + " AND updated_at > ? ORDER BY updated_at LIMIT " + limit)) {
                select.setString(1, participant);
                BranchClock.of(connection).set(select, 2, updated);
                return entries(connection, select);
            }
        });
    }

    /** Returns the heads of the rows that were created first. */
    public List<Entry> oldestHeads(int limit) throws Exception {
        return steps.scan(connection -> {
            try (PreparedStatement select = rows.prepare(connection, HEADS + " ORDER BY created_at LIMIT " + limit)) {
                select.setString(1, participant);
                return entries(connection, select);
            }
        });
    }

    /** Returns the heads of one transaction's rows. */
    public List<Entry> headsOf(TransactionId transaction) throws Exception {
        return steps.scan(connection -> {
            try (PreparedStatement select = rows.prepare(connection, HEADS + " AND transaction_id = ?")) {
                select.setString(1, participant);
                select.setString(2, transaction.toString());
                return entries(connection, select);
            }
        });
    }

    public Backlog backlog() throws Exception {
        return steps.scan(connection -> {
            try (PreparedStatement select = rows.prepare(connection, BACKLOG)) {
                select.setString(1, participant);
                try (ResultSet row = select.executeQuery()) {
                    BranchClock clock = BranchClock.of(connection);
                    return row.next() && row.getLong(1) > 0
                            ? new Backlog(row.getLong(1), Duration.between(clock.get(row, 2), clock.get(row, 3)))
                            : new Backlog(0, Duration.ZERO);
                }
            }
        });
    }

    /**
     * Ends rows, and passes those that had not ended to a receiver, all in one transaction. The row of a plain transaction is deleted, and that
     * of a distributed one loses its content.
     */
    public void handOver(Collection<Entry> entries, Receiver receiver) throws Exception {
        if (entries.isEmpty()) {
            return;
        }
        List<Entry> sorted = entries.stream()
                .sorted(Comparator.comparing(Entry::branch, LOCK_ORDER))
                .toList();
        steps.once(connection -> {
            for (Entry entry : sorted) {
                if (update(connection, DELETE_LOCAL, entry.branch()) || update(connection, CONFIRM, entry.branch())) {
                    receiver.receive(connection, entry);
                }
            }
            return entries;
        });
    }

    private boolean update(Connection connection, String sql, BranchId branch) throws SQLException {
        try (PreparedStatement update = rows.prepare(connection, sql)) {
            BranchRows.setKey(update, 1, branch);
            return update.executeUpdate() > 0;
        }
    }

    private List<Entry> entries(Connection connection, PreparedStatement select) throws SQLException {
        BranchClock clock = BranchClock.of(connection);
        List<Entry> entries = new ArrayList<>();
        try (ResultSet row = select.executeQuery()) {
            while (row.next()) {
                entries.add(entry(row, clock));
            }
        }
        return entries;
    }

    private Entry entry(ResultSet row, BranchClock clock) throws SQLException {
        return new Entry(
                new BranchId(TransactionId.parse(row.getString(1)), row.getString(2), participant),
                clock.get(row, 3),
                clock.get(row, 4),
                clock.get(row, 5),
                row.getInt(6),
                row.getString(7));
    }
}
