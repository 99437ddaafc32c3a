package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * One participant's SENDING rows in {@code distlock_txn_branch}: content that has committed and is not delivered yet. Whoever delivers a row
 * keeps its {@code updated_at} current, so an idle row is free for any instance. Times are the database's. Thread-safe; all methods block.
 */
public final class OutboxTable {

    /** The capacity of a row, in characters. */
    public static final int LENGTH_MAX = ArgumentRecord.LENGTH_MAX;

    /** How much of the content a listing returns. */
    public static final int HEAD_LENGTH = 4096;

    private static final String ROW = " WHERE " + BranchRows.KEY_AND_STATE + "'SENDING'";
    private static final String ALL = " FROM distlock_txn_branch WHERE participant = ? AND state = 'SENDING'";
    private static final String COLUMNS = "SELECT transaction_id, branch, created_at, updated_at, %1$s, ";
    private static final String HEADS = COLUMNS + "SUBSTRING(arguments, 1, " + HEAD_LENGTH + ")" + ALL;
    private static final String UPDATE = "UPDATE distlock_txn_branch SET ";
    private static final String TOUCH = UPDATE + "updated_at = %1$s";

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
     */
    public record Entry(BranchId branch, Instant createdAt, Instant updatedAt, Instant readAt, String content) {

        public Duration age() {
            return readAt.isBefore(createdAt) ? Duration.ZERO : Duration.between(createdAt, readAt);
        }

        public boolean isIdleFor(Duration duration) {
            return !updatedAt.plus(duration).isAfter(readAt);
        }
    }

    /** The number of rows, and the age of the oldest. */
    public record Backlog(long size, Duration age) {}

    public String participant() {
        return participant;
    }

    RowSteps steps() {
        return steps;
    }

    /** Inserts a row in the application's transaction, whose commit releases it for delivery. */
    public void insert(Connection connection, BranchId branch, String content) throws SQLException {
        try {
            rows.insert(connection, branch, new BranchRow(BranchState.SENDING, content));
        } catch (RowRaceException e) {
            throw new SQLException(e.getMessage(), e);
        }
    }

    /** Extends a row of {@link #insert} in the same transaction; false if a rollback to a savepoint has removed it. */
    public boolean append(Connection connection, BranchId branch, String content) throws SQLException {
        try (PreparedStatement update = rows.prepare(connection, TOUCH + ", arguments = CONCAT(arguments, ?)" + ROW)) {
            update.setString(1, content);
            BranchRows.setKey(update, 2, branch);
            return update.executeUpdate() > 0;
        }
    }

    /** Returns the row with its whole content. */
    public Optional<Entry> find(BranchId branch) throws Exception {
        return steps.scan(connection -> find(connection, branch));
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
            try (PreparedStatement select = rows.prepare(connection, "SELECT count(*), min(created_at), %1$s" + ALL)) {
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

    /** Takes the row over; false if somebody else has updated it since it was read. */
    public boolean claim(Entry entry) throws Exception {
        return steps.once(connection -> {
            try (PreparedStatement update = rows.prepare(connection, TOUCH + ROW + " AND updated_at = ?")) {
                BranchClock.of(connection).set(update, BranchRows.setKey(update, 1, entry.branch()), entry.updatedAt());
                return update.executeUpdate() > 0;
            }
        });
    }

    /** Keeps other instances from taking the rows over. One transaction per row, so that two instances cannot deadlock. */
    public void renew(Collection<BranchId> branches) throws Exception {
        for (BranchId branch : branches) {
            update(TOUCH + ROW, branch);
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

    /** Ends a delivered row and erases its content. */
    public void complete(BranchId branch) throws Exception {
        update(TOUCH + ", state = 'CONFIRMED', arguments = ''" + ROW, branch);
    }

    private void update(String sql, BranchId branch) throws Exception {
        steps.once(connection -> {
            try (PreparedStatement update = rows.prepare(connection, sql)) {
                BranchRows.setKey(update, 1, branch);
                return update.executeUpdate();
            }
        });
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
                entries.add(new Entry(
                        new BranchId(TransactionId.parse(row.getString(1)), row.getString(2), participant),
                        clock.get(row, 3),
                        clock.get(row, 4),
                        clock.get(row, 5),
                        row.getString(6)));
            }
        }
        return entries;
    }
}
