package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.txn.conflict.DatabaseWrites;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The database of a pool that was added at run time, and uses the participant of another pool.
 *
 * @param isRecoverable whether the sessions of that participant can list and complete its prepared branches
 */
record AddedDatabase(String name, String location, boolean isRecoverable) implements DatabaseWrites.Database {

    /** Throws {@link SQLFeatureNotSupportedException} if the server cannot begin a branch. */
    static AddedDatabase of(Connection added, XaSessions sessions) throws SQLException {
        if (DatabaseProduct.MYSQL.isBehind(added)) {
            requireXa(added);
        }
        Optional<String> scope = scopeOf(added);
        AtomicBoolean isRecoverable = new AtomicBoolean();
        sessions.query(session -> isRecoverable.set(scope.isPresent() && scope.equals(scopeOf(session))));
        return new AddedDatabase(sessions.name(), DatabaseInstanceId.of(added), isRecoverable.get());
    }

    /** MySQL completes a branch from any database of its server, and PostgreSQL only from the branch's own. */
    private static Optional<String> scopeOf(Connection connection) throws SQLException {
        String database = DatabaseProduct.MYSQL.isBehind(connection) ? "" : connection.getCatalog();
        String user = connection.getMetaData().getUserName();
        return DatabaseInstanceId.serverOf(connection).map(server -> server + "/" + database + "/" + user);
    }

    /** Other products use MySQL's protocol without supporting XA. */
    private static void requireXa(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet session = statement.executeQuery("SELECT CONNECTION_ID()")) {
            session.next();
            String xid = "distlock-probe-" + session.getLong(1);
            for (String command : List.of("START", "END", "ROLLBACK")) {
                statement.execute("XA %s '%s'".formatted(command, xid));
            }
        } catch (SQLException e) {
            throw connection.isClosed() ? e : new SQLFeatureNotSupportedException(e);
        }
    }
}
