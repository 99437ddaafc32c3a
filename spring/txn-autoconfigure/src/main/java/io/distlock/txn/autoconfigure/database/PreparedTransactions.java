package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Problems;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.SqlDialect;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.database.XaResources.XaResourceBean;
import io.distlock.txn.xa.XaSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a database can prepare transactions at all, and this user can finish those that are. */
final class PreparedTransactions {

    private static final Logger log = LoggerFactory.getLogger(PreparedTransactions.class);
    private static final String NO_RIGHT = "42501";

    private PreparedTransactions() {}

    /** Asks PostgreSQL, which cannot unless it is told to, and MySQL, of which some cannot. */
    static void require(XaResourceBean resource, Problems problems, boolean acceptsCalls) throws Exception {
        try (XaSource.Session session = resource.source().open()) {
            if (session instanceof XaSource.JdbcSession jdbc) {
                require(resource.bean(), jdbc.connection(), problems, acceptsCalls);
                MySqlXa.reportReplay(resource.bean(), jdbc.connection(), problems);
            }
        }
    }

    private static void require(String bean, Connection connection, Problems problems, boolean acceptsCalls)
            throws SQLException {
        DatabaseProduct product = DatabaseProduct.of(connection);
        if (product == DatabaseProduct.MYSQL) {
            MySqlXa.require(bean, connection);
            MySqlXa.reportUnflushedCommits(bean, connection, problems);
        }
        if (product != DatabaseProduct.POSTGRESQL) {
            return;
        }
        SqlDialect.of(connection)
                .otherProduct(connection)
                .ifPresent(other -> log.warn(
                        "XA is tested with PostgreSQL, but not with the database product behind its driver at '{}': {}",
                        bean,
                        other));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("show max_prepared_transactions")) {
            if (row.next() && row.getInt(1) == 0) {
                // A called service prepares wherever its log is.
                String alternative = acceptsCalls
                        ? ""
                        : " Alternatively, keep the decision log in this database, which then prepares nothing:"
                                + " distlock.txn.log.type=jdbc and distlock.txn.log.jdbc.data-source=%s."
                                        .formatted(bean);
                throw new TransactionConfigurationException(
                        "PostgreSQL behind '%s' cannot prepare transactions: max_prepared_transactions is 0"
                                .formatted(bean),
                        "Set max_prepared_transactions in postgresql.conf to the number of branches that can be prepared at once, such as 200, and restart the server."
                                + alternative);
            }
        }
        warnOfOthers(bean, connection);
    }

    /** PostgreSQL shows prepared transactions to everybody, and lets nobody but a superuser and the role that prepared them finish them. */
    private static void warnOfOthers(String bean, Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "select count(*), string_agg(distinct owner, ', '), current_user from pg_prepared_xacts"
                                + " where database = current_catalog and owner <> current_user"
                                + " and not (select rolsuper from pg_roles where rolname = current_user)")) {
            if (row.next() && row.getLong(1) > 0) {
                log.warn(
                        "{} transactions of '{}' were prepared by other roles ({}), and role {} lacks the privilege to complete"
                                + " them: run an instance with that role until they complete, or have a superuser run COMMIT or ROLLBACK PREPARED"
                                + " according to the decision log",
                        row.getLong(1),
                        bean,
                        Printable.of(row.getString(2)),
                        Printable.of(row.getString(3)));
            }
        } catch (SQLException e) {
            if (!NO_RIGHT.equals(e.getSQLState())) {
                throw e;
            }
            // it cannot even list them, which the next check tells
        }
    }
}
