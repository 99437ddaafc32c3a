package io.distlock.lock.redis;

import static io.distlock.lock.redis.RedisFixture.answer;
import static io.distlock.lock.redis.RedisFixture.failureOf;
import static io.distlock.lock.redis.RedisFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisCluster;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisReplication;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Busy;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Concurrent calls share commands, and still behave as separate calls. */
class RedisBatchingIT {

    private static final RedisLockStoreOptions PATIENT =
            RedisLockStoreOptions.defaults().withCommandTimeout(TestTimeout.LIMIT);

    private static final Duration LEASE = TestTimeout.NEVER;
    private static final Owner OWNER = owner("p1");

    private static RedisNode redis;

    @RegisterExtension
    final RedisFixture fixture = new RedisFixture();

    private final AtomicLong nanos = new AtomicLong();

    private RedisLockStore store;

    @BeforeAll
    static void startServer() {
        redis = RedisNode.start();
    }

    @AfterAll
    static void stopServer() {
        redis.close();
    }

    /** The store has only the published permissions. */
    @BeforeEach
    void open() {
        redis.command("CONFIG", "SET", "maxmemory", "0");
        redis.command("FLUSHALL");
        redis.command("SCRIPT", "FLUSH");
        redis.command(("ACL SETUSER locks reset on >secret ~distlock:* &distlock:hints:* " + RedisFailures.ACL_COMMANDS)
                .split(" ", -1));
        store = fixture.open("redis://locks:secret@" + redis.address(), PATIENT, nanos::get);
    }

    @Test
    void concurrentCallsShareCommandsOfLimitedSize() throws Exception {
        enableBatching();
        redis.command("CONFIG", "RESETSTAT");

        List<Object> grants = answers(inOneTurn(129, this::acquire));

        assertThat(grants).hasOnlyElementsOfType(Granted.class);
        assertThat(calls(redis, "evalsha")).isEqualTo(1 + 17); // the first is the inspection of inOneTurn
        assertThat(answers(inOneTurn(129, this::release))).containsOnly(ReleaseOutcome.RELEASED);
        assertThat(redis.command("KEYS", "*").lines()).allMatch(key -> key.endsWith(":token"));
    }

    @Test
    void eachCallReceivesItsOwnResultOrError() throws Exception {
        answer(acquire(0));
        answer(store.acquire(command(1, owner("p2"))));
        redis.command("LPUSH", record(2), "a job");
        redis.command("SET", record(3), "a cached page");

        List<CompletionStage<?>> calls = inOneTurn(6, i -> i == 0 || i == 4 ? release(i) : acquire(i));

        assertThat(answer(calls.get(0))).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(answer(calls.get(1))).isInstanceOf(Busy.class);
        assertThat(failureOf(calls.get(2))).hasMessageContainingAll("acquire of lock stock:2", "WRONGTYPE");
        assertThat(failureOf(calls.get(3))).hasMessageContainingAll("acquire of lock stock:3", "another program");
        assertThat(answer(calls.get(4))).isEqualTo(ReleaseOutcome.NOT_HELD);
        long token = answer(store.inspect(key(5))).orElseThrow().firstToken();
        assertThat(answer(calls.get(5))).isEqualTo(new Granted(token, token, false, LEASE));
    }

    /** The server knows the single scripts but not yet the batch, which it would therefore run last. */
    @Test
    void callsOnOneLockKeepTheirOrder() throws Exception {
        answer(acquire(0));
        answer(release(0));
        List<GiveUp> both = List.of(new GiveUp(key(0), OWNER, Duration.ZERO), new GiveUp(key(1), OWNER, Duration.ZERO));
        answer(store.releaseTogether(both));

        List<Object> results = answers(inOneTurn(7, i -> switch (i) {
            case 0, 2 -> acquire(0);
            case 1 -> release(0);
            case 3 -> acquire(1);
            case 4 -> store.releaseTogether(both);
            default -> release(i - 5);
        }));

        assertThat(results.get(1)).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(results.get(4)).isEqualTo(List.of(ReleaseOutcome.RELEASED, ReleaseOutcome.RELEASED));
        assertThat(results.subList(5, 7)).containsOnly(ReleaseOutcome.NOT_HELD);
    }

