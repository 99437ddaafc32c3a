package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.LEASE;
import static io.distlock.tck.lock.LockStoreFixture.answer;
import static io.distlock.tck.lock.LockStoreFixture.busy;
import static io.distlock.tck.lock.LockStoreFixture.granted;
import static io.distlock.tck.lock.LockStoreFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests for {@link LockCapability#SEVERAL_KEYS}: one request acquires or releases several locks. The test of queueing is skipped unless the
 * store is also {@link LockCapability#FAIR}.
 */
public interface SeveralKeysContract extends LockStoreContract {

    /** Returns distinct, unused keys that the store {@linkplain LockStore#takesTogether takes together}, such as keys of one shard. */
    default List<LockKey> joinableKeys(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> LockKey.of("contract", fixture().key.encodedKey(), i))
                .toList();
    }

    @Test
    default void severalFreeLocksAreGrantedEachWithItsTokens() {
        LockStoreFixture fixture = fixture();
        List<LockKey> keys = joinableKeys(3);
        assertThat(fixture.store.takesTogether(keys)).isTrue();

        List<AcquireResult> results = takeTogether(owner("p1"), keys, true);

        assertThat(results).hasSize(3).allSatisfy(result -> {
            Granted granted = granted(result);
            assertThat(granted.firstToken()).isPositive();
            assertThat(granted.lastToken() - granted.firstToken()).isEqualTo(4);
            assertThat(granted.contended()).isFalse();
        });
        keys.forEach(taken -> assertThat(
                        answer(fixture.store.inspect(taken)).orElseThrow().holder())
                .isEqualTo("test"));
    }

    @Test
    default void acquisitionStopsAtTheFirstBusyLock() {
        LockStoreFixture fixture = fixture();
        List<LockKey> keys = joinableKeys(3);
        fixture.key = keys.get(1);
        fixture.take(owner("p1"));

        List<AcquireResult> results = takeTogether(owner("p2"), keys, false);

        assertThat(results).hasSize(2);
        granted(results.get(0));
        assertThat(busy(results.get(1)).retryAfter()).isPositive();
        assertThat(answer(fixture.store.inspect(keys.get(2)))).isEmpty();
    }

    @Test
    default void ownerIsQueuedForTheBusyLock() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        List<LockKey> keys = joinableKeys(2);
        fixture.key = keys.get(0);
        Owner waiter = owner("p2");
        Owner holder = fixture.newHolder("p1");
        assertThat(takeTogether(waiter, keys, true)).hasSize(1);

        fixture.release(holder);

        busy(fixture.ask(owner("p3")));
        assertThat(takeTogether(waiter, keys, true)).hasSize(2).allSatisfy(LockStoreFixture::granted);
    }

    @Test
    default void severalLocksAreReleasedInOneCall() {
        LockStoreFixture fixture = fixture();
        List<LockKey> keys = joinableKeys(3);
        Owner owner = owner("p1");
        takeTogether(owner, keys.subList(0, 2), false);
        fixture.key = keys.get(0);
        Owner waiter = fixture.newBlockedWriter("p2");

        List<ReleaseOutcome> outcomes = answer(fixture.store.releaseTogether(keys.stream()
                .map(taken -> new GiveUp(taken, owner, Duration.ZERO))
                .toList()));

        assertThat(outcomes).containsExactly(ReleaseOutcome.RELEASED, ReleaseOutcome.RELEASED, ReleaseOutcome.NOT_HELD);
        assertThat(answer(fixture.store.inspect(keys.get(1)))).isEmpty();
        granted(fixture.ask(waiter));
    }

    @Test
    default void oneOfSeveralIsKept() {
        LockStoreFixture fixture = fixture();
        Duration keepFor = Duration.ofSeconds(1);
        List<LockKey> keys = joinableKeys(2);
        Owner owner = owner("p1");
        takeTogether(owner, keys, false);
        long start = fixture.nanoTime();

        answer(fixture.store.releaseTogether(
                List.of(new GiveUp(keys.get(0), owner, keepFor), new GiveUp(keys.get(1), owner, Duration.ZERO))));

        fixture.key = keys.get(1);
        granted(fixture.tryOnce(owner("p2")));
        fixture.key = keys.get(0);
        fixture.eventually(() -> fixture.tryOnce(owner("p2")) instanceof Granted);
        fixture.assertKept(keepFor, start);
    }

    @Test
    default void repeatedAcquireGrantsAgainWithLargerTokens() {
        List<LockKey> keys = joinableKeys(2);
        Owner owner = owner("p1");
        List<AcquireResult> first = takeTogether(owner, keys, false);

        List<AcquireResult> second = takeTogether(owner, keys, false);

        for (int i = 0; i < keys.size(); i++) {
            assertThat(granted(second.get(i)).firstToken())
                    .isGreaterThan(granted(first.get(i)).lastToken());
        }
    }

    private List<AcquireResult> takeTogether(Owner owner, List<LockKey> keys, boolean queue) {
        return answer(fixture()
                .store
                .acquireTogether(keys.stream()
                        .map(taken -> new AcquireCommand(taken, owner, LEASE, 5, queue, "test"))
                        .toList()));
    }
}
