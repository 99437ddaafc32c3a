package io.distlock.tck.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.lock.LockKey;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.MarkResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.PublishResult;
import io.distlock.lock.spi.VersionReading;
import io.distlock.lock.spi.VersionStore;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that every {@link VersionStore} must pass. Two stores represent two processes. Each test needs an empty store. */
public abstract class VersionStoreContract {

    /** How long the store under test should retain a version that is no longer needed. Tests wait for this cleanup. */
    protected static final Duration MARGIN = Duration.ofMillis(300);

    private static final Duration KEEP = Duration.ofSeconds(30);
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(150);

    private final LockKey key = LockKey.of("contract", UUID.randomUUID());
    private LockStore locks;
    private LockStore otherLocks;
    private VersionStore store;
    private VersionStore other;

    /** Creates a store with {@link LockStore#versions}. All stores of a test share their data, and are closed after it. */
    protected abstract LockStore newStore();

    /** Describes each key, row or node that currently exists. Tests wait until this is empty. */
    protected abstract Set<String> leftovers();

    /** Returns once the time has elapsed for the store: waits, or advances a virtual clock. */
    protected abstract void elapse(Duration time);

    @BeforeEach
    void open() {
        locks = newStore();
        otherLocks = newStore();
        store = locks.versions().orElseThrow();
        other = otherLocks.versions().orElseThrow();
    }

    @AfterEach
    void close() {
        locks.close();
        otherLocks.close();
    }

    @Test
    void versionIsEvenAndStaysTheSame() {
        long version = version();

        assertThat(version).isPositive().isEven();
        assertThat(version()).isEqualTo(version);
    }

    @Test
    void markKeepsReadersAwayUntilItIsPublished() {
        long version = version();
        Owner owner = owner();

        assertThat(mark(version, owner, LEASE)).isInstanceOf(MarkResult.Marked.class);
        assertThat(answer(other.read(key, KEEP)))
                .isInstanceOfSatisfying(
                        VersionReading.Committing.class,
                        committing ->
                                assertThat(committing.leaseLeft()).isPositive().isLessThanOrEqualTo(LEASE));
        assertThat(answer(other.publish(key, owner))).isEqualTo(PublishResult.PUBLISHED);
        assertThat(version()).isEven().isGreaterThan(version);
    }

    @Test
    void newestReadingSeesWhatOthersHaveDone() {
        long version = version();
        assertThat(stable(other.readNewest(key, KEEP))).isEqualTo(version);
        Owner owner = owner();

        mark(version, owner, LEASE);
        assertThat(answer(other.readNewest(key, KEEP))).isInstanceOf(VersionReading.Committing.class);
        answer(store.publish(key, owner));
        assertThat(stable(other.readNewest(key, KEEP))).isGreaterThan(version);
    }

    @Test
    void markLastsNoLongerThanAskedFor() {
        MarkResult.Marked marked = (MarkResult.Marked) mark(version(), owner(), SHORT);

        assertThat(marked.lease()).isEqualTo(SHORT);
    }

    @Test
    void onlyOneOfTwoThatReadTheSameVersionMarksIt() {
        long version = version();

        assertThat(mark(version, owner(), LEASE)).isInstanceOf(MarkResult.Marked.class);
        assertThat(answer(other.mark(key, version, owner(), LEASE))).isInstanceOf(MarkResult.Conflict.class);
    }

    @Test
    void oldVersionIsNeverMarkedAgain() {
        long version = version();
        Owner owner = owner();
        mark(version, owner, LEASE);
        answer(store.publish(key, owner));

        assertThat(mark(version, owner(), LEASE)).isInstanceOf(MarkResult.Conflict.class);
        assertThat(mark(version, owner, LEASE)).isInstanceOf(MarkResult.Conflict.class);
        assertThat(mark(version + 1, owner(), LEASE)).isInstanceOf(MarkResult.Conflict.class);
    }

    @Test
    void repeatedMarkIsTheSameMark() {
        long version = version();
        Owner owner = owner();
        mark(version, owner, LEASE);

        assertThat(mark(version, owner, LEASE)).isInstanceOf(MarkResult.Marked.class);
        assertThat(answer(other.read(key, KEEP))).isInstanceOf(VersionReading.Committing.class);
        assertThat(answer(store.publish(key, owner))).isEqualTo(PublishResult.PUBLISHED);
    }

