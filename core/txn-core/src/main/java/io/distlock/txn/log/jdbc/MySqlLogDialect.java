package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.Sql;
import io.distlock.jdbc.SqlDialect;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * MySQL and MariaDB. A taken key undoes the statement alone; a deadlock undoes the whole transaction, and what comes after it is in
 * another one.
 */
record MySqlLogDialect(SqlDialect sql) implements LogDialect {

    // Druid's wall filter cannot parse FOR SHARE OF.
    @Override
    public String lockToCommit() {
        return "LOCK IN SHARE MODE";
    }

    @Override
    public Optional<SessionSetting> lockWait(long lockMillis) {
        long seconds = Math.max(1, (lockMillis + 999) / 1000);
        return Optional.of(
                new SessionSetting(
                        "SET @distlock_lock_wait = @@SESSION.innodb_lock_wait_timeout, @distlock_table_wait = @@SESSION.lock_wait_timeout,"
                                + " SESSION innodb_lock_wait_timeout = " + seconds + ", SESSION lock_wait_timeout = "
                                + seconds,
                        "SET SESSION innodb_lock_wait_timeout = @distlock_lock_wait, SESSION lock_wait_timeout = @distlock_table_wait"));
    }

    @Override
    public Map<String, String> marksOfInitiator(long idleMillis) {
        return Map.of(
                "session",
                "CONNECTION_ID()",
                "patience_until",
                sql.now() + " + INTERVAL %d MICROSECOND".formatted(idleMillis * 1000));
    }

    // Which rows an UPDATE over several tables locks hangs on the order in which the server reads them.
    @Override
    public Optional<String> fenceLapsed(String tablePrefix, String bounds) {
        return Optional.empty();
    }

    @Override
    public List<String> warnings(Connection connection) throws SQLException {
        List<String> warnings = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT @@innodb_flush_log_at_trx_commit, @@log_bin AND @@sync_binlog <> 1")) {
            row.next();
            if (row.getInt(1) != 1) {
                warnings.add(
                        "innodb_flush_log_at_trx_commit is " + row.getInt(1)
                                + ": the database acknowledges commits before flushing them, so a crash of its machine can lose decisions; set it to 1");
            }
            if (row.getBoolean(2)) {
                warnings.add(
                        "sync_binlog is not 1: after a crash of its machine the database rolls back what its binary log lacks, so it can lose decisions; set it to 1");
            }
        }
        if ("ON".equals(Sql.text(connection, "SHOW VARIABLES LIKE 'wsrep_on'", 2))) {
            warnings.add("it is a node of a Galera cluster, whose nodes do not know each other's locks:"
                    + " all instances have to work on one and the same node, or a fenced coordinator may still commit");
        }
        return warnings;
    }
}
