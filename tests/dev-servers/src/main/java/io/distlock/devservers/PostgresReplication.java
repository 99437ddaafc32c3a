package io.distlock.devservers;

import java.time.Duration;
import java.util.Map;

/** Streaming replication between two {@link PostgresNode}s. Confined to one thread at a time. */
final class PostgresReplication implements ReplicatedDatabase.Replication {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final PostgresNode primary = PostgresNode.start();

    @Override
    public DatabaseNode primary() {
        return primary;
    }

    @Override
    public DatabaseNode startStandby(TcpProxy link, boolean synchronous) {
        primary.stop();
        PostgresNode standby = PostgresNode.startStandbyOf(
                primary,
                Map.of(
                        "primary_conninfo",
                        "postgresql://postgres@" + link.host() + ":" + link.port(),
                        "wal_retrieve_retry_interval",
                        "100"));
        primary.restart();
        if (synchronous) {
            Sql.execute(primary.dataSource(), "ALTER SYSTEM SET synchronous_standby_names = '*'");
            Sql.execute(primary.dataSource(), "SELECT pg_reload_conf()");
        }
        String linked = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '%s'"
                .formatted(synchronous ? "sync" : "async");
        Await.until("the standby is streaming", LIMIT, () -> Sql.number(primary.dataSource(), linked) == 1);
        return standby;
    }

    @Override
    public void awaitStandby(DatabaseNode standby) {
        long written = Sql.number(primary.dataSource(), "SELECT pg_current_wal_flush_lsn() - '0/0'");
        Await.until(
                "the standby has caught up",
                LIMIT,
                () -> Sql.number(standby.dataSource(), "SELECT pg_last_wal_replay_lsn() - '0/0'") >= written);
    }

    @Override
    public void crashPrimary() {
        primary.crash();
    }

    @Override
    public void promote(DatabaseNode standby) {
        Sql.execute(standby.dataSource(), "SELECT pg_promote(true, %d)".formatted(LIMIT.toSeconds()));
    }

    @Override
    public void makePrimaryReadOnly() {
        Sql.execute(primary.dataSource(), "ALTER SYSTEM SET default_transaction_read_only = on");
        Sql.execute(primary.dataSource(), "SELECT pg_reload_conf()");
    }

    /** Only a restart makes it a standby. Until then, the wait for its own standby keeps it from acknowledging a write. */
    @Override
    public void retirePrimary() {}
}
