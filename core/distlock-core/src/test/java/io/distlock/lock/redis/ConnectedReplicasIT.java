package io.distlock.lock.redis;

import static io.distlock.lock.redis.RedisFixture.KEY;
import static io.distlock.lock.redis.RedisFixture.LEASE;
import static io.distlock.lock.redis.RedisFixture.acquire;
import static io.distlock.lock.redis.RedisFixture.answer;
import static io.distlock.lock.redis.RedisFixture.failureOf;
import static io.distlock.lock.redis.RedisFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisReplication;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.VersionMark;
import io.distlock.lock.VersionOptions;
import io.distlock.lock.VersionedResource;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.engine.LockEngineOptions;
import io.distlock.lock.engine.StoreRetry;
import io.distlock.lock.engine.VersionEngine;
import io.distlock.lock.leader.LeaderElector;
import io.distlock.lock.semaphore.DistributedSemaphore;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Busy;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.MarkResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.lock.spi.UnconfirmedGrantException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The default replica policy, with a master whose link to its replica can stall. */
class ConnectedReplicasIT {

    private static final RedisLockStoreOptions DEFAULTS =
            RedisLockStoreOptions.defaults().withCommandTimeout(TestTimeout.LIMIT);
    private static final RedisLockStoreOptions BRIEF =
            DEFAULTS.withReplicaPolicy(ReplicaPolicy.connected(Duration.ofMillis(50)));
    private static final RedisLockStoreOptions PATIENT =
            DEFAULTS.withReplicaPolicy(ReplicaPolicy.connected(TestTimeout.NEVER));
    private static final LockRequest WAITING = LockRequest.of(KEY).withWaitTime(TestTimeout.LIMIT);
    private static final LockRequest ONCE = WAITING.withWaitTime(Duration.ZERO);

    @RegisterExtension
    final RedisFixture fixture = new RedisFixture();

    private final RedisNode master = RedisNode.start();
    private final RedisNode replica = RedisNode.start();
    private final TcpProxy link = TcpProxy.start(master.host(), master.port());
    private final AtomicLong clock = new AtomicLong();

    @AfterEach
    void stop() {
        link.close();
        replica.close();
        master.close();
    }

    @Test
    void promotionAfterAStalledLinkLeavesOneHolder() {
        replicate();
        try (LockEngine first = LockEngine.start(fixture.open("redis://localhost:" + master.port(), DEFAULTS));
                LockEngine second = LockEngine.start(fixture.open(replica.uri(), DEFAULTS))) {
            LockRequest earlier = LockRequest.of("earlier").withWaitTime(TestTimeout.LIMIT);
            assertThat(first.acquire(earlier).isValid()).isTrue();
            link.pause();

            assertThatThrownBy(() -> first.tryAcquire(ONCE))
                    .isInstanceOf(LockStoreException.class)
                    .hasMessageContainingAll(replica.address(), "stock:sku-1");
            replica.command("REPLICAOF", "NO", "ONE");

            assertThat(second.tryAcquire(ONCE)).isPresent();
            assertThat(second.tryAcquire(earlier.withWaitTime(Duration.ZERO))).isEmpty();
            assertThat(calls(replica, "wait")).isZero();
        }
    }

    @Test
    void masterWithoutReplicasIsAskedOnceASecond() throws Exception {
        RedisLockStore store = open(PATIENT);

        for (int i = 0; i < 10; i++) {
            assertThat(answer(take(store, i))).isInstanceOf(Granted.class);
        }

        assertThat(calls(master, "wait")).isZero();
        master.command("CONFIG", "RESETSTAT");
        answer(take(store, 10));
        pass(Duration.ofSeconds(1));
        answer(take(store, 11));
        answer(take(store, 12));
        assertThat(calls(master, "info")).isOne();
    }

    @Test
    void newReplicaIsWaitedFor() throws Exception {
        RedisLockStore store = open(BRIEF);
        answer(take(store, 0));
        replicate();
        link.pause();

        pass(Duration.ofSeconds(1));
        assertThat(answer(take(store, 1))).as("may still be synchronizing").isInstanceOf(Granted.class);
        assertThat(calls(master, "wait")).isOne();
        pass(Duration.ofSeconds(2));
        assertThat(failureOf(take(store, 2))).isInstanceOf(UnconfirmedGrantException.class);
    }

