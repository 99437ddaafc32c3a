package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * One kind of database, as far as it differs from the others: pieces of statements. Another database is another
 * implementation, named in {@link #of}. What errors mean is told by {@link SqlFailure}. Implementations are stateless.
 */
public interface SqlDialect {

    /**
     * Begins the queries for our advisory locks, which a distributed transaction does not count as work. The marker is a column, because
     * Druid's wall filter rejects comments.
     */
    String LOCK_QUERY = "SELECT 0 AS distlock_advisory, ";

    /**
     * The dialect of the database behind a connection. Asks the driver only, which knows it since the login, so it is cheap.
     *
     * @throws UnsupportedDatabaseException if it is none of those that are supported
     */
    static SqlDialect of(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        return switch (DatabaseProduct.of(connection)) {
            case POSTGRESQL -> new PostgresDialect();
            case MYSQL -> MySqlDialect.of(product, database.getDatabaseProductVersion());
            case H2 -> new H2Dialect();
            default -> throw new UnsupportedDatabaseException(product);
        };
    }

    /** What the names of scripts end with: {@code postgresql}, {@code mysql}, which is for MariaDB too, or {@code h2}. */
    String platform();

    /**
     * What the server really is, if it only speaks the protocol of the one that its driver names, as CockroachDB or TiDB do. Asks the
     * server; empty also if that does not tell.
     */
    Optional<String> otherProduct(Connection connection);

    /**
     * A parameter in a place that does not tell its type, as in the list of a SELECT.
     *
     * @param type {@code BIGINT} or {@code VARCHAR}
     */
    default String parameter(String type) {
        return "CAST(? AS " + type + ")";
    }

    /**
     * The present, by the clock of the database when the statement began or later, for a column of the type that the scripts of this
     * platform give to times.
     */
    String now();

    /** {@link #now} and as many milliseconds as the parameter in it says. */
    String nowPlusMillis();

    /** {@link #now} in microseconds since 1970, as a {@code BIGINT}. */
    String nowMicros();

    /** Sets a parameter that is a time. */
    default void setInstant(PreparedStatement statement, int index, Instant time) throws SQLException {
        statement.setObject(index, OffsetDateTime.ofInstant(time, ZoneOffset.UTC));
    }

    /** Reads a column that is a time. */
    default Instant getInstant(ResultSet row, int index) throws SQLException {
        return row.getObject(index, OffsetDateTime.class).toInstant();
    }

    /**
     * Ends a SELECT that locks the rows of one table against changes until the end of the transaction. Others may lock them so too, where
     * the database can do that.
     *
     * @param alias of the table
     */
    String forShare(String alias);

    /** As {@link #forShare(String)}, for a query of a single table. Druid's wall filter cannot parse the form with an alias. */
    String forShare();

    /**
     * Ends an INSERT that shall do nothing where its key is taken, after waiting for an uncommitted row. Empty where a taken key undoes the
     * statement alone: then it is told as {@link SqlFailure#DUPLICATE_KEY}.
     */
    String unlessPresent();

    /** Returns the {@link #platform} of a connection's database, or an empty string if it has no dialect. */
    static String platformOf(Connection connection) throws SQLException {
        try {
            return of(connection).platform();
        } catch (UnsupportedDatabaseException e) {
            return "";
        }
    }
}
