package io.distlock.lock.redis;

import static io.distlock.lock.redis.RedisFixture.KEY;
import static io.distlock.lock.redis.RedisFixture.acquire;
import static io.distlock.lock.redis.RedisFixture.failureOf;
import static io.distlock.lock.redis.RedisFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisCluster;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisReplication;
import io.distlock.devservers.RedisSentinels;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.spi.AcquireResult;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The default replica policy on Sentinel and in a cluster. */
class ConnectedReplicaTopologiesIT {

    private static final RedisLockStoreOptions DEFAULTS =
            RedisLockStoreOptions.defaults().withCommandTimeout(TestTimeout.LIMIT);
    private static final LockRequest WAITING = LockRequest.of(KEY).withWaitTime(TestTimeout.LIMIT);
    private static final LockRequest ONCE = WAITING.withWaitTime(Duration.ZERO);

    @RegisterExtension
    final RedisFixture fixture = new RedisFixture();

    @Test
    void grantOnSentinelWaitsUntilTheReplicaIsPromoted() {
        try (RedisSentinels redis = RedisSentinels.start(1)) {
            RedisNode master = redis.keepMasterWritable();
            RedisNode replica = redis.dataNodes().get(1);
            RedisReplication.awaitAcknowledgement(master);
            String uri = "redis-sentinel://" + redis.addresses() + "/?sentinelMasterId=" + RedisSentinels.MASTER_NAME;
            try (LockEngine engine = LockEngine.start(fixture.open(uri, DEFAULTS))) {
                assertRefusedWhilePaused(engine, replica);

                master.kill();
                redis.sentinels()
                        .get(0)
                        .command("SENTINEL", "SET", RedisSentinels.MASTER_NAME, "down-after-milliseconds", "600");
                redis.awaitFailoverFrom(master);

                assertThat(engine.tryAcquire(LockRequest.of("other").withWaitTime(TestTimeout.LIMIT)))
                        .isPresent();
                assertThat(replica.command("INFO", "commandstats")).doesNotContain("cmdstat_wait");
            }
        }
    }

    @Test
    void grantInAClusterWaitsForTheReplicaOfItsOwnMaster() {
        try (RedisCluster cluster = RedisCluster.start(RedisOptions.defaults().with("cluster-node-timeout 60000"));
                RedisClusterClient client =
                        RedisClusterClient.create(cluster.nodes().get(0).uri())) {
            int slot = cluster.slotOf("distlock:{" + KEY + "}");
            RedisNode alone = cluster.ownerOf(slot);
            RedisNode master = cluster.nodes().stream()
                    .filter(node -> !node.equals(alone))
                    .findFirst()
                    .orElseThrow();
            RedisNode replica = cluster.addReplicaOf(master);
            RedisReplication.awaitAcknowledgement(master);
            client.setOptions(LockClients.clusterOptions());
            try (RedisLockStore store = RedisLockStore.create(client, DEFAULTS);
                    LockEngine engine = LockEngine.start(store)) {
                engine.acquire(WAITING).release();
                assertThat(alone.command("INFO", "commandstats")).doesNotContain("cmdstat_wait");

                cluster.moveSlot(slot, master);

                assertRefusedWhilePaused(engine, replica);
                assertThat(engine.tryAcquire(WAITING)).isPresent();
            }
        }
    }

    /** With its own defaults, the client sends the {@code WAIT} again on the next connection. */
    @Test
    void waitOnALaterConnectionConfirmsNothing() {
        try (RedisCluster cluster =
                        RedisCluster.start(1, RedisOptions.defaults().with("cluster-node-timeout 60000"));
                RedisClusterClient client =
                        RedisClusterClient.create(cluster.nodes().get(0).uri());
                RedisLockStore store = RedisLockStore.create(
                        client, DEFAULTS.withReplicaPolicy(ReplicaPolicy.connected(TestTimeout.NEVER)))) {
            RedisNode master = cluster.nodes().get(0);
            RedisNode replica = cluster.addReplicaOf(master);
            RedisReplication.awaitAcknowledgement(master);
            assertThat(store.ping()).succeedsWithin(TestTimeout.LIMIT);
            replica.pause();
            CompletionStage<AcquireResult> grant = acquire(store, owner("p1"));
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> master.command("INFO", "clients").contains("blocked_clients:1"));

            master.command("CLIENT", "KILL", "TYPE", "normal");
            replica.resume();

            assertThat(failureOf(grant)).hasMessageContaining("lost before a grant was replicated");
        }
    }

    private static void assertRefusedWhilePaused(LockEngine engine, RedisNode replica) {
        replica.pause();
        assertThatThrownBy(() -> engine.tryAcquire(ONCE))
                .isInstanceOf(LockStoreException.class)
                .hasMessageContaining(replica.address());
        replica.resume();
    }
}
