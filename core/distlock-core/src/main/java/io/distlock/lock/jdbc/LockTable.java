package io.distlock.lock.jdbc;

import io.distlock.jdbc.SqlDialect;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Statements on the table of locks. A row is written only if it is still as it was read, so nothing is locked between reading and writing,
 * and a paused client blocks no other.
 *
 * <p>A read that leads to no write is not verified, so it must come from the primary. Every read therefore reports whether its server is a
 * replica. After the first such response, reads end with a locking clause that locks no row, which read/write splitting proxies send to the
 * primary.
 *
 * <p>Confined to the thread of {@link StepRunner}, except for {@link #platform}.
 */
final class LockTable {

    static final String NAME = "distlock_lock";

    static final List<String> COLUMNS = List.of(
            "lock_id",
            "revision",
            "owner",
            "holder",
            "first_token",
            "last_token",
            "since_micros",
            "lease_end_micros",
            "claims",
            "evicted",
            "keep_until_micros");

    private static final String ALL_COLUMNS = eachColumn("%s");

    /** MariaDB turns an IN list of 1000 values into a join, which may scan the rows of other locks. */
    private static final int IN_LIST_MAX = 512;

    /** More than one batch can insert, so that the sweeper keeps up by taking turns with batches. */
    private static final int SWEEP_MAX = 1024;

    /** The values of {@link #replicaFlags} on a primary, which depend on server and driver. */
    private static final Set<String> FLAG_CLEAR = Set.of("0", "OFF", "false");

    private static final String READ_ONLY_TRANSACTION = "25006";

    private final SqlDialect dialect;
    private final String platform;
    private final String now;
    private final RowWriter writer;
    private final RowCache cache;
    private boolean reachedReplica;

    LockTable(SqlDialect dialect, Duration tokenMargin) {
        this.dialect = dialect;
        this.platform = dialect.platform();
        this.now = dialect.nowMicros();
        this.writer = RowWriter.of(dialect);
        this.cache = new RowCache(tokenMargin);
    }

    /** A comma-separated list with the format applied to each column name. */
    static String eachColumn(String format) {
        return COLUMNS.stream().map(format::formatted).collect(Collectors.joining(", "));
    }

    /** As {@link #eachColumn}, without id and revision. */
    static String eachStateColumn(String format) {
        return COLUMNS.stream().skip(2).map(format::formatted).collect(Collectors.joining(", "));
    }

    /** The condition that the id is one of this many parameters. */
    static String idIn(int count) {
        return count > IN_LIST_MAX
                ? "(" + idIn(IN_LIST_MAX) + " OR " + idIn(count - IN_LIST_MAX) + ")"
                : "lock_id IN (?" + ", ?".repeat(count - 1) + ")";
    }

    String platform() {
        return platform;
    }

    Optional<Rows> predict(Collection<String> ids) {
        return cache.predict(ids);
    }

    /** Reads the rows with these ids, and the time. */
    Rows read(Session session, Collection<String> ids) throws SQLException {
        List<String> padded = new ArrayList<>(ids);
        padded.addAll(Collections.nCopies(placesFor(ids.size()) - ids.size(), padded.get(0)));
        Rows rows = select(session, idIn(padded.size()), padded);
        cache.onRead(ids, rows);
        return rows;
    }

    /** Reads the locks that may be held, between two ids, and the time. */
    Rows page(Session session, String after, String before, int limit) throws SQLException {
        return select(
                session,
                "lock_id > ? AND lock_id < ? AND lease_end_micros > " + now + " ORDER BY lock_id LIMIT " + limit,
                List.of(after, before));
    }

    /** A statement for each size would fill the caches of prepared statements, so sizes are powers of two. */
    private static int placesFor(int ids) {
        return ids <= 1 ? 1 : Integer.highestOneBit(ids - 1) << 1;
    }

    private Rows select(Session session, String condition, List<String> parameters) throws SQLException {
        Optional<Rows> rows = session.query(selectWithTime(condition), parameters, LockTable::rows);
        if (rows.isPresent()) {
            return rows.get();
        }
        if (reachedReplica) {
            throw new SQLException(
                    "the query reached a read-only replica; connect to the primary server, or let the proxy send all"
                            + " statements on table " + NAME + " to it",
                    READ_ONLY_TRANSACTION);
        }
        reachedReplica = true;
        return select(session, condition, parameters);
    }

    /** A locking clause applies neither to a WITH query in PostgreSQL, nor to a derived table with LIMIT in MySQL. */
    private String selectWithTime(String condition) {
        String rows = "SELECT " + ALL_COLUMNS + " FROM " + NAME + " WHERE " + condition;
        if (!reachedReplica) {
            return joinWithTime("(" + rows + ") l");
        }
        if (platform.equals(PostgresDriver.PLATFORM)) {
            return "WITH l AS (" + rows + ") " + joinWithTime("l") + " FOR UPDATE";
        }
        String limit = condition.contains(" LIMIT ") ? "" : " LIMIT " + Integer.MAX_VALUE;
        return joinWithTime("(" + rows + limit + ") l") + " FOR UPDATE";
    }

    private String joinWithTime(String rows) {
        return "SELECT c.now_micros, l.*" + replicaFlags() + " FROM (SELECT " + now + " AS now_micros) c LEFT JOIN "
                + rows + " ON l.lock_id IS NOT NULL";
    }

    /** Further columns, any of which is set on a replica. */
    private String replicaFlags() {
        return switch (platform) {
            case PostgresDriver.PLATFORM -> ", CAST(pg_is_in_recovery() AS INTEGER)";
            case MySqlSessions.PLATFORM -> ", @@read_only, @@innodb_read_only"; // Aurora sets only the second
            default -> "";
        };
    }

    private static boolean isFromReplica(ResultSet row) throws SQLException {
        for (int i = row.getMetaData().getColumnCount(); i > COLUMNS.size() + 1; i--) {
            if (!FLAG_CLEAR.contains(String.valueOf(row.getString(i)))) {
                return true;
            }
        }
        return false;
    }

    /** Empty if the result comes from a replica. */
    private static Optional<Rows> rows(ResultSet result) throws SQLException {
        Map<String, LockRow> found = new HashMap<>();
        long now = 0;
        while (result.next()) {
            if (now == 0 && isFromReplica(result)) {
                return Optional.empty();
            }
            now = result.getLong(1);
            if (result.getString(2) != null) {
                LockRow row = row(result);
                found.put(row.id(), row);
            }
        }
        return Optional.of(new Rows(now, found, 0));
    }

    private static LockRow row(ResultSet result) throws SQLException {
        return new LockRow(
                result.getString(2),
                result.getLong(3),
                result.getString(4),
                result.getString(5),
                result.getLong(6),
                result.getLong(7),
                result.getLong(8),
                result.getLong(9),
                result.getString(10),
                result.getString(11),
                result.getLong(12));
    }

    /** As {@link RowWriter#write}. */
    boolean write(Session session, Write write) throws SQLException {
        boolean written = write.changes().isEmpty() || writer.write(session, write);
        if (written) {
            write.changes().forEach(change -> cache.put(change.after()));
        }
        return written;
    }

    /** As {@link ClaimEdit#write}. */
    boolean write(Session session, ClaimEdit edit) throws SQLException {
        cache.evict(edit.after().id());
        return edit.write(session, dialect);
    }

    /** Deletes a page of expired rows after an id. Returns the id after which to continue; empty at the end of the table. */
    Optional<String> sweep(Session session, String after) throws SQLException {
        List<String> expired = session.strings(
                "SELECT lock_id FROM " + NAME + " WHERE lock_id > ? AND keep_until_micros <= " + now
                        + " ORDER BY lock_id LIMIT " + SWEEP_MAX,
                List.of(after));
        if (!expired.isEmpty()) {
            writer.deleteExpired(session, expired);
            expired.forEach(cache::evict);
        }
        return expired.size() < SWEEP_MAX ? Optional.empty() : Optional.of(expired.get(SWEEP_MAX - 1));
    }

    boolean isEmpty(Session session) throws SQLException {
        return session.strings("SELECT lock_id FROM " + NAME + " LIMIT 1", List.of())
                .isEmpty();
    }

    /** Reads the time, and whether there is a table. */
    long ping(Session session) throws SQLException {
        return read(session, List.of("")).now();
    }
}