    @Test
    void concurrentGrantsShareOneWait() throws Exception {
        replicate();
        try (TcpProxy client = TcpProxy.start(master.host(), master.port())) {
            RedisLockStore store = fixture.open("redis://127.0.0.1:" + client.port(), PATIENT.withBatching(false));
            answer(take(store, 0));
            master.command("CONFIG", "RESETSTAT");
            client.pause(TcpProxy.Direction.TO_CLIENT);
            List<CompletionStage<AcquireResult>> grants =
                    IntStream.rangeClosed(1, 20).mapToObj(i -> take(store, i)).toList();
            await().atMost(TestTimeout.LIMIT).until(() -> calls(master, "evalsha") == 20);

            client.resume();

            for (CompletionStage<AcquireResult> grant : grants) {
                assertThat(answer(grant)).isInstanceOf(Granted.class);
            }
            assertThat(calls(master, "wait")).isOne();
            assertThat(replica.command("EXISTS", "distlock:{stock:20}")).isEqualTo("1");
        }
    }

    @Test
    void grantBehindAWaitNeedsItsOwn() throws Exception {
        replicate();
        RedisLockStore store = open(PATIENT);
        link.pause();
        CompletionStage<AcquireResult> first = take(store, 0);
        awaitBlockedWait();

        CompletionStage<AcquireResult> second = take(store, 1);
        link.resume();

        assertThat(List.of(answer(first), answer(second))).hasOnlyElementsOfType(Granted.class);
        assertThat(calls(master, "wait")).isEqualTo(2);
    }

    @Test
    void onlyGrantsWait() throws Exception {
        replicate();
        RedisLockStore store = open(PATIENT);
        Owner owner = owner("p1");
        answer(acquire(store, owner));
        link.pause();

        assertThat(answer(acquire(store, owner("p2")))).isInstanceOf(Busy.class);
        assertThat(answer(store.versions().orElseThrow().mark(KEY, 2, owner, LEASE)))
                .isInstanceOf(MarkResult.Conflict.class);
        assertThat(answer(store.renew(List.of(new Renewal(KEY, owner, LEASE))))).noneMatch(RenewalResult::isLost);
        assertThat(answer(store.release(KEY, owner, Duration.ZERO))).isEqualTo(ReleaseOutcome.RELEASED);

        assertThat(calls(master, "wait")).isOne();
    }

    @Test
    void unconfirmedGrantIsRetriedWhateverTheRetryPolicy() throws Exception {
        replicate();
        try (LockEngine engine =
                LockEngine.start(open(BRIEF), LockEngineOptions.defaults().withRetry(StoreRetry.never()))) {
            link.pause();
            CompletionStage<LockHandle> lock = engine.acquireAsync(WAITING);
            awaitWaits(3);

            link.resume();

            assertThat(answer(lock).isValid()).isTrue();
            assertThat(replica.command("EXISTS", "distlock:{" + KEY + "}")).isEqualTo("1");
        }
    }

    @Test
    void replicaThatLagsBeyondTheTimeoutConfirmsGrantsAndMarks() {
        replicate();
        RedisLockStore store = open(BRIEF);
        Duration waitTime = Duration.ofSeconds(20);
        VersionedResource resource = VersionEngine.create(store.versions().orElseThrow())
                .resource(KEY, VersionOptions.defaults().withWaitTime(waitTime).withLeaseTime(TestTimeout.LIMIT));
        try (LockEngine engine = LockEngine.start(store)) {
            link.delay(Duration.ofMillis(150));

            LockHandle lock = engine.acquire(WAITING.withWaitTime(waitTime));

            assertThat(replica.command("GET", "distlock:{" + KEY + "}")).contains("|" + lock.fencingToken() + "|");
            assertThat(engine.tryAcquire(
                            LockRequest.of("price").withMode(LockMode.READ).withWaitTime(waitTime)))
                    .isPresent();
            assertThat(engine.tryAcquire(
                            LockRequest.keys("stock", List.of(1, 2)).withWaitTime(waitTime)))
                    .isPresent();
            assertThat(resource.mark(resource.read()).isValid()).isTrue();
        }
    }

    @Test
    void retryKeepsTheTokenAndRenewsTheLease() throws Exception {
        replicate();
        RedisLockStore store = open(BRIEF);
        Owner owner = owner("p1");
        String record = "distlock:{" + KEY + "}";
        link.pause();
        assertThat(failureOf(acquire(store, owner))).isInstanceOf(UnconfirmedGrantException.class);
        String written = master.command("GET", record);
        master.command("PEXPIRE", record, Long.toString(LEASE.toMillis() / 2));
        long shortened = Long.parseLong(master.command("PEXPIRETIME", record));

        assertThat(failureOf(acquire(store, owner))).isInstanceOf(UnconfirmedGrantException.class);

        assertThat(master.command("GET", record)).isEqualTo(written);
        assertThat(Long.parseLong(master.command("PEXPIRETIME", record))).isGreaterThan(shortened);
    }

