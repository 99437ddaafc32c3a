package io.distlock.lock.redis;

import static io.distlock.lock.redis.RedisFixture.KEY;
import static io.distlock.lock.redis.RedisFixture.answer;
import static io.distlock.lock.redis.RedisFixture.isGranted;
import static io.distlock.lock.redis.RedisFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisCluster;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.event.Event;
import io.lettuce.core.event.cluster.AdaptiveRefreshTriggeredEvent;
import io.lettuce.core.event.connection.ReconnectFailedEvent;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** The shared client never refreshes the topology by itself, and no timeout ends a refresh that waits for a hung node. */
class ClusterFailoverIT {

    private final Owner holder = owner("p1");
    private RedisCluster cluster;
    private int slot;
    private RedisNode master;
    private RedisNode replica;
    private RedisClusterClient client;
    private RedisLockStore store;

    @BeforeEach
    void holdAReplicatedLock() {
        cluster = RedisCluster.start();
        slot = cluster.slotOf("distlock:{" + KEY + "}");
        master = cluster.ownerOf(slot);
        replica = cluster.addReplicaOf(master);
        RedisURI uri = RedisURI.create(master.uri());
        uri.setTimeout(TestTimeout.NEVER);
        client = RedisClusterClient.create(uri);
        client.setOptions(LockClients.clusterOptions()
                .mutate()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .refreshTriggersReconnectAttempts(Integer.MAX_VALUE)
                        .adaptiveRefreshTriggersTimeout(Duration.ofSeconds(1))
                        .build())
                .build());
        store = RedisLockStore.create(client, RedisLockStoreOptions.defaults());
        AcquireCommand command = new AcquireCommand(KEY, holder, TestTimeout.NEVER, 1, false, "test");
        await().atMost(TestTimeout.LIMIT)
                .ignoreExceptions()
                .until(() -> answer(store.acquire(command)) instanceof AcquireResult.Granted);
        await().atMost(TestTimeout.LIMIT).until(() -> !replica.command("DBSIZE").equals("0"));
    }

    @AfterEach
    void stop() {
        store.close();
        cluster.close();
        client.shutdown();
    }

    @Test
    void lockIsRenewedOnThePromotedReplicaWhileItsMasterHangs() throws Exception {
        master.pause();

        awaitRenewal();

        assertThat(isGranted(store, owner("p2"))).isFalse();
        assertThat(answer(store.inspect(KEY))).isPresent();
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().until(() -> answer(store.ping()) == null);
    }

    @Test
    void unreachableMasterCausesARefreshOfTheTopology() {
        master.kill();

        await().atMost(TestTimeout.LIMIT).ignoreExceptions().until(() -> {
            answer(store.inspect(KEY));
            return client.getPartitions().getMasterBySlot(slot).getUri().getPort() == replica.port();
        });
    }

    @Test
    @SuppressWarnings("deprecation") // Lettuce 6 has no other way to receive events
    void idleClientFollowsAFailoverAndThenStopsRefreshingForTheDeadMaster() throws Exception {
        ClientResources resources = LockClients.resources();
        List<Event> events = new CopyOnWriteArrayList<>();
        Disposable subscription = resources.eventBus().get().subscribe(events::add);
        try (RedisClusterClient idle = RedisClusterClient.create(resources, master.uri())) {
            connectWithoutPeriodicRefresh(idle);

            master.kill();
            awaitMaster(idle, replica);
            awaitFailedReconnections(events, 1); // events arrive asynchronously
            awaitFailedReconnections(events, 3);

            assertThat(events).noneMatch(AdaptiveRefreshTriggeredEvent.class::isInstance);
        } finally {
            subscription.dispose();
            resources.shutdown(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void idleClientFollowsTwoFailovers() throws Exception {
        ClientResources resources = LockClients.resources();
        try (RedisClusterClient idle = RedisClusterClient.create(resources, master.uri())) {
            connectWithoutPeriodicRefresh(idle);
            // The first call can connect to the replicas that exist by then.
            RedisNode unconnected = cluster.addReplicaOf(master);
            replica.command("CONFIG", "SET", "cluster-replica-no-failover", "yes");
            master.kill();
            awaitMaster(idle, unconnected);
            await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(replica.command("INFO", "replication"))
                    .contains("master_port:" + unconnected.port(), "master_link_status:up"));
            replica.command("CONFIG", "SET", "cluster-replica-no-failover", "no");

            unconnected.kill();

            awaitMaster(idle, replica);
        } finally {
            resources.shutdown(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    @SuppressWarnings("deprecation") // Lettuce 6 has no other way to receive events
    void idleClientKeepsRefreshingWhileSlotsHaveNoMaster() throws Exception {
        ClientResources resources = LockClients.resources();
        List<Event> events = new CopyOnWriteArrayList<>();
        Disposable subscription = resources.eventBus().get().subscribe(events::add);
        try (RedisClusterClient idle = RedisClusterClient.create(resources, master.uri())) {
            connectWithoutPeriodicRefresh(idle);
            List<Integer> slots = idle.getPartitions().getMasterBySlot(slot).getSlots();
            String first = Collections.min(slots).toString();
            String last = Collections.max(slots).toString();
            replica.kill();
            master.kill();
            List<RedisNode> survivors =
                    cluster.nodes().stream().filter(RedisNode::isRunning).toList();
            survivors.forEach(node -> node.command("CLUSTER", "DELSLOTSRANGE", first, last));
            await().atMost(TestTimeout.LIMIT).until(() -> idle.getPartitions().getMasterBySlot(slot) == null);
            awaitFailedReconnections(events, 3); // lets a running refresh end

            survivors.get(0).command("CLUSTER", "ADDSLOTSRANGE", first, last);

            awaitMaster(idle, survivors.get(0));
        } finally {
            subscription.dispose();
            resources.shutdown(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void closingFailsTheCallsThatWaitForANode() throws Exception {
        ClusterConnections connections = new ClusterConnections(client);
        String id = replica.command("CLUSTER", "MYID");
        answer(connections.masters());
        replica.pause();
        var waiting = connections.master(id);

        answer(connections.close());

        assertThat(RedisFixture.failureOf(waiting)).hasMessage("The store is closed");
    }

    private static void connectWithoutPeriodicRefresh(RedisClusterClient idle) throws Exception {
        idle.setOptions(LockClients.clusterOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(TestTimeout.NEVER)
                        .build())
                .build()));
        answer(new ClusterConnections(idle).commands("distlock:{" + KEY + "}"));
    }

    private void awaitMaster(RedisClusterClient idle, RedisNode expected) {
        await().atMost(TestTimeout.LIMIT)
                .ignoreExceptions()
                .until(() -> idle.getPartitions().getMasterBySlot(slot).getUri().getPort() == expected.port());
    }

    private static void awaitFailedReconnections(List<Event> events, int count) {
        events.clear();
        await().atMost(TestTimeout.LIMIT)
                .until(() -> events.stream()
                                .filter(ReconnectFailedEvent.class::isInstance)
                                .count()
                        >= count);
    }

    private void awaitRenewal() {
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().until(() -> answer(
                        store.renew(List.of(new Renewal(KEY, holder, TestTimeout.NEVER))))
                .equals(List.of(RenewalResult.RENEWED)));
    }
}
