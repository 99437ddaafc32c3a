package io.distlock.txn.sql;

import io.distlock.jdbc.Sql;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;

/**
 * A part of a database session that can be read and set again on another connection.
 *
 * @param name consists of word characters and dots
 */
public record SessionVariable(Kind kind, String name) {

    public enum Kind {
        POSTGRES,
        MYSQL_SYSTEM,
        MYSQL_USER,
        MYSQL_DATABASE
    }

    /** Whether {@code setSchema} or {@code setCatalog} changes it too. */
    public boolean isNamespace() {
        return kind == Kind.MYSQL_DATABASE || (kind == Kind.POSTGRES && name.equals("search_path"));
    }

    /** Whether a rollback undoes its change. */
    public boolean isTransactional() {
        return kind == Kind.POSTGRES;
    }

    public Optional<Object> read(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            boolean hasRows = statement.execute(query(connection));
            while (!hasRows && statement.getUpdateCount() != -1) {
                hasRows = statement.getMoreResults();
            }
            try (ResultSet row = statement.getResultSet()) {
                row.next();
                return Optional.ofNullable(row.getObject(1));
            }
        }
    }

    public void write(Connection connection, Optional<Object> value) throws SQLException {
        if (kind == Kind.MYSQL_DATABASE) {
            Object database = value.orElseThrow(() -> new SQLException("No database selected", "3D000"));
            Sql.execute(connection, "USE `" + database.toString().replace("`", "``") + "`");
            return;
        }
        try (PreparedStatement statement = connection.prepareStatement(
                kind == Kind.POSTGRES
                        ? "SELECT set_config('" + name + "', ?, false)"
                        : "SET " + expression() + " = ?")) {
            // Connector/J would send an unsigned number as a string, which a numeric variable rejects.
            statement.setObject(
                    1,
                    value.map(one -> one instanceof BigInteger number ? new BigDecimal(number) : one)
                            .orElse(null));
            statement.execute();
        }
    }

    /** On PostgreSQL, a SELECT would fix the snapshot and the isolation level of the application's transaction. */
    private String query(Connection connection) throws SQLException {
        if (kind != Kind.POSTGRES || connection.getAutoCommit()) {
            return "SELECT " + expression();
        }
        // SHOW fails for a custom setting until a statement has named it, even one that was rolled back.
        String declaration =
                "SAVEPOINT distlock_show; RESET \"" + name + "\"; ROLLBACK TO distlock_show; RELEASE distlock_show; ";
        return (name.contains(".") ? declaration : "") + "SHOW \"" + name + "\"";
    }

    private String expression() {
        return switch (kind) {
            case POSTGRES -> "current_setting('" + name + "', true)";
            case MYSQL_SYSTEM -> "@@SESSION." + name;
            case MYSQL_USER -> "@" + name;
            case MYSQL_DATABASE -> "DATABASE()";
        };
    }
}
