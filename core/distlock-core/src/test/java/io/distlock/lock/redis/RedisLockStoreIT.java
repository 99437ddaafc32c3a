package io.distlock.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.RedisServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.tck.lock.FairContract;
import io.distlock.tck.lock.HintsContract;
import io.distlock.tck.lock.ListingContract;
import io.distlock.tck.lock.LockStoreFixture;
import io.distlock.tck.lock.ReadLeaseContract;
import io.distlock.tck.lock.RecallContract;
import io.distlock.tck.lock.RecordedHints;
import io.distlock.tck.lock.SeveralKeysContract;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on one real server, and what only this store promises. */
@Tag("smoke")
class RedisLockStoreIT extends LockStoreFixture
        implements FairContract,
                HintsContract,
                ListingContract,
                ReadLeaseContract,
                RecallContract,
                SeveralKeysContract {

    /** Long enough for a machine with other work. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);

    static final RedisLockStoreOptions OPTIONS =
            RedisLockStoreOptions.defaults().withTokenMargin(TOKEN_MARGIN).withCommandTimeout(COMMAND_TIMEOUT);

    private static RedisServer redis;
    private static ClientResources resources;
    private static ClientResources derived;
    private static RedisClient client;

    @BeforeAll
    static void startServer() {
        redis = RedisServer.start();
        resources = ClientResources.create();
        derived = LockClients.resources(resources);
        client = RedisClient.create(derived, redis.uri());
        client.setOptions(LockClients.options());
    }

    @AfterAll
    static void stopServer() {
        client.shutdown();
        derived.shutdown();
        resources.shutdown();
        redis.close();
    }

    @BeforeEach
    void emptyServer() {
        redis.command("FLUSHALL");
    }

    @Override
    protected LockStore newStore() {
        return RedisFixture.withLongOffers(client, RedisURI.create(redis.uri()), OPTIONS);
    }

    @Override
    protected LockStore newStoreWithShortOffers() {
        return RedisLockStore.create(client, RedisURI.create(redis.uri()), OPTIONS);
    }

    @Override
    protected Set<String> leftovers() {
        return redis.command("KEYS", "*")
                .lines()
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    @Override
    protected void awaitListening(RecordedHints hints) {
        eventually(() -> hints.missed() > 0);
    }

    @Test
    void waitersAskTheLessOftenTheFartherTheyAreFromTheHead() {
        take(owner("p0"));

        for (int place = 0; place < 12; place++) {
            Duration retryAfter = busy(ask(owner("p" + (place + 1)))).retryAfter();

            assertThat(retryAfter).isEqualTo(Duration.ofMillis(Math.min(500L * (place + 1), 5_000)));
        }
    }

    /** Both requests run in one script, during which Redis expires no key. */
    @Test
    void headAsksWhenTheLeaseEndsAtTheLatest() {
        Duration almostAPoll = Duration.ofMillis(480);
        for (boolean queue : List.of(true, false)) {
            key = LockKey.of("contract", "queue-" + queue);

            List<AcquireResult> results = answer(store.acquireTogether(List.of(
                    new AcquireCommand(key, owner("p1"), almostAPoll, 1, false, "test"),
                    new AcquireCommand(key, owner("p2"), LEASE, 1, queue, "test"))));

            granted(results.get(0));
            assertThat(busy(results.get(1)).retryAfter()).isLessThanOrEqualTo(almostAPoll.plusMillis(1));
        }
    }

    @Test
    void queueOfDeadOwnersIsClearedInBoundedSteps() {
        Owner living = owner("p1");
        String record = "distlock:{" + key + "}";
        for (int i = 0; i < 200; i++) {
            redis.command("ZADD", record + ":queue", Integer.toString(i), "dead.g" + i);
            redis.command("HSET", record + ":beat", "dead.g" + i, "1");
        }

        for (int round = 0; round < 3; round++) {
            assertThat(busy(ask(living)).retryAfter()).isEqualTo(Duration.ofMillis(1));
        }

        granted(ask(living));
        assertThat(redis.command("EXISTS", record + ":queue", record + ":beat")).isEqualTo("0");
    }

    @Test
    void everyKeyHasATimeToLive() {
        take(owner("p1"));
        ask(owner("p2"));

        assertThat(leftovers()).hasSize(4).allSatisfy(name -> assertThat(Long.parseLong(redis.command("PTTL", name)))
                .isPositive());
    }

    @Test
    void tokenOutlivesALongRenewal() {
        RedisLockStoreOptions options = OPTIONS.withTokenMargin(TestTimeout.NEVER);
        try (LockStore patient = RedisLockStore.create(client, RedisURI.create(redis.uri()), options)) {
            store = patient;
            Owner owner = owner("p1");
            Duration lease = TestTimeout.NEVER.multipliedBy(2);
            take(owner);

            answer(store.renew(List.of(new Renewal(key, owner, lease))));

            long tokenLeft = Long.parseLong(redis.command("PTTL", "distlock:{" + key + "}:token"));
            assertThat(tokenLeft).isGreaterThan(lease.toMillis());
        }
    }

    /** A clock that is set back leaves a token behind that is ahead of it. */
    @Test
    void tokensGrowAfterTheClockOfTheServerWasSetBack() {
        Owner former = owner("p1");
        long ahead = take(former).lastToken() + TimeUnit.SECONDS.toMicros(30);
        release(former);
        redis.command("SET", "distlock:{" + key + "}:token", Long.toString(ahead), "PX", "60000");

        Owner next = owner("p2");
        Granted granted = take(next);
        release(next);

        assertThat(granted.firstToken()).isGreaterThan(ahead);
        assertThat(take(owner("p3")).firstToken()).isGreaterThan(granted.lastToken());
    }

    /** Keys end at a time of the server's clock: one that is set forward ends all of them, and brings no token back. */
    @Test
    void jumpForwardOfTheClockEndsLeasesEarlyAndTheFormerHolderIsTold() {
        Owner former = owner("p1");
        Granted first = take(former);

        leftovers().forEach(name -> redis.command("PEXPIREAT", name, "1"));
        Owner next = owner("p2");
        Granted second = granted(tryOnce(next));

        assertThat(second.firstToken()).isGreaterThan(first.lastToken());
        assertThat(renew(former).isLost()).isTrue();
        assertThat(release(former)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(renew(next).isLost()).isFalse();
    }

    @Test
    void malformedHintsAreIgnored() {
        RecordedHints hints = new RecordedHints();
        open().listen("p9", hints);
        awaitListening(hints);

        for (String text : new String[] {"", "offered", "a|b|c", "offered|UPPER|p.g", "offered|a|nodot"}) {
            redis.command("PUBLISH", "distlock:hints:p9", text);
        }
        redis.command("PUBLISH", "distlock:hints:p9", "offered|a|p9.g");

        eventually(() -> hints.hints().equals(List.of("offered a p9.g")));
    }
}
