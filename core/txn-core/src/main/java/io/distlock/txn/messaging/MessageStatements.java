package io.distlock.txn.messaging;

import io.distlock.jdbc.SqlDialect;
import io.distlock.txn.tcc.LocalTransactions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Runs the statements of the {@link MessageTable} with a timeout, and its queries on the primary. Thread-safe. */
final class MessageStatements {

    private final LocalTransactions transactions;
    private final int timeoutSeconds;
    private final PrimaryReads primary = new PrimaryReads();

    MessageStatements(LocalTransactions transactions, Duration timeout) {
        this.transactions = transactions;
        this.timeoutSeconds = Math.toIntExact(timeout.toSeconds());
    }

    /** Returns the condition for a participant's rows. Rejects a name that is not safe in a statement. */
    static String belongsTo(String participant) {
        if (!participant.matches("[A-Za-z0-9._:-]+")) {
            throw new IllegalArgumentException("Not the name of a participant: " + participant);
        }
        return "participant = '" + participant + "'";
    }

    <T> T inTransaction(LocalTransactions.LocalWork<T> work) throws Exception {
        return transactions.inTransaction(work);
    }

    <T> List<T> query(Function<SqlDialect, String> sql, RowReader<T> reader) throws Exception {
        return inTransaction(connection ->
                primary.read(connection, () -> query(connection, sql.apply(SqlDialect.of(connection)), reader)));
    }

    <T> List<T> query(Connection connection, String sql, RowReader<T> reader) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        try (Statement select = connection.createStatement()) {
            select.setQueryTimeout(timeoutSeconds);
            try (ResultSet row = select.executeQuery(sql)) {
                List<T> rows = new ArrayList<>();
                while (row.next()) {
                    rows.add(reader.read(row, dialect));
                }
                return rows;
            }
        }
    }

    int update(Connection connection, String sql) throws SQLException {
        try (Statement update = connection.createStatement()) {
            update.setQueryTimeout(timeoutSeconds);
            return update.executeUpdate(sql);
        }
    }

    PreparedStatement prepare(Connection connection, String sql) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setQueryTimeout(timeoutSeconds);
        return statement;
    }

    @FunctionalInterface
    interface RowReader<T> {

        T read(ResultSet row, SqlDialect dialect) throws SQLException;
    }
}
