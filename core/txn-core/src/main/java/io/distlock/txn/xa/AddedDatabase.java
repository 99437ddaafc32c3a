package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.DriverConnection;
import io.distlock.txn.conflict.DatabaseWrites;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;

/** The database of a pool that was added at run time. Recovery does not know it, so none of its branches may be prepared. */
record AddedDatabase(String name, String location) implements DatabaseWrites.Database {

    /** Empty if the server cannot run a branch. Other products use the protocols of MySQL and PostgreSQL without these statements. */
    static Optional<AddedDatabase> of(String name, Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            PlainSession session = PlainSession.of(DriverConnection.of(connection));
            connection.setAutoCommit(true);
            if (session.isPostgres()) {
                statement.execute("SELECT txid_current_if_assigned()");
            } else if (DatabaseProduct.MYSQL.isBehind(connection)) {
                runEmptyBranch(statement);
            }
            return Optional.of(new AddedDatabase(name, DatabaseInstanceId.of(connection)));
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static void runEmptyBranch(Statement statement) throws SQLException {
        try (ResultSet session = statement.executeQuery("SELECT CONNECTION_ID()")) {
            session.next();
            String xid = "distlock-probe-" + session.getLong(1);
            for (String command : List.of("START", "END", "ROLLBACK")) {
                statement.execute("XA %s '%s'".formatted(command, xid));
            }
        }
    }
}
