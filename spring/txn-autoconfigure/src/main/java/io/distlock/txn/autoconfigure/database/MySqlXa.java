package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.jdbc.Sql;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.UnsupportedDatabaseException;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a MySQL or MariaDB keeps prepared transactions until somebody ends them. Stateless. */
final class MySqlXa {

    private static final Logger log = LoggerFactory.getLogger(MySqlXa.class);

    /** The first that recovers prepared transactions and its binary log together after a crash. */
    private static final int CRASH_SAFE_SINCE = 30;

    private MySqlXa() {}

    static void require(String bean, Connection connection) throws SQLException {
        requireVersion(bean, connection);
        if (isOn(connection, "wsrep_on")) {
            throw new TransactionConfigurationException(
                    "'%s' is a node of a Galera cluster, which does not support XA transactions".formatted(bean),
                    "Make its work a TCC participant. If no other service calls this one, you can instead keep the decision log in it, so that nothing has to be"
                            + " prepared there: distlock.txn.log.type=jdbc and distlock.txn.log.jdbc.data-source=%s."
                                    .formatted(bean));
        }
        String version = connection.getMetaData().getDatabaseProductVersion();
        if (version.matches("8\\.0\\.\\d+.*")
                && Integer.parseInt(version.split("\\D")[2]) < CRASH_SAFE_SINCE
                && isOn(connection, "log_bin")) {
            log.warn(
                    "MySQL {} behind '{}' can lose prepared transactions in a crash, as it writes a binary log; from 8.0.{} on it does not",
                    version,
                    bean,
                    CRASH_SAFE_SINCE);
        }
    }

    /** MariaDB's driver does not recognize XA COMMIT as a commit, so it replays a branch that may already have committed. */
    static void reportReplay(String bean, Connection connection, Problems problems) throws SQLException {
        String url = connection.getMetaData().getURL();
        if (url != null && url.contains("transactionReplay=true")) {
            problems.report(DatabaseProblem.TRANSACTION_REPLAY, bean);
        }
    }

    /** A decision is deleted once its branches have committed, so their commits must survive a crash. */
    static void reportUnflushedCommits(String bean, Connection connection, Problems problems) throws SQLException {
        List<String> variables = isOn(connection, "log_bin")
                ? List.of("innodb_flush_log_at_trx_commit", "sync_binlog")
                : List.of("innodb_flush_log_at_trx_commit");
        for (String variable : variables) {
            valueOf(connection, variable)
                    .filter(value -> !value.equals("1"))
                    .ifPresent(value ->
                            problems.report(DatabaseProblem.UNFLUSHED_COMMITS, bean, variable + " is " + value));
        }
    }

    private static void requireVersion(String bean, Connection connection) throws SQLException {
        try {
            SqlDialect.of(connection);
        } catch (UnsupportedDatabaseException e) {
            throw new TransactionConfigurationException(
                    "'%s' may roll prepared transactions back when a connection ends: %s"
                            .formatted(bean, e.getMessage()),
                    "Update the server, or make its work a TCC participant.");
        }
    }

    private static boolean isOn(Connection connection, String variable) throws SQLException {
        return valueOf(connection, variable).equals(Optional.of("ON"));
    }

    private static Optional<String> valueOf(Connection connection, String variable) throws SQLException {
        return Optional.ofNullable(Sql.text(connection, "SHOW VARIABLES LIKE '" + variable + "'", 2));
    }
}