    @Test
    void batchThatTheServerForgotIsSentAgain() throws Exception {
        enableBatching();
        redis.command("SCRIPT", "FLUSH");

        assertThat(answers(inOneTurn(3, this::acquire))).hasOnlyElementsOfType(Granted.class);
    }

    /** The release waits in the queue, behind the first use of another script. */
    @Test
    void closingSendsTheQueuedCalls() throws Exception {
        answer(release(0));
        answer(acquire(0));
        redis.pause();
        try {
            store.inspect(key(0));
            release(0);
            store.close();
        } finally {
            redis.resume();
        }

        await().atMost(TestTimeout.LIMIT)
                .until(() -> redis.command("EXISTS", record(0)).equals("0"));
    }

    @Test
    void fullServerRejectsAcquiresAndAcceptsReleasesOfOneBatch() throws Exception {
        enableBatching();
        answer(acquire(0));
        redis.command("CONFIG", "SET", "maxmemory", "1");

        List<CompletionStage<?>> calls = inOneTurn(2, i -> i == 0 ? release(i) : acquire(i));

        assertThat(answer(calls.get(0))).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(failureOf(calls.get(1))).hasMessageContaining("maxmemory");
    }

    @Test
    void forbiddenKeyFailsOnlyItsOwnCall() throws Exception {
        enableBatching();
        redis.command("ACL", "SETUSER", "locks", "resetkeys", "~distlock:{stock:0}*");

        List<CompletionStage<?>> calls = inOneTurn(2, this::acquire);

        assertThat(answer(calls.get(0))).isInstanceOf(Granted.class);
        assertThat(failureOf(calls.get(1))).hasMessageContaining("NOPERM");
    }

    @Test
    void unansweredBatchIsUnknownForEachCallAndNotRepeated() throws Exception {
        store = fixture.open(redis.uri(), PATIENT.withCommandTimeout(Duration.ofSeconds(1)));
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().untilAsserted(this::enableBatching);
        try {
            List<CompletionStage<?>> calls = await().atMost(TestTimeout.LIMIT)
                    .ignoreExceptions()
                    .until(
                            () -> inOneTurn(3, i -> {
                                redis.command("CLIENT", "PAUSE", "600000", "WRITE");
                                return acquire(i);
                            }),
                            sent -> true);

            assertThat(calls).allSatisfy(call -> assertThat(failureOf(call))
                    .hasMessageContainingAll("did not respond to acquire of lock stock:", "unknown"));
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> redis.command("INFO", "clients").contains("blocked_clients:0"));
        } finally {
            redis.command("CLIENT", "UNPAUSE");
        }

