package io.distlock.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisRecords;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.MarkResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.PublishResult;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.lock.spi.VersionReading;
import io.distlock.lock.spi.VersionStore;
import io.distlock.tck.lock.LockStoreFixture;
import io.distlock.tck.lock.RecordedHints;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks, versions and fences as released versions keep them on Redis: today's code takes part in them, and writes the same. */
@ParameterizedClass
@ValueSource(ints = 1)
class ReleasedFormatIT extends LockStoreFixture {

    private static final String FILE = "redis-locks";

    private static final LockKey HELD = LockKey.of("stock", "held", "a/b ü");
    private static final LockKey WAITED = LockKey.of("stock", "waited");
    private static final LockKey READ = LockKey.of("stock", "read");
    private static final LockKey KEPT = LockKey.of("stock", "kept");
    private static final LockKey OFFERED = LockKey.of("stock", "offered");
    private static final LockKey FENCED = LockKey.of("stock", "fenced");
    private static final LockKey STABLE = LockKey.of("stock", "stable");
    private static final LockKey MARKED = LockKey.of("stock", "marked");

    private static final Owner HOLDER = new Owner("holder", "g1");
    private static final Owner OTHER = new Owner("other", "g2");
    private static final Owner WAITER = new Owner("waiter", "g3");
    private static final Owner READER = new Owner("reader", "g4");
    private static final Owner TODAY = new Owner("today", "g5");

    private static final int TOKENS = 16;
    private static final String TEXT = "orders@host-1:4711 worker-1";

    private static final String HINTS = "distlock:hints:";

    /** What was published since the last writing began. */
    private static final Queue<String> hints = new ConcurrentLinkedQueue<>();

    private static RedisServer redis;
    private static RedisClient client;
    private static StatefulRedisConnection<String, String> connection;
    private static StatefulRedisPubSubConnection<String, String> listener;

    @Parameter
    int format;

    private StoredRecords released;

