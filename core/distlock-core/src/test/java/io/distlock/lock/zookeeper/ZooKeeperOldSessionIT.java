package io.distlock.lock.zookeeper;

import static io.distlock.lock.zookeeper.StoreCalls.KEY;
import static io.distlock.lock.zookeeper.StoreCalls.acquire;
import static io.distlock.lock.zookeeper.StoreCalls.answer;
import static io.distlock.lock.zookeeper.StoreCalls.failureOf;
import static io.distlock.lock.zookeeper.StoreCalls.isBusy;
import static io.distlock.lock.zookeeper.StoreCalls.isGranted;
import static io.distlock.lock.zookeeper.StoreCalls.owner;
import static io.distlock.lock.zookeeper.StoreCalls.release;
import static io.distlock.lock.zookeeper.StoreCalls.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperNode;
import io.distlock.devservers.ZooKeeperServer;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Busy;
import io.distlock.lock.spi.Owner;
import io.distlock.tck.lock.RecordedHints;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.data.Stat;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A process that has a new session already, while the server still keeps the nodes of its old one. */
class ZooKeeperOldSessionIT {

    private static ZooKeeperServer zooKeeper;

    @RegisterExtension
    final Clients clients = new Clients();

    private final Owner holder = owner("p1");
    private final Owner cutOff = owner("p2");
    private final Owner waiter = owner("p3");

    private TcpProxy proxy;
    private CuratorFramework client;
    private CuratorFramework observer;
    private ZooKeeperLockStore store;
    private ZooKeeperLockStore others;

    @BeforeAll
    static void startServer() {
        zooKeeper = ZooKeeperServer.start();
    }

    @AfterAll
    static void stopServer() {
        zooKeeper.close();
    }

    @BeforeEach
    void start() throws Exception {
        observer = clients.client(zooKeeper.connectString(), Clients.SESSION);
        Clients.empty(observer);
        proxy = TcpProxy.start(zooKeeper.host(), zooKeeper.port());
        client = clients.client("127.0.0.1:" + proxy.port(), Clients.SESSION);
        store = clients.store(client, Clients.PATIENT);
        others = clients.store(observer, Clients.PATIENT);
        answer(store.ping());
        answer(others.ping());
    }

    @AfterEach
    void stop() {
        proxy.close();
    }

    @Test
    void oldPlaceInTheQueueIsNotTakenForTheNewOne() throws Exception {
        take(others, holder);
        assertThat(isBusy(store, cutOff)).isTrue();
        assertThat(isBusy(others, waiter)).isTrue();

        Clients.endSessionForClientAlone(client, proxy);
        assertThat(isBusy(store, cutOff)).isTrue();
        answer(release(others, holder));

        assertThat(isBusy(store, cutOff)).isTrue();
        assertThat(isGranted(others, waiter)).isTrue();
        answer(release(others, waiter));
        eventually().until(() -> isGranted(store, cutOff));
        awaitEndOfOldNode();
    }

    @Test
    void oldGrantIsNotTakenForANewOne() throws Exception {
        take(store, cutOff);
        assertThat(isBusy(others, waiter)).isTrue();

        Clients.endSessionForClientAlone(client, proxy);

        assertThat(isBusy(store, cutOff)).isTrue();
        eventually().until(() -> isGranted(others, waiter));
        assertThat(isBusy(store, cutOff)).isTrue();
    }

    @Test
    void oldNodeDoesNotBlockItsOwner() throws Exception {
        long token = take(store, cutOff).lastToken();

        Clients.endSessionForClientAlone(client, proxy);

        assertThat(take(store, cutOff).firstToken()).isGreaterThan(token);
        awaitEndOfOldNode();
    }

    @Test
    void oldNodeIsNotTakenForOneWhoseCreationWasNotAnswered() throws Exception {
        take(others, holder);
        assertThat(isBusy(store, cutOff)).isTrue();

        // The attempt waits for the new session, so it precedes the deletion of the old node.
        AtomicReference<CompletionStage<AcquireResult>> attempt = new AtomicReference<>();
        Clients.endSessionForClientAlone(client, proxy, () -> {
            proxy.swallowNextReplyTo("anyone"); // only a creation has an access list
            attempt.set(acquire(store, cutOff));
        });
        failureOf(attempt.get());
        eventually().until(() -> isBusy(store, cutOff));
        answer(release(others, holder));

        eventually().until(() -> isGranted(store, cutOff));
        awaitEndOfOldNode();
    }

    @Test
    void evictionIsNoticedWhereAnOldNodeIsLeft() throws Exception {
        RecordedHints hints = new RecordedHints();
        store.listen(cutOff.process(), hints);
        take(others, holder);
        assertThat(isBusy(store, cutOff)).isTrue();
        Clients.endSessionForClientAlone(client, proxy);
        answer(release(others, holder));
        take(store, cutOff);
        awaitEndOfOldNode();

        answer(others.forceRelease(
                KEY, answer(others.inspect(KEY)).orElseThrow().firstToken()));

        eventually().until(() -> hints.has("revoked", KEY, cutOff));
        assertThat(answer(acquire(others, waiter))).isNotInstanceOf(Busy.class);
    }

    /** The former session outlasts the test on the server, as it does for a whole timeout after the ensemble has restarted. */
    @Test
    void nodesWithoutTheLockDoNotOutliveTheSessionOfTheirClient() throws Exception {
        try (ZooKeeperNode lasting = ZooKeeperNode.start(Map.of("maxSessionTimeout", "3600000"));
                TcpProxy way = TcpProxy.start(lasting.host(), lasting.port())) {
            CuratorFramework former = clients.client("127.0.0.1:" + way.port(), TestTimeout.NEVER);
            ZooKeeperLockStore first = clients.store(former, ZooKeeperLockStoreOptions.defaults());
            ZooKeeperLockStore second =
                    clients.store(clients.client(lasting.connectString(), Clients.SESSION), Clients.PATIENT);
            eventually().ignoreExceptions().until(() -> isGranted(first, holder));
            eventually().ignoreExceptions().until(() -> isBusy(first, cutOff));
            way.partition();
            eventually().until(() -> !former.getZookeeperClient().isConnected());
            failureOf(release(first, holder));
            failureOf(release(first, holder));

            Clients.endSessionForClientAlone(former, way);

            eventually().until(() -> isGranted(second, waiter));
        }
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
    }

    /** Its deletion was only sent when the new node got the lock. */
    private void awaitEndOfOldNode() {
        eventually().until(() -> sessionsOf(cutOff).equals(List.of(session())));
    }

    private long session() throws Exception {
        return client.getZookeeperClient().getZooKeeper().getSessionId();
    }

    /** The sessions that own the nodes of this owner. */
    private List<Long> sessionsOf(Owner owner) {
        return Clients.nodes(observer).stream()
                .filter(path -> path.contains(owner.value()))
                .flatMap(path -> Stream.ofNullable(stat(path)))
                .map(Stat::getEphemeralOwner)
                .toList();
    }

    private @Nullable Stat stat(String path) {
        try {
            return observer.checkExists().forPath(path);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
