package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the sessions of initiators that have written a decision and were silent since, where the database does not do that by itself: who
 * waits for their locks finds them by what they have not committed yet. A session may be ended by its own user. Blocks. Thread-safe.
 */
final class SilentInitiators {

    private static final Logger log = LoggerFactory.getLogger(SilentInitiators.class);
    private static final int NO_SUCH_SESSION = 1094;

    private final StatementSource source;
    private final AtomicBoolean warned = new AtomicBoolean();

    SilentInitiators(StatementSource source) {
        this.source = source;
    }

    /** Nothing happens to those that still have time. */
    void end(Connection connection, String incarnation) {
        try {
            Optional<String> silent = source.statements(connection).silentSessions();
            if (silent.isEmpty()) {
                return;
            }
            for (Mark mark : uncommitted(connection, silent.get(), incarnation)) {
                long session = mark.session();
                log.warn(
                        "Session {} of the decision log's database has written a decision of {} and has been idle since; terminating it",
                        session,
                        incarnation);
                kill(connection, session);
            }
        } catch (SQLException e) {
            log.debug("Sessions of unresponsive initiators of {} were not terminated", incarnation, e);
        }
    }

    /** A decision and the session that wrote it. A pooled session writes many. */
    private record Mark(long sequence, long session) {}

    private Set<Mark> uncommitted(Connection connection, String sql, String incarnation) throws SQLException {
        Steps.Step<Set<Mark>> read = own -> marks(own, sql, incarnation);
        Set<Mark> marks = Isolation.at(Connection.TRANSACTION_READ_UNCOMMITTED, connection, read);
        if (!marks.isEmpty()) {
            marks.removeAll(read.run(connection));
            // A committed decision may have been collected between the two reads.
            marks.retainAll(Isolation.at(Connection.TRANSACTION_READ_UNCOMMITTED, connection, read));
        }
        return marks;
    }

    private Set<Mark> marks(Connection connection, String sql, String incarnation) throws SQLException {
        Set<Mark> marks = new HashSet<>();
        try (PreparedStatement select = source.prepareTimed(connection, sql);
                ResultSet row = StatementSource.query(select, incarnation)) {
            while (row.next()) {
                marks.add(new Mark(row.getLong(1), row.getLong(2)));
            }
        }
        return marks;
    }

    private void kill(Connection connection, long session) throws SQLException {
        try {
            Sql.execute(connection, "KILL " + session);
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_SESSION || warned.getAndSet(true)) {
                throw e;
            }
            log.warn(
                    "Cannot end session {} of a paused initiator, so recovery of its transactions waits until the session closes: {}."
                            + " Use the same database user in all instances. With Druid's wall filter, KILL requires noneBaseStatementAllow",
                    session,
                    e.getMessage());
        }
    }
}
