package io.distlock.txn.tcc;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.SqlDialect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The table {@code distlock_txn_branch} as a whole: for start-up and for regular clean-up. The scripts {@code
 * io/distlock/txn/branch-postgresql.sql}, {@code branch-mysql.sql}, also for MariaDB, and {@code branch-h2.sql} in this jar create it.
 *
 * <p>Thread-safe; several instances may clean up at a time.
 */
public final class BranchTable {

    /** How long ended branches are remembered if nothing else is said. */
    public static final Duration RETENTION_DEFAULT = Duration.ofDays(7);

    /** As long as a transaction can last: until then a late try may arrive. */
    private static final Duration RETENTION_MIN = Duration.ofDays(1);

    private static final int LIMIT_MAX = 10_000;
    private static final int BACKLOG_MIN = 1000;
    private static final int KEYS_PER_DELETE = 100;

    private static final String NOTHING = "SELECT state, arguments, left_millis FROM distlock_txn_branch WHERE 1 = 0";
    private static final String NOW = "SELECT %s FROM distlock_txn_branch";
    private static final String SELECT_OPEN =
            """
            SELECT participant, count(*) FROM distlock_txn_branch
            WHERE state IN ('INTENT', 'TRIED', 'CANCELLING', 'RECANCEL', 'SENDING') GROUP BY participant""";
    private static final String SELECT =
            """
            SELECT transaction_id, branch, participant FROM distlock_txn_branch
            WHERE state = ? AND updated_at < ? ORDER BY updated_at""";
    private static final String KEY = "(transaction_id = ? AND branch = ? AND participant = ?)";
    private static final String DELETE =
            """
            DELETE FROM distlock_txn_branch WHERE (%s)
            AND state IN ('CONFIRMED', 'CANCELLED', 'REFUSED') AND updated_at < ?""";

    private final LocalTransactions transactions;

    public BranchTable(LocalTransactions transactions) {
        this.transactions = transactions;
    }

    /**
     * Tries to read the table.
     *
     * @throws IllegalStateException if it cannot be read
     */
    public void requireReadable() throws Exception {
        transactions.inTransaction(connection -> {
            try (PreparedStatement select = connection.prepareStatement(NOTHING)) {
                select.executeQuery().close();
                return null;
            } catch (SQLException e) {
                throw new IllegalStateException(
                        "Table distlock_txn_branch cannot be read in the participant's database; create it from"
                                + " io/distlock/txn/branch-<platform>.sql: " + e.getMessage(),
                        e);
            }
        });
    }

    /**
     * How many branches are open, by the name of their participant.
     *
     * @throws Exception as {@link LocalTransactions#inTransaction}
     */
    public Map<String, Integer> openBranches() throws Exception {
        return transactions.inTransaction(connection -> {
            Isolation.avoidReadLocks(connection);
            try (PreparedStatement select = connection.prepareStatement(SELECT_OPEN);
                    ResultSet row = select.executeQuery()) {
                Map<String, Integer> open = new TreeMap<>();
                while (row.next()) {
                    open.put(row.getString(1), row.getInt(2));
                }
                return open;
            }
        });
    }

    /**
     * Forgets branches that ended longer ago than the retention. Open branches stay, however old they are.
     *
     * @param retention at least 1 day, in which late duplicates are still recognised
     * @param limit how many in this call, which is one transaction; 1 to 10000
     * @return how many were forgotten; if as many as the limit, there may be more
     * @throws Exception as {@link LocalTransactions#inTransaction}; may be repeated
     */
    public int purge(Duration retention, int limit) throws Exception {
        if (retention.compareTo(RETENTION_MIN) < 0) {
            throw new IllegalArgumentException(
                    "Ended branches must be kept for %s at least, not %s".formatted(RETENTION_MIN, retention));
        }
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new IllegalArgumentException("Limit must be 1 to %d, not %d".formatted(LIMIT_MAX, limit));
        }
        return transactions.inTransaction(connection -> purge(connection, retention, limit));
    }

    private static int purge(Connection connection, Duration retention, int limit) throws SQLException {
        Isolation.avoidReadLocks(connection);
        BranchClock clock = BranchClock.of(connection);
        Instant before;
        List<String[]> keys = new ArrayList<>();
        String nowSql = DatabaseProduct.of(connection).withMaxRows(NOW.formatted(clock.now()), 1);
        try (PreparedStatement now = connection.prepareStatement(nowSql)) {
            now.setMaxRows(1);
            try (ResultSet row = now.executeQuery()) {
                if (!row.next()) {
                    return 0;
                }
                before = clock.get(row, 1).minus(retention);
            }
        }
        // One state at a time and with a LIMIT, so that the index supplies the order and no call sorts the whole
        // backlog.
        String sql = SqlDialect.platformOf(connection).isEmpty() ? SELECT : SELECT + " LIMIT " + limit;
        for (BranchState state : BranchState.values()) {
            if (!state.hasEnded() || state == BranchState.SENDING || keys.size() == limit) {
                continue;
            }
            try (PreparedStatement select = connection.prepareStatement(sql)) {
                select.setString(1, state.name());
                clock.set(select, 2, before);
                select.setMaxRows(limit);
                try (ResultSet row = select.executeQuery()) {
                    while (keys.size() < limit && row.next()) {
                        keys.add(new String[] {row.getString(1), row.getString(2), row.getString(3)});
                    }
                }
            }
        }
        // A MySQL batch costs one round trip per statement. In a small table, many keys could lead to a locking scan.
        int grouped = Isolation.isMySql(connection) && keys.size() >= BACKLOG_MIN
                ? keys.size() - keys.size() % KEYS_PER_DELETE
                : 0;
        return delete(connection, keys.subList(0, grouped), KEYS_PER_DELETE, before)
                + delete(connection, keys.subList(grouped, keys.size()), 1, before);
    }

    /** By key, because LIMIT of a DELETE is written differently everywhere. */
    private static int delete(Connection connection, List<String[]> keys, int keysPerStatement, Instant before)
            throws SQLException {
        if (keys.isEmpty()) {
            return 0;
        }
        BranchClock clock = BranchClock.of(connection);
        int deleted = 0;
        try (PreparedStatement delete = connection.prepareStatement(
                DELETE.formatted(String.join(" OR ", Collections.nCopies(keysPerStatement, KEY))))) {
            for (int first = 0; first < keys.size(); first += keysPerStatement) {
                int index = 1;
                for (String[] key : keys.subList(first, first + keysPerStatement)) {
                    for (String part : key) {
                        delete.setString(index++, part);
                    }
                }
                clock.set(delete, index, before);
                delete.addBatch();
            }
            for (int count : delete.executeBatch()) {
                deleted += count == Statement.SUCCESS_NO_INFO ? keysPerStatement : Math.max(count, 0);
            }
        }
        return deleted;
    }
}
