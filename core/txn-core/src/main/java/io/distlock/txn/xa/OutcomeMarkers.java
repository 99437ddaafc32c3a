package io.distlock.txn.xa;

import io.distlock.diagnostics.Printable;
import io.distlock.jdbc.DatabaseLocation;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlScript;
import io.distlock.jdbc.UnsupportedDatabaseException;
import io.distlock.txn.BranchId;
import io.distlock.txn.spi.BranchStatus;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evidence of how an XA branch ended, which the database itself forgets: a CONFIRMED row in {@code distlock_txn_branch} that is written
 * inside the branch. All statements qualify the table, so a marker is read where it was written, whichever schema its call selected.
 * Markers are read in the participant's own sessions, because the pool may be exhausted by calls that wait for this result. Thread-safe;
 * all methods block.
 */
public final class OutcomeMarkers {

    private static final Logger log = LoggerFactory.getLogger(OutcomeMarkers.class);

    private static final String TABLE = "distlock_txn_branch";

    /** Branch 0 is below no call, so a phase-two command never reads, and waits for, a prepared marker. */
    private static final String INSERT =
            """
            INSERT INTO %1$s (transaction_id, branch, participant, state, arguments, created_at, updated_at)
            VALUES (?, '0', ?, 'CONFIRMED', '', %2$s, %2$s)""";

    private static final String ROW = " WHERE transaction_id = ? AND branch = '0' AND participant = ?";
    private static final String ABANDONED =
            """
            SELECT transaction_id, participant FROM %s
            WHERE state = 'CONFIRMED' AND updated_at < %s AND branch = '0' AND participant LIKE 'xa:%%'""";

    /** The default retention of the table's other rows. Until then, another instance may still wait for its marker. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(7);

    private static final int ABANDONED_MAX = 1000;
    private static final int TIMEOUT_SECONDS = 5;

    private final XaParticipant participant;
    private final Callable<Connection> connections;
    private final boolean createsTable;

    /** Qualified names, by the location of the calls that use them. */
    private final Map<DatabaseLocation, String> tables = new ConcurrentHashMap<>();

    private final Set<String> cleanedTables = ConcurrentHashMap.newKeySet();

    /** @param connections provides a connection in the participant's branch of the calling thread */
    public OutcomeMarkers(XaParticipant participant, Callable<Connection> connections, boolean createsTable) {
        this.participant = participant;
        this.connections = connections;
        this.createsTable = createsTable;
    }

    /** Writes the marker of a call in this thread's transaction; empty if no table is available. */
    public Optional<Marker> write(BranchId call) throws Exception {
        try (Connection connection = connections.call()) {
            SqlDialect dialect = SqlDialect.of(connection);
            DatabaseLocation location = DatabaseLocation.of(connection, TABLE);
            String table = tables.get(location);
            if (table == null) {
                table = inSession(session -> findTable(session, location, call)).orElse(null);
                if (table == null) {
                    return Optional.empty();
                }
                tables.put(location, table);
            }
            update(connection, INSERT.formatted(table, dialect.now()), call);
            return Optional.of(new Marker(call, location, table));
        } catch (UnsupportedDatabaseException e) {
            return Optional.empty();
        }
    }

    /** Prefers the table of the call's schema, then that of the default schema. Otherwise creates the first, if that is enabled. */
    private Optional<String> findTable(Connection session, DatabaseLocation ofCall, BranchId call) throws SQLException {
        Optional<String> own = ofCall.qualify(TABLE, session);
        if (own.isPresent() && isReadable(session, own.get(), call)) {
            return own;
        }
        Optional<String> shared = DatabaseLocation.of(session, TABLE).qualify(TABLE, session);
        if (shared.isPresent() && !shared.equals(own) && isReadable(session, shared.get(), call)) {
            return shared;
        }
        if (!createsTable || own.isEmpty()) {
            return Optional.empty();
        }
        String path = "/io/distlock/txn/branch-%s.sql"
                .formatted(SqlDialect.of(session).platform());
        SqlScript.of(SqlScript.read(OutcomeMarkers.class, path)
                        .replaceAll("\\b" + TABLE + "\\b", Matcher.quoteReplacement(own.get())))
                .run(session);
        return own;
    }

