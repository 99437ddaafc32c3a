package io.distlock.lock.redis;

import static io.distlock.lock.redis.RedisFixture.KEY;
import static io.distlock.lock.redis.RedisFixture.acquire;
import static io.distlock.lock.redis.RedisFixture.answer;
import static io.distlock.lock.redis.RedisFixture.isGranted;
import static io.distlock.lock.redis.RedisFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisSentinels;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockKey;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.Owner;
import io.distlock.tck.lock.RecordedHints;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A master behind sentinels that dies, or is replaced while it keeps running. */
class RedisSentinelIT {

    private static final RedisLockStoreOptions PATIENT =
            RedisLockStoreOptions.defaults().withCommandTimeout(Duration.ofSeconds(10));

    @RegisterExtension
    final RedisFixture fixture = new RedisFixture();

    @Test
    void locksAndHintsGoOnAtTheNextMasterWithLargerTokens() throws Exception {
        try (RedisSentinels servers = RedisSentinels.start(1)) {
            RedisLockStore store = fixture.open(uri(servers), PATIENT);
            RecordedHints hints = new RecordedHints();
            store.listen("p1", hints);
            Owner owner = owner("p1");
            await().atMost(TestTimeout.LIMIT).until(() -> isGranted(store, owner));
            Granted before = (Granted) answer(acquire(store, owner));
            await().atMost(TestTimeout.LIMIT).until(() -> hints.missed() > 0);
            int missed = hints.missed();

            RedisNode dead = servers.killMaster();
            servers.awaitFailoverFrom(dead);

            Owner next = owner("p1");
            await().atMost(TestTimeout.LIMIT).until(() -> {
                answerQuietly(store, owner);
                return isGranted(store, next);
            });
            await().atMost(TestTimeout.LIMIT).until(() -> hints.missed() > missed);
            assertThat(answer(store.inspect(KEY)).orElseThrow().firstToken()).isGreaterThan(before.lastToken());
            answer(acquire(store, owner("p2")));
            await().atMost(TestTimeout.LIMIT).until(() -> hints.has("contended", KEY, next));
        }
    }

    /**
     * The client asks the first sentinel, and the second one leads the failover. The second store cannot subscribe until the failover is
     * over.
     */
    @Test
    void locksAndHintsLeaveAFormerMasterThatKeepsRunning() throws Exception {
        try (RedisSentinels servers = RedisSentinels.start(2)) {
            RedisNode former = servers.keepMasterWritable();
            servers.sentinels()
                    .forEach(sentinel ->
                            sentinel.command("ACL", "SETUSER", "late", "on", ">secret", "+@all", "-subscribe"));
            RedisURI restricted = RedisURI.create(uri(servers));
            restricted
                    .getSentinels()
                    .forEach(sentinel -> sentinel.setCredentialsProvider(
                            new StaticCredentialsProvider("late", "secret".toCharArray())));
            RedisLockStore store = fixture.open(uri(servers), PATIENT);
            RedisLockStore late = fixture.open(restricted, PATIENT);
            RecordedHints hints = new RecordedHints();
            store.listen("p1", hints);
            await().atMost(TestTimeout.LIMIT).until(() -> hints.missed() > 0);
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> servers.sentinels().stream().allMatch(RedisSentinelIT::isWatched));
            await().atMost(TestTimeout.LIMIT).until(() -> locksOn(former, store) && locksOn(former, late));
            assertThat(hints.missed()).as("subscriptions before the failover").isOne();

            RedisNode next = servers.failOver(servers.sentinels().get(1));

            await().atMost(TestTimeout.LIMIT).until(() -> locksOn(next, store));
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> next.command("PUBSUB", "CHANNELS").contains("distlock:hints:p1"));
            await().atMost(TestTimeout.LIMIT).until(() -> hints.missed() > 1);
            assertThat(locksOn(next, late)).isFalse();

            servers.sentinels()
                    .forEach(sentinel -> sentinel.command(
                            "ACL", "SETUSER", "late", "+subscribe", "&+promoted-slave", "&+switch-master"));

            await().atMost(TestTimeout.LIMIT).until(() -> locksOn(next, late));
            assertThat(former.command("ROLE")).startsWith("master");

            store.close();
            late.close();

            await().atMost(TestTimeout.LIMIT)
                    .until(() -> servers.sentinels().stream().noneMatch(RedisSentinelIT::isWatched));
        }
    }

    private static boolean isWatched(RedisNode sentinel) {
        return sentinel.command("CLIENT", "LIST").contains(" sub=2 ");
    }

    /** Whether a new lock is stored on this server. */
    private static boolean locksOn(RedisNode server, RedisLockStore store) {
        Owner owner = owner("p1");
        LockKey key = LockKey.of("job", owner.grant());
        return store.acquire(new AcquireCommand(key, owner, TestTimeout.LIMIT, 1, false, "test"))
                        .handle((result, failure) -> result instanceof Granted)
                        .toCompletableFuture()
                        .join()
                && server.command("EXISTS", "distlock:{" + key + "}").equals("1");
    }

    private static String uri(RedisSentinels servers) {
        return "redis-sentinel://" + servers.addresses() + "#" + RedisSentinels.MASTER_NAME;
    }

    private static void answerQuietly(RedisLockStore store, Owner owner) {
        store.release(KEY, owner, Duration.ZERO)
                .toCompletableFuture()
                .exceptionally(e -> null)
                .join();
    }
}