        await().atMost(TestTimeout.LIMIT).ignoreExceptions().until(() -> answer(store.inspect(key(0)))
                .isEmpty());
    }

    @Test
    void batchedGrantsWaitForReplicas() throws Exception {
        try (RedisReplication servers = RedisReplication.start(1)) {
            RedisNode master = servers.master();
            store = fixture.open(master.uri(), PATIENT.withReplicaPolicy(ReplicaPolicy.atLeast(1, TestTimeout.LIMIT)));
            assertThat(answers(inOneTurn(master, 3, this::acquire))).hasOnlyElementsOfType(Granted.class);
            assertThat(servers.replicas().get(0).command("EXISTS", record(0), record(1), record(2)))
                    .isEqualTo("3");
            store = fixture.open(
                    master.uri(), PATIENT.withReplicaPolicy(ReplicaPolicy.atLeast(1, Duration.ofMillis(50))));
            master.command("SCRIPT", "FLUSH");
            servers.replicas().get(0).pause();

            List<CompletionStage<?>> calls = inOneTurn(master, 3, i -> acquire(3 + i));

            assertThat(calls).allSatisfy(call -> assertThat(failureOf(call)).hasMessageContaining("Only 0 of 1"));
            await().atMost(TestTimeout.LIMIT).until(() -> master.command("EXISTS", record(3), record(4), record(5))
                    .equals("0"));
        }
    }

    @Test
    void batchOnADemotedMasterReconnects() throws Exception {
        try (RedisNode demoted = RedisNode.start()) {
            store = fixture.open(demoted.uri(), PATIENT);
            answers(inOneTurn(demoted, 2, this::release));
            demoted.command("REPLICAOF", redis.host(), Integer.toString(redis.port()));

            List<CompletionStage<?>> calls = inOneTurn(demoted, 2, this::acquire);

            assertThat(calls).allSatisfy(call -> assertThat(failureOf(call)).hasMessageContaining("READONLY"));
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> !demoted.command("CLIENT", "LIST").contains("cmd=evalsha"));
        }
    }

    @Test
    void clusterBehindOneAddressReceivesSingleCalls() throws Exception {
        try (RedisCluster cluster = RedisCluster.start(1, RedisOptions.defaults())) {
            RedisNode node = cluster.nodes().get(0);
            store = fixture.open(node.uri(), PATIENT);

            assertThat(answers(inOneTurn(node, 8, this::acquire))).hasOnlyElementsOfType(Granted.class);

            assertThat(store.takesTogether(List.of(key(0), key(1)))).isFalse();
        }
    }

    @Test
    void proxyThatRoutesByTheFirstKeyReceivesSingleCalls() throws Exception {
        try (RedisNode second = RedisNode.start();
                ShardingProxy proxy = new ShardingProxy(redis, second)) {
            store = fixture.open(proxy.uri(), PATIENT);

            answers(inOneTurn((RedisNode) proxy.shardOf(record(0)), 16, this::acquire));

            assertEachLockIsOnItsShard(proxy, 16);
            assertThat(store.takesTogether(List.of(key(0), key(1)))).isFalse();
        }
    }

    @Test
    void proxyThatGainsAShardIsDetectedByTheNextProbe() throws Exception {
        try (RedisNode second = RedisNode.start();
                ShardingProxy proxy = new ShardingProxy(redis, second)) {
            proxy.useShards(1);
            store = fixture.open(proxy.uri(), PATIENT, nanos::get);
            enableBatching();
            proxy.useShards(2);
            nanos.addAndGet(ProbeResult.MAX_AGE.toNanos());

            answers(inOneTurn((RedisNode) proxy.shardOf(record(0)), 16, this::acquire));

            assertEachLockIsOnItsShard(proxy, 16);
        }
    }

    @Test
    void proxyIsDetectedBeforeLocksAreAcquiredTogether() throws Exception {
        try (RedisNode second = RedisNode.start();
                ShardingProxy proxy = new ShardingProxy(redis, second)) {
            store = fixture.open(proxy.uri(), PATIENT);

            answer(store.acquireTogether(
                    IntStream.range(0, 16).mapToObj(i -> command(i, OWNER)).toList()));

            assertEachLockIsOnItsShard(proxy, 16);
        }
    }

    @Test
    void proxyIsDetectedBeforeLocksAreRenewedTogether() throws Exception {
        try (RedisNode second = RedisNode.start();
                ShardingProxy proxy = new ShardingProxy(redis, second)) {
            store = fixture.open(proxy.uri(), PATIENT);
            for (int i = 0; i < 16; i++) {
                answer(acquire(i));
            }

            assertThat(answer(renew(16))).containsOnly(RenewalResult.RENEWED);
        }
    }

    @Test
    void locksAreAcquiredSeparatelyIfAShardFailsTheProbe() throws Exception {
        try (RedisNode second = RedisNode.start();
                ShardingProxy proxy = new ShardingProxy(redis, second)) {
            store = fixture.open(proxy.uri(), PATIENT);
            second.command("ACL", "SETUSER", "default", "-del");

            answer(store.acquireTogether(
                    IntStream.range(0, 16).mapToObj(i -> command(i, OWNER)).toList()));

            assertEachLockIsOnItsShard(proxy, 16);
        }
    }

    @Test
    void probeIsRepeatedOnlyOnceItHasExpired() throws Exception {
        enableBatching();
        redis.command("CONFIG", "RESETSTAT");
        answers(inOneTurn(2, this::release));
        assertThat(calls(redis, "eval")).isZero();

        nanos.addAndGet(ProbeResult.MAX_AGE.toNanos());
        answers(inOneTurn(32, this::release));

        assertThat(calls(redis, "eval")).isOne();
    }

    @Test
    void probeIsRepeatedAfterTheClientReconnects() throws Exception {
        enableBatching();
        redis.command("CLIENT", "KILL", "USER", "locks");
        await().atMost(TestTimeout.LIMIT)
                .until(() -> redis.command("CLIENT", "LIST").contains("user=locks"));
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().untilAsserted(() -> answer(store.ping()));
        redis.command("CONFIG", "RESETSTAT");

        answers(inOneTurn(2, this::release));

        assertThat(calls(redis, "eval")).isOne();
    }

    @Test
    void batchingResumesAfterAFailedProbe() throws Exception {
        enableBatching();
        redis.command("CONFIG", "SET", "maxmemory", "1");
        nanos.addAndGet(ProbeResult.MAX_AGE.toNanos());
        assertThat(answers(inOneTurn(2, this::release))).containsOnly(ReleaseOutcome.NOT_HELD);
        redis.command("CONFIG", "SET", "maxmemory", "0");
        answer(store.acquireTogether(List.of(command(100, OWNER), command(101, OWNER))));
        nanos.addAndGet(ProbeResult.MAX_AGE.toNanos());
        redis.command("CONFIG", "RESETSTAT");

        answers(inOneTurn(8, this::acquire));

        assertThat(calls(redis, "evalsha")).isEqualTo(1 + 1);
    }

    @Test
    void withoutBatchingEachScriptCoversOneLock() throws Exception {
        store = fixture.open(redis.uri(), PATIENT.withBatching(false));
        enableBatching();
        answer(renew(1));
        redis.command("CONFIG", "RESETSTAT");

        answers(inOneTurn(8, this::acquire));
        assertThat(answer(renew(8))).containsOnly(RenewalResult.RENEWED);

        assertThat(calls(redis, "evalsha")).isEqualTo(1 + 8 + 8);
        assertThat(calls(redis, "eval")).isZero();
        int sameSlot = IntStream.iterate(1, i -> i + 1)
                .filter(i -> SlotHash.getSlot(record(i)) == SlotHash.getSlot(record(0)))
                .findFirst()
                .orElseThrow();
        assertThat(store.takesTogether(List.of(key(0), key(sameSlot)))).isFalse();
    }

    private static void assertEachLockIsOnItsShard(ShardingProxy proxy, int locks) {
        assertThat(IntStream.range(0, locks).mapToObj(RedisBatchingIT::record))
                .allMatch(record ->
                        proxy.shardOf(record).command("EXISTS", record).equals("1"));
    }

    private CompletionStage<List<RenewalResult>> renew(int locks) {
        return store.renew(IntStream.range(0, locks)
                .mapToObj(i -> new Renewal(key(i), OWNER, LEASE))
                .toList());
    }

    /** Loads all scripts that the tests use, and lets the store test the server. */
    private void enableBatching() throws Exception {
        answer(acquire(0));
        answer(release(0));
        answers(inOneTurn(2, this::release));
    }

    private List<CompletionStage<?>> inOneTurn(int count, IntFunction<CompletionStage<?>> call) throws Exception {
        return inOneTurn(redis, count, call);
    }

    /** Makes the calls on the store's event loop, which can send nothing in between. The pause ensures that the callback runs there. */
    private List<CompletionStage<?>> inOneTurn(RedisNode server, int count, IntFunction<CompletionStage<?>> call)
            throws Exception {
        CompletionStage<List<CompletionStage<?>>> made;
        server.pause();
        try {
            made = store.inspect(key(0))
                    .thenApply(
                            ignored -> IntStream.range(0, count).mapToObj(call).toList());
        } finally {
            server.resume();
        }
        return answer(made);
    }

    private static List<Object> answers(List<CompletionStage<?>> calls) throws Exception {
        List<Object> answers = new ArrayList<>();
        for (CompletionStage<?> call : calls) {
            answers.add(answer(call));
        }
        return answers;
    }

    private CompletionStage<AcquireResult> acquire(int lock) {
        return store.acquire(command(lock, OWNER));
    }

    private CompletionStage<ReleaseOutcome> release(int lock) {
        return store.release(key(lock), OWNER, Duration.ZERO);
    }

    private static AcquireCommand command(int lock, Owner owner) {
        return new AcquireCommand(key(lock), owner, LEASE, 1, false, "test");
    }

    private static LockKey key(int lock) {
        return LockKey.of("stock", lock);
    }

    private static String record(int lock) {
        return "distlock:{" + key(lock) + "}";
    }

    private static long calls(RedisNode server, String command) {
        Matcher line =
                Pattern.compile("cmdstat_" + command + ":calls=(\\d+)").matcher(server.command("INFO", "commandstats"));
        return line.find() ? Long.parseLong(line.group(1)) : 0;
    }
}