    @BeforeAll
    static void startServer() {
        redis = RedisServer.start();
        client = RedisClient.create(redis.uri());
        client.setOptions(LockClients.options());
        connection = client.connect();
        listener = client.connectPubSub();
        listener.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String pattern, String channel, String message) {
                if (!message.isEmpty()) { // one that only tries whether it may be published
                    hints.add("PUBLISH " + channel + " " + message);
                }
            }
        });
        listener.sync().psubscribe(HINTS + "*");
    }

    @AfterAll
    static void stopServer() {
        connection.close();
        listener.close();
        client.shutdown();
        redis.close();
    }

    @Override
    protected LockStore newStore() {
        return RedisFixture.withLongOffers(
                client,
                RedisURI.create(redis.uri()),
                RedisLockStoreOptions.defaults().withCommandTimeout(Duration.ofSeconds(20)));
    }

    @Override
    protected Set<String> leftovers() {
        return Set.of();
    }

    @BeforeEach
    void loadReleased() {
        released = StoredRecords.released(format, FILE, this::write);
        redis.command("FLUSHALL");
        hints.clear();
        RedisRecords.load(redis, released);
    }

    @Test
    void currentVersionWritesReleasedFormat() {
        assertThat(write().form()).isEqualTo(released.form());
    }

    @Test
    void locksAreListed() {
        Map<LockKey, LockRecord> locks = answer(store.list(Optional.empty(), 100)).locks().stream()
                .collect(Collectors.toMap(LockRecord::key, lock -> lock));

        assertThat(locks).containsOnlyKeys(HELD, WAITED, READ, KEPT);
        assertThat(locks.get(HELD).holder()).isEqualTo(TEXT);
        assertThat(locks.get(HELD).lastToken() - locks.get(HELD).firstToken()).isEqualTo(TOKENS - 1);
        assertThat(locks.get(WAITED).waitingProcesses()).isEqualTo(1);
        assertThat(locks.get(READ).shared()).isTrue();
        assertThat(locks.get(READ).holders()).isEqualTo(2);
        assertThat(locks.get(READ).waitingProcesses()).isEqualTo(2);
    }

    @Test
    void holderRenewsAndReleases() {
        for (LockKey each : List.of(HELD, WAITED, READ, KEPT)) {
            key = each;

            assertThat(renew(HOLDER)).as(each.id()).matches(result -> !result.isLost());
            assertThat(release(HOLDER)).as(each.id()).isEqualTo(ReleaseOutcome.RELEASED);
            assertThat(release(HOLDER)).as(each.id()).isEqualTo(ReleaseOutcome.NOT_HELD);
        }
    }

    @Test
    void newcomerWaitsBehindWhoWaitedAndHasTheLargerToken() {
        key = WAITED;
        long held = answer(store.inspect(key)).orElseThrow().lastToken();

        busy(ask(TODAY));
        release(HOLDER);
        awaitOfferToWaiter();
        busy(ask(TODAY));
        long next = granted(ask(WAITER)).lastToken();
        release(WAITER);

        assertThat(next).isGreaterThan(held);
        assertThat(granted(ask(TODAY)).firstToken()).isGreaterThan(next);
    }

    @Test
    void offeredLockIsTakenByWhomItWasOfferedTo() {
        key = OFFERED;

        busy(ask(TODAY));
        granted(ask(WAITER));
        release(WAITER);

        granted(ask(TODAY));
    }

    @Test
    void hintsAreUnderstood() {
        RecordedHints heard = new RecordedHints();
        store.listen(WAITER.process(), heard);
        eventually(() -> heard.missed() > 0); // it listens

        RedisRecords.load(redis, released.about("PUBLISH"));

        eventually(() -> heard.has("offered", OFFERED, WAITER));
    }

    @Test
    void writerWaitsForAllReadersAndReaderForTheWriter() {
        key = READ;

        release(HOLDER);
        busy(ask(WAITER));
        release(OTHER);
        awaitOfferToWaiter();
        granted(ask(WAITER));
        busy(share(READER));
        release(WAITER);

        granted(share(READER));
    }

    @Test
    void lockOfADeadProcessIsTakenOver() {
        for (LockKey each : List.of(HELD, KEPT)) {
            key = each;
            long held = answer(store.inspect(key)).orElseThrow().lastToken();
            busy(tryOnce(TODAY));

            redis.command("PEXPIRE", "distlock:{" + key.id() + "}", "0");

            assertThat(granted(tryOnce(TODAY)).firstToken()).isGreaterThan(held);
        }
    }

    @Test
    void lockIsTakenFromItsHolderByItsToken() {
        key = HELD;
        long held = answer(store.inspect(key)).orElseThrow().lastToken();

        assertThat(answer(store.forceRelease(key, held - TOKENS))).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(answer(store.forceRelease(key, held))).isEqualTo(ReleaseOutcome.RELEASED);

        assertThat(renew(HOLDER)).matches(RenewalResult::isLost);
        assertThat(granted(tryOnce(TODAY)).firstToken()).isGreaterThan(held);
    }

    @Test
    void versionIsReadMarkedAndPublished() {
        VersionStore versions = store.versions().orElseThrow();
        long version = Long.parseLong(redis.command("GET", "distlock:{" + STABLE.id() + "}:version"));

        assertThat(answer(versions.read(STABLE, LEASE))).isEqualTo(new VersionReading.Stable(version));
        assertThat(answer(versions.mark(STABLE, version, TODAY, LEASE))).isEqualTo(new MarkResult.Marked(LEASE));
        assertThat(answer(versions.publish(STABLE, TODAY))).isEqualTo(PublishResult.PUBLISHED);

        assertThat(version(versions, STABLE)).isGreaterThan(version);
    }

    @Test
    void markIsPublishedByItsOwnerAlone() {
        VersionStore versions = store.versions().orElseThrow();

        assertThat(answer(versions.read(MARKED, LEASE))).isInstanceOf(VersionReading.Committing.class);
        assertThat(answer(versions.publish(MARKED, TODAY))).isNotEqualTo(PublishResult.PUBLISHED);
        assertThat(answer(versions.publish(MARKED, HOLDER))).isEqualTo(PublishResult.PUBLISHED);

        assertThat(version(versions, MARKED)).isPositive();
    }

    @Test
    void fenceRefusesTokensBeforeTheLast() {
        RedisFencingGuard guard = new RedisFencingGuard(connection.sync(), "distlock");
        String fence = "distlock:fence:{" + FENCED.id() + "}";
        long seen = Long.parseLong(redis.command("GET", fence));
        try (LockEngine engine = LockEngine.start(store);
                LockHandle lock = engine.acquire(LockRequest.of(FENCED).withWaitTime(TestTimeout.LIMIT))) {
            assertThat(lock.fencingToken()).isGreaterThan(seen);

            guard.check(lock);
            redis.command("SET", fence, Long.toString(lock.fencingToken() + 1));

            assertThatThrownBy(() -> guard.check(lock)).isInstanceOf(LockLostException.class);
        }
    }

    private void awaitOfferToWaiter() {
        String hint = "PUBLISH %s%s offered|%s|%s".formatted(HINTS, WAITER.process(), key.id(), WAITER.value());
        eventually(() -> hints.contains(hint));
    }

    private StoredRecords write() {
        redis.command("FLUSHALL");
        hintsSoFar(); // those of the loaded records may still be on their way
        hints.clear();
        VersionStore versions = store.versions().orElseThrow();
        answer(versions.read(STABLE, LEASE));
        answer(versions.mark(MARKED, version(versions, MARKED), HOLDER, LEASE));
        try (LockEngine engine = LockEngine.start(store);
                LockHandle lock = engine.acquire(LockRequest.of(FENCED).withWaitTime(TestTimeout.LIMIT))) {
            new RedisFencingGuard(connection.sync(), "distlock").check(lock);
        }
        granted(acquire(HELD, HOLDER, false));
        granted(acquire(KEPT, HOLDER, false));
        answer(store.release(KEPT, HOLDER, LEASE)); // what minHoldTime does

        granted(acquire(WAITED, HOLDER, false));
        busy(acquire(WAITED, WAITER, false));
        granted(acquire(READ, HOLDER, true));
        granted(acquire(READ, OTHER, true));
        busy(acquire(READ, WAITER, false));
        busy(acquire(READ, READER, true));
        granted(acquire(OFFERED, HOLDER, false));
        busy(acquire(OFFERED, WAITER, false));
        answer(store.release(OFFERED, HOLDER, Duration.ZERO));
        return RedisRecords.of(redis).with(hintsSoFar());
    }

    /** As commands; a last one shows that all have come. */
    private static List<String> hintsSoFar() {
        redis.command("PUBLISH", HINTS + "end", "end");
        await().atMost(Duration.ofMinutes(1)).until(() -> hints.contains("PUBLISH " + HINTS + "end end"));
        List<String> all = List.copyOf(hints);
        return all.subList(0, all.size() - 1);
    }

    private AcquireResult acquire(LockKey lock, Owner owner, boolean shared) {
        return answer(store.acquire(new AcquireCommand(lock, owner, LEASE, TOKENS, true, shared, TEXT)));
    }

    private AcquireResult share(Owner owner) {
        return acquire(key, owner, true);
    }

    private static long version(VersionStore versions, LockKey resource) {
        return ((VersionReading.Stable) answer(versions.read(resource, LEASE))).version();
    }
}