    private static boolean isReadable(Connection session, String table, BranchId call) throws SQLException {
        try {
            exists(session, table, call);
            return true;
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith("42")) { // a missing table or privilege
                return false;
            }
            throw e;
        }
    }

    private static boolean exists(Connection connection, String table, BranchId call) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement("SELECT 1 FROM " + table + ROW);
                ResultSet row = bind(select, call).executeQuery()) {
            return row.next();
        }
    }

    /** Deletes by primary key, because a range would wait for the markers of prepared branches on MySQL. */
    private static int deleteAbandoned(Connection session, String table) throws SQLException {
        String query = ABANDONED.formatted(table, SqlDialect.of(session).nowPlusMillis());
        int deleted = 0;
        try (PreparedStatement select =
                        session.prepareStatement(DatabaseProduct.of(session).withMaxRows(query, ABANDONED_MAX));
                PreparedStatement delete = session.prepareStatement("DELETE FROM " + table + ROW)) {
            select.setQueryTimeout(TIMEOUT_SECONDS);
            select.setMaxRows(ABANDONED_MAX);
            select.setLong(1, -ABANDONED_AFTER.toMillis());
            delete.setQueryTimeout(TIMEOUT_SECONDS);
            try (ResultSet row = select.executeQuery()) {
                while (row.next()) {
                    delete.setString(1, row.getString(1));
                    delete.setString(2, row.getString(2));
                    deleted += delete.executeUpdate();
                }
            }
        }
        return deleted;
    }

    private static int update(Connection connection, String sql, BranchId call) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(sql)) {
            return bind(update, call).executeUpdate();
        }
    }

    private static PreparedStatement bind(PreparedStatement statement, BranchId call) throws SQLException {
        statement.setQueryTimeout(TIMEOUT_SECONDS);
        statement.setString(1, call.transaction().toString());
        statement.setString(2, "xa:" + call.branch());
        return statement;
    }

    private <T> T inSession(SessionQuery<T> query) throws Exception {
        return participant.sessions().inSession(session -> query.run(((XaSource.JdbcSession) session).connection()));
    }

    private interface SessionQuery<T> {

        T run(Connection session) throws SQLException;
    }

    /** The marker of one call. */
    public final class Marker {

        private final BranchId call;
        private final DatabaseLocation location;
        private final String table;

        private Marker(BranchId call, DatabaseLocation location, String table) {
            this.call = call;
            this.location = location;
            this.table = table;
        }

        /**
         * Returns how the branch ended, which is meaningful only after its XID is no longer listed. A missing marker is a rollback only in
         * the database where it was written; elsewhere the outcome is unknown.
         */
        public BranchStatus outcome() throws Exception {
            return inSession(session -> {
                if (exists(session, table, call)) {
                    return BranchStatus.COMMITTED;
                }
                ReplicaCheck.requirePrimary(session);
                if (exists(session, table, call)) { // the server may have been promoted since the first read
                    return BranchStatus.COMMITTED;
                }
                return location.isReachableFrom(session) ? BranchStatus.ROLLED_BACK : BranchStatus.UNKNOWN;
            });
        }

        /** Deletes the marker and, the first time in each table, the old markers of processes that ended before their calls. */
        public void delete() throws Exception {
            inSession(session -> update(session, "DELETE FROM " + table + ROW, call));
            if (cleanedTables.add(table)) {
                try {
                    inSession(session -> deleteAbandoned(session, table));
                } catch (SQLException e) {
                    log.warn(
                            "Old outcome markers remain in {} until after the next restart: {}",
                            table,
                            Printable.of(e));
                }
            }
        }
    }
}
