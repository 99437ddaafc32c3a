package io.distlock.txn.idempotency;

import io.distlock.jdbc.Sql;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlFailure;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.RequestInProgressException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code distlock_txn_request}, through one connection. Its primary key decides which call runs: the insert of a repeat waits until
 * the first call's transaction has ended. As thread-safe as the connection.
 */
public final class RequestTable {

    /** A row can expire or be deleted between two statements. */
    private static final int ATTEMPTS_MAX = 3;

    /** The retention of a row that only tests whether its ID is free. The next purge deletes it. */
    private static final Duration ALREADY_EXPIRED = Duration.ofMinutes(-1);

    private static final String POSTGRES_CANCELLED = "57014";
    private static final String H2_CONCURRENT_UPDATE = "90131";

    private record Row(String fingerprint, @Nullable String result, boolean isExpired) {}

    private final Connection connection;
    private final SqlDialect dialect;

    public RequestTable(Connection connection) throws SQLException {
        this.connection = connection;
        this.dialect = SqlDialect.of(connection);
    }

    /** Returns the class path location of the script that creates the table. */
    public String script() {
        return "io/distlock/txn/request-%s.sql".formatted(dialect.platform());
    }

    public void create() throws SQLException {
        SqlScript.of(SqlScript.read(RequestTable.class, "/" + script())).run(connection);
    }

    public Connection connection() {
        return connection;
    }

    public void requireReadable() throws SQLException {
        Sql.execute(
                connection, "SELECT id, name, fingerprint, result, expires_at FROM distlock_txn_request WHERE 1 = 0");
    }

    /**
     * Reserves the key in the connection's transaction, which must roll back after an exception, at least to a savepoint before this call.
     *
     * @param waitTime rounded up to seconds
     * @param onMismatch runs before the exception if the earlier call differs
     * @return the stored result of an earlier call; empty if this call is the first
     * @throws RequestInProgressException if another transaction holds the key for too long
     * @throws IdempotencyKeyReusedException if the earlier call differs, or has no result
     */
    public Optional<String> claim(Request request, Duration retention, Duration waitTime, Runnable onMismatch)
            throws SQLException {
        List<String> ids = new ArrayList<>(request.ids());
        // A query would lock a gap on MySQL, or a predicate under SERIALIZABLE, and so conflict with other keys.
        request.formerId().ifPresent(ids::add);
        for (int i = 0; i < ids.size(); i++) {
            Duration time = i < request.ids().size() ? retention : ALREADY_EXPIRED;
            Optional<String> result = claimRow(ids.get(i), request, time, waitTime, onMismatch);
            if (result.isPresent()) {
                for (String claimed : ids.subList(0, i)) {
                    delete(claimed, waitTime); // the new row must not stay empty
                }
                return result;
            }
        }
        return Optional.empty();
    }

    private void delete(String id, Duration waitTime) throws SQLException {
        try (PreparedStatement delete = prepare("DELETE FROM distlock_txn_request WHERE id = ?", waitTime)) {
            delete.setString(1, id);
            delete.executeUpdate();
        }
    }

