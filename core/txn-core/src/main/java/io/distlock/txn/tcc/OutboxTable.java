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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * One participant's SENDING rows in {@code distlock_txn_branch}: content that has committed and is not delivered yet. Whoever delivers a row
 * keeps its {@code updated_at} current, so an idle row is free for any instance. Times are the database's. Thread-safe; all methods block.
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
    private static final String UPDATE = "UPDATE distlock_txn_branch SET ";
    private static final String TOUCH = UPDATE + "updated_at = %1$s";
    private static final String INSERT =
            " (transaction_id, branch, participant, state, arguments, created_at, updated_at) VALUES (?, ?, ?, 'SENDING', ?, %1$s, %1$s)";

    /** Only the row of a distributed transaction has a deadline, and its coordinator may ask for it again. */
    private static final String DELETE_LOCAL = "DELETE FROM " + NAME + ROW + " AND left_millis IS NULL";

    private static final String CONFIRM = TOUCH + ", state = 'CONFIRMED', arguments = ''" + ROW;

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

        public boolean isIdleFor(Duration duration) {
            return !updatedAt.plus(duration).isAfter(readAt);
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

    /**
     * Inserts a row in the application's transaction, whose commit releases it for delivery.
     *
     * @param table the name by which this connection reaches the table
     */
    public void insert(Connection connection, String table, BranchId branch, String content) throws SQLException {
        try (PreparedStatement insert = rows.prepare(connection, "INSERT INTO " + table + INSERT)) {
            insert.setString(BranchRows.setKey(insert, 1, branch), content);
            insert.executeUpdate();
        }
    }

    /** Extends a row of {@link #insert} in the same transaction; false if a rollback to a savepoint has removed it. */
    public boolean append(Connection connection, String table, BranchId branch, String content) throws SQLException {
        try (PreparedStatement update = rows.prepare(
                connection, "UPDATE " + table + " SET updated_at = %1$s, arguments = CONCAT(arguments, ?)" + ROW)) {
            update.setString(1, content);
            BranchRows.setKey(update, 2, branch);
            return update.executeUpdate() > 0;
        }
    }

    /** Deletes a row of {@link #insert} in the same transaction and returns its content; empty as for {@link #append}. */
    public Optional<String> take(Connection connection, String table, BranchId branch) throws SQLException {
        try (PreparedStatement select = rows.prepare(connection, "SELECT arguments FROM " + table + ROW)) {
            BranchRows.setKey(select, 1, branch);
            try (ResultSet row = select.executeQuery()) {
                if (!row.next()) {
                    return Optional.empty();
                }
                String content = row.getString(1);
                update(connection, "DELETE FROM " + table + ROW, List.of(branch));
                return Optional.of(content);
            }
        }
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

    /** Takes rows over, and returns those that nobody else has updated since they were read. */
    public Set<BranchId> claim(List<Entry> entries) throws Exception {
        if (entries.isEmpty()) {
            return Set.of();
        }
        return steps.once(connection -> {
            BranchClock clock = BranchClock.of(connection);
            Set<BranchId> claimed = new HashSet<>();
            try (PreparedStatement update = rows.prepare(connection, TOUCH + ROW + " AND updated_at = ?")) {
                for (Entry entry : inLockOrder(entries)) {
                    clock.set(update, BranchRows.setKey(update, 1, entry.branch()), entry.updatedAt());
                    if (update.executeUpdate() > 0) {
                        claimed.add(entry.branch());
                    }
                }
            }
            return claimed;
        });
    }

    /** Keeps other instances from taking the rows over. */
    public void renew(List<BranchId> branches) throws Exception {
        if (!branches.isEmpty()) {
            steps.once(connection -> update(connection, TOUCH + ROW, branches));
        }
    }

    /** Stores what remains to be delivered. The row begins to count as idle after the delay. */
    public void postpone(BranchId branch, String content, Duration delay) throws Exception {
        steps.once(connection -> {
            Optional<Entry> entry = find(connection, branch);
            if (entry.isEmpty()) {
                return false;
            }
            try (PreparedStatement update = rows.prepare(connection, UPDATE + "arguments = ?, updated_at = ?" + ROW)) {
                update.setString(1, content);
                BranchClock.of(connection).set(update, 2, entry.get().readAt().plus(delay));
                BranchRows.setKey(update, 3, branch);
                return update.executeUpdate() > 0;
            }
        });
    }

    /** Ends delivered rows. That of a plain transaction is deleted, and that of a distributed one loses its content. */
    public void complete(List<BranchId> branches) throws Exception {
        if (!branches.isEmpty()) {
            steps.once(connection -> update(connection, CONFIRM, update(connection, DELETE_LOCAL, branches)));
        }
    }

    /** Ends rows as {@link #complete} does, and passes those that had not ended to a receiver, all in one transaction. */
    public void handOver(Collection<Entry> entries, Receiver receiver) throws Exception {
        if (entries.isEmpty()) {
            return;
        }
        steps.once(connection -> {
            for (Entry entry : inLockOrder(entries)) {
                if (update(connection, CONFIRM, update(connection, DELETE_LOCAL, List.of(entry.branch())))
                        .isEmpty()) {
                    receiver.receive(connection, entry);
                }
            }
            return entries;
        });
    }

    /** Runs a statement for each row in one batch, and returns the rows that it is not known to have changed. */
    private List<BranchId> update(Connection connection, String sql, List<BranchId> branches) throws SQLException {
        if (branches.isEmpty()) {
            return branches;
        }
        List<BranchId> sorted = branches.stream().sorted(LOCK_ORDER).toList();
        try (PreparedStatement update = rows.prepare(connection, sql)) {
            if (sorted.size() == 1) { // some drivers report no counts for a batch
                BranchRows.setKey(update, 1, sorted.get(0));
                return update.executeUpdate() > 0 ? List.of() : sorted;
            }
            for (BranchId branch : sorted) {
                BranchRows.setKey(update, 1, branch);
                update.addBatch();
            }
            int[] counts = update.executeBatch();
            return IntStream.range(0, counts.length)
                    .filter(i -> counts[i] <= 0)
                    .mapToObj(sorted::get)
                    .toList();
        }
    }

    private static List<Entry> inLockOrder(Collection<Entry> entries) {
        return entries.stream()
                .sorted(Comparator.comparing(Entry::branch, LOCK_ORDER))
                .toList();
    }

    private Optional<Entry> find(Connection connection, BranchId branch) throws SQLException {
        try (PreparedStatement select =
                rows.prepare(connection, COLUMNS + "arguments FROM distlock_txn_branch" + ROW)) {
            BranchRows.setKey(select, 1, branch);
            return entries(connection, select).stream().findFirst();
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