    @Test
    void retryOfAGrantThatWasLostAcquiresAgain() throws Exception {
        replicate();
        RedisLockStore store = open(BRIEF);
        Owner owner = owner("p1");
        link.pause();
        assertThat(failureOf(acquire(store, owner))).isInstanceOf(UnconfirmedGrantException.class);
        master.command("DEL", "distlock:{" + KEY + "}");
        assertThat(failureOf(acquire(store, owner("p2")))).isInstanceOf(UnconfirmedGrantException.class);
        link.resume();

        assertThat(answer(acquire(store, owner))).isInstanceOf(Busy.class);
    }

    @Test
    void renewalPassesAGrantThatWaits() throws Exception {
        replicate();
        RedisLockStore store = open(DEFAULTS.withReplicaPolicy(ReplicaPolicy.connected(Duration.ofSeconds(10))));
        Owner owner = owner("p1");
        answer(acquire(store, owner));
        link.pause();
        CompletionStage<AcquireResult> grant = take(store, 0);
        awaitBlockedWait();

        assertThat(answer(store.renew(List.of(new Renewal(KEY, owner, LEASE))))).noneMatch(RenewalResult::isLost);

        await().atMost(TestTimeout.LIMIT)
                .until(() -> calls(master, "wait") >= 3
                        || grant.toCompletableFuture().isDone());
        assertThat(grant).isNotDone();
        link.resume();
        assertThat(answer(grant)).isInstanceOf(Granted.class);
    }

    @Test
    void everyKindOfGrantIsRefusedAndReleased() {
        replicate();
        RedisLockStore store = open(BRIEF);
        try (LockEngine engine = LockEngine.start(store)) {
            link.pause();
            LockRequest briefly = LockRequest.of("permits").withWaitTime(Duration.ofMillis(200));
            List<Runnable> calls = List.of(
                    () -> engine.tryAcquire(WAITING.withWaitTime(Duration.ofMillis(200))),
                    () -> engine.tryAcquire(
                            LockRequest.of("price").withMode(LockMode.READ).withWaitTime(Duration.ZERO)),
                    () -> engine.tryAcquire(
                            LockRequest.keys("stock", List.of(1, 2)).withWaitTime(Duration.ZERO)),
                    () -> DistributedSemaphore.create(engine, briefly, 2).tryAcquire());

            assertThat(calls).allSatisfy(call -> assertThatThrownBy(call::run)
                    .isInstanceOf(LockStoreException.class)
                    .hasMessageContaining(replica.address()));

            await().atMost(TestTimeout.LIMIT)
                    .until(() -> master.command("KEYS", "distlock:{*}").isEmpty());
        }
    }

    @Test
    void leaderIsElectedOnceTheReplicaConfirms() {
        replicate();
        try (LockEngine engine = LockEngine.start(open(BRIEF));
                LeaderElector elector = LeaderElector.create(engine, LockRequest.of("leader"))) {
            link.pause();
            elector.start();
            awaitWaits(3);
            assertThat(elector.isLeader()).isFalse();

            link.resume();

            await().atMost(TestTimeout.LIMIT).until(elector::isLeader);
        }
    }

    @Test
    void unconfirmedMarkIsRetriedWithinTheWaitTime() throws Exception {
        replicate();
        VersionEngine versions = VersionEngine.create(open(BRIEF).versions().orElseThrow());
        VersionedResource once =
                versions.resource(KEY, VersionOptions.defaults().withWaitTime(Duration.ZERO));
        VersionedResource waiting =
                versions.resource(KEY, VersionOptions.defaults().withWaitTime(TestTimeout.LIMIT));
        link.pause();
        assertThatThrownBy(() -> once.mark(once.read())).hasMessageContaining(replica.address());
        assertThat(calls(master, "wait")).isOne();

        CompletableFuture<VersionMark> mark = CompletableFuture.supplyAsync(() -> waiting.mark(waiting.read()));
        awaitWaits(3);
        link.resume();

        assertThat(answer(mark).isValid()).isTrue();
    }

    @Test
    void stallOfTenSecondsRefusesGrantsAndKeepsHeldLocks() {
        replicate();
        try (LockEngine engine = LockEngine.start(fixture.open(master.uri(), DEFAULTS))) {
            LockHandle held = engine.acquire(
                    LockRequest.of("held").withWaitTime(TestTimeout.LIMIT).withLeaseTime(Duration.ofSeconds(10)));
            link.pause();

            assertThatThrownBy(() -> engine.tryAcquire(WAITING.withWaitTime(Duration.ofSeconds(10))))
                    .isInstanceOf(LockStoreException.class)
                    .hasMessageContaining(replica.address());

            assertThat(held.release()).isEqualTo(ReleaseOutcome.RELEASED);
            link.resume();
            assertThat(engine.tryAcquire(WAITING)).isPresent();
        }
    }