    @Test
    void repeatedMarkIsTheSameMarkWithANewLease() {
        Duration first = Duration.ofSeconds(1);
        long version = version();
        Owner owner = owner();
        long start = System.nanoTime();
        mark(version, owner, first);

        MarkResult repeated = mark(version, owner, LEASE);

        if (repeated instanceof MarkResult.Marked) {
            elapse(first.plus(SHORT));
            assertThat(answer(other.read(key, KEEP))).isInstanceOf(VersionReading.Committing.class);
        } else {
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("Time until the repeated mark was rejected")
                    .isGreaterThanOrEqualTo(first);
        }
    }

    @Test
    void repeatedPublicationChangesNothing() {
        Owner owner = owner();
        mark(version(), owner, LEASE);
        answer(store.publish(key, owner));
        long version = version();

        assertThat(answer(store.publish(key, owner))).isEqualTo(PublishResult.NOT_MARKED);
        assertThat(version()).isEqualTo(version);
    }

    @Test
    void markOfAnotherOwnerIsNotPublished() {
        mark(version(), owner(), LEASE);

        assertThat(answer(other.publish(key, owner()))).isEqualTo(PublishResult.NOT_MARKED);
        assertThat(answer(store.read(key, KEEP))).isInstanceOf(VersionReading.Committing.class);
    }

    @Test
    void expiredMarkIsSkippedAndItsOwnerRefused() {
        long version = version();
        Owner dead = owner();
        mark(version, dead, SHORT);

        elapse(SHORT.plusMillis(50));

        long next = version();
        assertThat(next).isEven().isGreaterThan(version);
        assertThat(answer(other.publish(key, dead))).isEqualTo(PublishResult.NOT_MARKED);
        assertThat(mark(version, dead, LEASE)).isInstanceOf(MarkResult.Conflict.class);
        assertThat(version()).isEqualTo(next);
    }

    @Test
    void expiredMarkIsNotPublishedThoughNobodyHasSeenIt() {
        Owner late = owner();
        mark(version(), late, SHORT);

        elapse(SHORT.plusMillis(50));

        assertThat(answer(store.publish(key, late))).isEqualTo(PublishResult.NOT_MARKED);
        assertThat(answer(store.read(key, KEEP))).isInstanceOf(VersionReading.Stable.class);
    }

    @Test
    void forgottenVersionIsFollowedByALargerOne() {
        long last = 0;
        for (int i = 0; i < 50; i++) {
            Owner owner = owner();
            mark(stable(store.read(key, Duration.ofMillis(1))), owner, SHORT);
            answer(store.publish(key, owner));
            last = stable(store.read(key, Duration.ofMillis(1)));
        }

        awaitEmpty();

        assertThat(mark(last, owner(), LEASE)).isInstanceOf(MarkResult.Conflict.class);
        assertThat(version()).isEven().isGreaterThan(last);
    }

    @Test
    void nothingStaysBehind() {
        mark(stable(store.read(key, Duration.ofMillis(1))), owner(), SHORT);

        awaitEmpty();
    }

    @Test
    void versionIsRememberedWhileWorkLasts() {
        long version = version();

        elapse(MARGIN.multipliedBy(3));

        assertThat(mark(version, owner(), LEASE)).isInstanceOf(MarkResult.Marked.class);
    }

    private void awaitEmpty() {
        await().atMost(LockStoreFixture.ANSWER_LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    elapse(Duration.ofMillis(20));
                    return leftovers().isEmpty();
                });
    }

    private long version() {
        return stable(store.read(key, KEEP));
    }

    private MarkResult mark(long version, Owner owner, Duration lease) {
        return answer(store.mark(key, version, owner, lease));
    }

    private static long stable(CompletionStage<VersionReading> reading) {
        return ((VersionReading.Stable) answer(reading)).version();
    }

    private static Owner owner() {
        return new Owner("p", UUID.randomUUID().toString());
    }

    /** Waits for the response to a request. */
    protected static <T> T answer(CompletionStage<T> step) {
        return step.toCompletableFuture()
                .orTimeout(LockStoreFixture.ANSWER_LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