    private Optional<String> claimRow(
            String id, Request request, Duration retention, Duration waitTime, Runnable onMismatch)
            throws SQLException {
        try {
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                if (insert(id, request, retention, waitTime)) {
                    return Optional.empty();
                }
                Row row = find(id, waitTime);
                if (row != null && !row.isExpired()) {
                    return Optional.of(resultOf(row, request, onMismatch));
                }
                if (row != null && replaceExpired(id, request, retention, waitTime)) {
                    return Optional.empty();
                }
            }
        } catch (SQLException e) {
            if (!isContention(e)) {
                throw e;
            }
        }
        throw inProgress(request.name());
    }

    public static RequestInProgressException inProgress(String name) {
        return new RequestInProgressException(
                "Another call of '%s' with this key is still running or in doubt, or has just ended. Retry with the same key"
                        .formatted(name));
    }

    /** Whether InnoDB has rolled back the transaction that claimed the key, as after a deadlock, and has begun another one. */
    public boolean hasLostClaim(Request request) throws SQLException {
        if (!is("mysql")) {
            return false;
        }
        try (PreparedStatement select =
                connection.prepareStatement("SELECT 1 FROM distlock_txn_request WHERE id = ? AND result IS NULL")) {
            select.setString(1, request.ids().get(0));
            try (ResultSet row = select.executeQuery()) {
                return !row.next();
            }
        }
    }

    /** Stores the result in the transaction that has claimed the key. The retention starts again, because the call may have outlasted it. */
    public void complete(Request request, String result, Duration retention) throws SQLException {
        String text = request.recordOf(result);
        for (String id : request.ids()) {
            if (!store(id, text, retention)) {
                throw new IllegalStateException(
                        "The transaction of '%s' was rolled back while the method ran, for example by a deadlock whose exception it caught"
                                .formatted(request.name()));
            }
        }
    }

    /**
     * False if the claim is gone. Under SERIALIZABLE, an update would take a predicate lock on PostgreSQL, which conflicts with the inserts
     * of other keys. An upsert takes none.
     */
    private boolean store(String id, String result, Duration retention) throws SQLException {
        String sql = is("postgresql")
                ? "INSERT INTO distlock_txn_request (result, expires_at, id, name, fingerprint) VALUES (?, %s, ?, '', '')"
                        + " ON CONFLICT (id) DO UPDATE SET result = EXCLUDED.result, expires_at = EXCLUDED.expires_at"
                        + " WHERE distlock_txn_request.result IS NULL RETURNING fingerprint"
                : "UPDATE distlock_txn_request SET result = ?, expires_at = %s WHERE id = ? AND result IS NULL";
        try (PreparedStatement write = connection.prepareStatement(sql.formatted(dialect.nowPlusMillis()))) {
            write.setString(1, result);
            write.setLong(2, retention.toMillis());
            write.setString(3, id);
            if (!write.execute()) {
                return write.getUpdateCount() > 0;
            }
            try (ResultSet row = write.getResultSet()) {
                return row.next() && !row.getString(1).isEmpty();
            }
        }
    }

    /**
     * Deletes the oldest expired rows by primary key, because a range would make MySQL lock the rows of running calls. Concurrent instances
     * select the same batch, so only the one that deletes its first row continues.
     *
     * @return the size of the batch; 0 if no row has expired, or if another transaction has deleted or reused the first one
     */
    public int purge(int limit, Duration timeout) throws SQLException {
        List<String> expired = new ArrayList<>();
        try (PreparedStatement select = prepare(
                        "SELECT id FROM distlock_txn_request WHERE expires_at <= %s ORDER BY expires_at LIMIT %d"
                                .formatted(indexedNow(), limit),
                        timeout);
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                expired.add(rows.getString(1));
            }
        }
        if (expired.isEmpty()) {
            return 0;
        }
        expired.sort(null); // instances that delete the same rows must not deadlock
        try (PreparedStatement delete =
                prepare("DELETE FROM distlock_txn_request WHERE id = ? AND expires_at <= " + dialect.now(), timeout)) {
            delete.setString(1, expired.get(0));
            if (delete.executeUpdate() == 0) {
                return 0;
            }
            for (String id : expired.subList(1, expired.size())) {
                delete.setString(1, id);
                delete.addBatch();
            }
            delete.executeBatch();
        }
        return expired.size();
    }

    /** PostgreSQL does not use an index for a comparison with the volatile clock_timestamp(). */
    private String indexedNow() {
        return is("postgresql") ? "statement_timestamp()" : dialect.now();
    }

    /** IGNORE hides no other error, because every value fits its column. A duplicate key error would count as work that was rolled back. */
    private boolean insert(String id, Request request, Duration retention, Duration waitTime) throws SQLException {
        String sql = "INSERT %sINTO distlock_txn_request (fingerprint, expires_at, id, name) VALUES (?, %s, ?, ?) %s"
                .formatted(is("mysql") ? "IGNORE " : "", dialect.nowPlusMillis(), dialect.unlessPresent());
        try (PreparedStatement insert = prepare(sql, waitTime)) {
            insert.setString(1, request.fingerprint());
            insert.setLong(2, retention.toMillis());
            insert.setString(3, id);
            insert.setString(4, request.name());
            return insert.executeUpdate() == 1;
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.DUPLICATE_KEY) {
                return false;
            }
            throw e;
        }
    }

    /** Only a locking read lets MySQL see a row that is newer than the transaction's snapshot. */
    private @Nullable Row find(String id, Duration waitTime) throws SQLException {
        String sql = "SELECT fingerprint, result, expires_at <= %s FROM distlock_txn_request WHERE id = ? %s"
                .formatted(dialect.now(), is("mysql") ? dialect.forShare() : "");
        try (PreparedStatement select = prepare(sql, waitTime)) {
            select.setString(1, id);
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? new Row(row.getString(1), row.getString(2), row.getBoolean(3)) : null;
            }
        }
    }

    private boolean replaceExpired(String id, Request request, Duration retention, Duration waitTime)
            throws SQLException {
        String sql =
                "UPDATE distlock_txn_request SET fingerprint = ?, result = NULL, expires_at = %s WHERE id = ? AND expires_at <= %s"
                        .formatted(dialect.nowPlusMillis(), dialect.now());
        try (PreparedStatement update = prepare(sql, waitTime)) {
            update.setString(1, request.fingerprint());
            update.setLong(2, retention.toMillis());
            update.setString(3, id);
            return update.executeUpdate() == 1;
        }
    }

    /** A query timeout needs no statement of its own. H2 would keep it for the session, so H2's lock timeout applies instead. */
    private PreparedStatement prepare(String sql, Duration timeout) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        if (!is("h2")) {
            statement.setQueryTimeout(Math.toIntExact(timeout.plusMillis(999).toSeconds()));
        }
        return statement;
    }

    private boolean is(String platform) {
        return dialect.platform().equals(platform);
    }

    private static String resultOf(Row row, Request request, Runnable onMismatch) {
        if (!request.repeats(row.fingerprint(), row.result())) {
            onMismatch.run();
            throw new IdempotencyKeyReusedException(
                    "The key was already used for '%s' with other arguments, or by another principal"
                            .formatted(request.name()));
        }
        if (row.result() == null) {
            throw new IdempotencyKeyReusedException(
                    ("The key was already used for '%s' by a call that threw an exception and still committed. To make such calls"
                                    + " repeatable, remove the exception from noRollbackFor")
                            .formatted(request.name()));
        }
        return row.result();
    }

    /** On MySQL, two repeats deadlock if the first call rolls back. One of them then runs. */
    private static boolean isContention(SQLException failure) {
        return failure instanceof SQLTimeoutException
                || POSTGRES_CANCELLED.equals(failure.getSQLState())
                || H2_CONCURRENT_UPDATE.equals(failure.getSQLState())
                || SqlFailure.of(failure) == SqlFailure.LOCK_TIMEOUT
                || SqlFailure.of(failure) == SqlFailure.CONFLICT;
    }
}
