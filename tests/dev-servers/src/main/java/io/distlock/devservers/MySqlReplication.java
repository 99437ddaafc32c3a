package io.distlock.devservers;

import java.time.Duration;
import java.util.Map;

/** Replication between two {@link MySqlNode}s, in the syntax of MySQL 8.4. Confined to one thread at a time. */
final class MySqlReplication implements ReplicatedDatabase.Replication {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final MySqlNode primary =
            MySqlNode.start(Map.of("server_id", "1", "plugin_load_add", "semisync_source.so"));

    @Override
    public DatabaseNode primary() {
        return primary;
    }

    @Override
    public DatabaseNode startStandby(TcpProxy link, boolean synchronous) {
        MySqlNode standby = MySqlNode.start(
                Map.of("server_id", "2", "plugin_load_add", "semisync_replica.so", "replica_parallel_workers", "0"));
        Map<String, String> position = Sql.row(primary.dataSource(), "SHOW BINARY LOG STATUS");
        Sql.execute(standby.dataSource(), "SET GLOBAL rpl_semi_sync_replica_enabled = ON, GLOBAL super_read_only = ON");
        Sql.execute(
                standby.dataSource(),
                ("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '%s', SOURCE_PORT = %s, SOURCE_USER = '%s', SOURCE_LOG_FILE = '%s',"
                                + " SOURCE_LOG_POS = %s")
                        .formatted(
                                link.host(),
                                link.port(),
                                MySqlNode.USER,
                                position.get("File"),
                                position.get("Position")));
        if (synchronous) {
            Sql.execute(
                    primary.dataSource(),
                    "SET GLOBAL rpl_semi_sync_source_timeout = 4000000000, GLOBAL rpl_semi_sync_source_enabled = ON");
        }
        Sql.execute(standby.dataSource(), "START REPLICA");
        Await.until("the replica is connected", LIMIT, () -> "Yes".equals(status(standby, "Replica_IO_Running")));
        return standby;
    }

    @Override
    public void awaitStandby(DatabaseNode standby) {
        long written = Long.parseLong(
                Sql.row(primary.dataSource(), "SHOW BINARY LOG STATUS").get("Position"));
        Await.until(
                "the replica has caught up",
                LIMIT,
                () -> Long.parseLong(status(standby, "Exec_Source_Log_Pos")) >= written);
    }

    @Override
    public void crashPrimary() {
        primary.stop();
    }

    @Override
    public void promote(DatabaseNode standby) {
        Sql.execute(standby.dataSource(), "STOP REPLICA IO_THREAD");
        Await.until("the replica has applied its relay log", LIMIT, () -> {
            if (!"Yes".equals(status(standby, "Replica_SQL_Running"))) {
                throw new IllegalStateException("Replication has stopped: " + status(standby, "Last_SQL_Error"));
            }
            return status(standby, "Replica_SQL_Running_State").contains("has read all relay log");
        });
        Sql.execute(standby.dataSource(), "STOP REPLICA");
        Sql.execute(standby.dataSource(), "SET GLOBAL read_only = OFF");
    }

    @Override
    public void makePrimaryReadOnly() {
        Sql.execute(primary.dataSource(), "SET GLOBAL super_read_only = ON");
    }

    /** A server that is to become a replica no longer waits for one. */
    @Override
    public void retirePrimary() {
        Sql.execute(primary.dataSource(), "SET GLOBAL rpl_semi_sync_source_enabled = OFF");
    }

    private static String status(DatabaseNode replica, String column) {
        return String.valueOf(
                Sql.row(replica.dataSource(), "SHOW REPLICA STATUS").get(column));
    }
}