    @Test
    void replicaThatRestartsAndSynchronizesFailsNoGrant() throws Exception {
        replicate();
        RedisLockStore store = open(BRIEF);
        Owner owner = owner("p1");
        await().atMost(TestTimeout.LIMIT).until(() -> RedisFixture.isGranted(store, owner));
        master.command("CONFIG", "SET", "repl-diskless-sync-delay", "600");
        replica.kill();
        awaitListing("connected_slaves:0");
        assertThat(answer(take(store, 0))).isInstanceOf(Granted.class);

        replica.restart();
        follow();
        awaitListing("state=wait_bgsave");
        master.command("CONFIG", "RESETSTAT");
        pass(Duration.ofMinutes(1));

        assertThat(answer(take(store, 1))).isInstanceOf(Granted.class);
        assertThat(calls(master, "wait")).isZero();
    }

    @Test
    void replicaThatLoadsItsSnapshotFailsNoGrant() throws Exception {
        master.command("EVAL", "for i = 1, 600 do redis.call('SET', i, i) end", "0");
        replica.command("CONFIG", "SET", "key-load-delay", "1000000");
        follow();
        awaitListing("state=online");
        RedisLockStore store = open(BRIEF);

        assertThat(answer(take(store, 0))).isInstanceOf(Granted.class);
        pass(Duration.ofMinutes(1));
        assertThat(answer(take(store, 1))).isInstanceOf(Granted.class);

        assertThat(calls(master, "wait")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait", "info"})
    void forbiddenCommandWarnsAndIsTriedAgainAfterAMinute(String command) throws Exception {
        replicate();
        link.pause();
        master.command("ACL", "SETUSER", "default", "-" + command);
        RedisLockStore store = open(BRIEF);
        Problems problems = Problems.withDefaults();
        List<Problem> reported = new CopyOnWriteArrayList<>();
        problems.counts().observe((key, count) -> reported.add(key.problem()));
        store.reportTo(problems);

        assertThat(answer(take(store, 0))).isInstanceOf(Granted.class);
        assertThat(reported).containsExactly(LockProblem.NO_REPLICA_WAIT);
        master.command("ACL", "SETUSER", "default", "+" + command);
        pass(Duration.ofSeconds(59));
        assertThat(answer(take(store, 1))).isInstanceOf(Granted.class);
        pass(Duration.ofSeconds(1));
        assertThat(failureOf(take(store, 2))).isInstanceOf(UnconfirmedGrantException.class);
    }

    @Test
    void otherErrorOfWaitFailsTheGrantAndTurnsNothingOff() throws Exception {
        replicate();
        RedisLockStore store = open(PATIENT);
        link.pause();
        CompletionStage<AcquireResult> grant = take(store, 0);
        awaitBlockedWait();

        Matcher client =
                Pattern.compile("^id=(\\d+) .* cmd=wait ", Pattern.MULTILINE).matcher(master.command("CLIENT", "LIST"));
        assertThat(client.find()).isTrue();
        master.command("CLIENT", "UNBLOCK", client.group(1), "ERROR");

        assertThat(failureOf(grant)).hasMessageContaining("UNBLOCKED");
        CompletionStage<AcquireResult> next = take(store, 1);
        awaitBlockedWait();
        link.resume();
        assertThat(answer(next)).isInstanceOf(Granted.class);
    }

    private RedisLockStore open(RedisLockStoreOptions options) {
        return fixture.open(master.uri(), options, clock::get);
    }

    private void pass(Duration time) {
        clock.addAndGet(time.toNanos());
    }

    private void follow() {
        replica.command("REPLICAOF", link.host(), Integer.toString(link.port()));
    }

    private void replicate() {
        follow();
        RedisReplication.awaitAcknowledgement(master);
    }

    private void awaitListing(String text) {
        await().atMost(TestTimeout.LIMIT)
                .until(() -> master.command("INFO", "replication").contains(text));
    }

    private void awaitBlockedWait() {
        await().atMost(TestTimeout.LIMIT)
                .until(() -> master.command("INFO", "clients").contains("blocked_clients:1"));
    }

    private void awaitWaits(int count) {
        await().atMost(TestTimeout.LIMIT).until(() -> calls(master, "wait") >= count);
    }

    private static CompletionStage<AcquireResult> take(RedisLockStore store, int key) {
        return store.acquire(new AcquireCommand(LockKey.of("stock", key), owner("p1"), LEASE, 1, false, "test"));
    }

    private static long calls(RedisNode server, String command) {
        Matcher line =
                Pattern.compile("cmdstat_" + command + ":calls=(\\d+)").matcher(server.command("INFO", "commandstats"));
        return line.find() ? Long.parseLong(line.group(1)) : 0;
    }
}
