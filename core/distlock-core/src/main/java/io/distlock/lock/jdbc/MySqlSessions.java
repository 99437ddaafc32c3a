package io.distlock.lock.jdbc;

import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Bounds the lock waits of MySQL and MariaDB sessions and selects their isolation level; MySQL has no way to do so for one statement.
 * Also turns off safe update mode, in which MariaDB rejects the sweeper's DELETE. Confined to the thread of {@link StepRunner}.
 */
final class MySqlSessions {

    static final String PLATFORM = "mysql";

    private static final String SETTINGS = "SHOW SESSION VARIABLES WHERE Variable_name IN ('innodb_lock_wait_timeout',"
            + " 'lock_wait_timeout', 'transaction_isolation', 'tx_isolation', 'binlog_format', 'sql_safe_updates')";

    /** Physical connections that their pool has already configured. */
    private final Set<Connection> preconfigured = Collections.newSetFromMap(new WeakHashMap<>());

    /** Returns the statement that restores the session; empty if nothing was changed. */
    Optional<String> configure(Connection connection) throws SQLException {
        Connection physical = connection.unwrap(Connection.class);
        if (preconfigured.contains(physical)) {
            return Optional.empty();
        }
        Map<String, String> found = Session.settings(connection, SETTINGS);
        String isolation = found.containsKey("transaction_isolation") ? "transaction_isolation" : "tx_isolation";
        // READ COMMITTED takes no gap locks, but InnoDB rejects it with a statement-based binary log.
        String level = "STATEMENT".equals(found.get("binlog_format")) ? "REPEATABLE-READ" : "READ-COMMITTED";
        List<String> changes = new ArrayList<>();
        List<String> originals = new ArrayList<>();
        Map.of("innodb_lock_wait_timeout", "1", "lock_wait_timeout", "1", "sql_safe_updates", "OFF", isolation, level)
                .forEach((name, wanted) -> {
                    String original = found.getOrDefault(name, wanted);
                    if (!original.equals(wanted)) {
                        String quote = name.equals(isolation) ? "'" : "";
                        changes.add("SESSION " + name + " = " + quote + wanted + quote);
                        originals.add("SESSION " + name + " = " + quote + original + quote);
                    }
                });
        if (changes.isEmpty()) {
            preconfigured.add(physical);
            return Optional.empty();
        }
        Sql.execute(connection, "SET " + String.join(", ", changes));
        return Optional.of("SET " + String.join(", ", originals));
    }
}
