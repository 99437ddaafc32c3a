package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Optional;
import javax.transaction.xa.XAResource;

/**
 * The driver's connection behind a pooled one, with the XA resource of its database. XA statements bypass the pool, because filters such as
 * Druid's reject them. As thread-safe as the connection.
 *
 * @param detaches whether the connection is free once its branch is prepared
 */
public record PlainSession(
        Connection physical, XAResource xaResource, SessionWork work, boolean canCutOff, boolean detaches)
        implements UnpooledXaDataSource.XaLink {

    /** Throws {@link SQLFeatureNotSupportedException} if the database cannot prepare an ordinary connection. */
    public static PlainSession of(Connection physical) throws SQLException {
        SessionWork work = SessionWork.of(physical);
        Optional<PostgresSession> postgres = PostgresSession.of(physical);
        if (postgres.isPresent()) {
            return new PlainSession(physical, new PostgresXaResource(postgres.get(), work), work, true, true);
        }
        DatabaseMetaData database = physical.getMetaData();
        XAResource resource =
                switch (DatabaseProduct.of(physical)) {
                    case MYSQL -> MySqlXaResource.wrapIfNeeded(physical, new MySqlStatements(physical));
                    case H2 -> new H2XaResource(physical);
                    default ->
                        throw new SQLFeatureNotSupportedException(
                                "%s with the driver %s %s cannot join a distributed transaction on an ordinary connection (%s)"
                                        .formatted(
                                                DatabaseProduct.nameOf(physical),
                                                database.getDriverName(),
                                                database.getDriverVersion(),
                                                physical.getClass().getName()));
                };
        return new PlainSession(physical, resource, work, false, resource instanceof DetachingXaResource);
    }

    public boolean isPostgres() {
        return xaResource instanceof PostgresXaResource;
    }

    /**
     * Closes the driver's connection, which rolls back what is not prepared. HikariCP evicts a connection only if it sees a call fail, and
     * with the MySQL drivers none does when the connection returns.
     */
    public void discard(Connection pooled) {
        try {
            physical.close();
        } catch (SQLException e) {
            CutOff.abort(physical);
        }
        try (Statement statement = pooled.createStatement()) {
            statement.execute("SELECT 1");
        } catch (SQLException expected) {
            // The pool has seen it.
        }
    }
}
