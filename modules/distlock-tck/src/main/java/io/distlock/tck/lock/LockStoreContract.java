package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.LEASE;
import static io.distlock.tck.lock.LockStoreFixture.SHORT_LEASE;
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
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that every {@link LockStore} must pass: mutual exclusion, leases, fencing tokens, inspection, forced release and cleanup.
 *
 * <p>A test class extends {@link LockStoreFixture}, and implements this interface and the contract of each {@link LockCapability} that the
 * store declares. A test fails if the capabilities and the contracts differ.
 */
public interface LockStoreContract {

    /** Returns the state of the running test. {@link LockStoreFixture} implements this method. */
    LockStoreFixture fixture();

    @Test
    default void freeLockIsGranted() {
        LockStoreFixture fixture = fixture();
        Granted granted = fixture.take(owner("p1"), LEASE, 10);

        assertThat(granted.firstToken()).isPositive();
        assertThat(granted.lastToken() - granted.firstToken()).isEqualTo(9);
        assertThat(granted.contended()).isFalse();
        assertThat(granted.lease()).isPositive();
    }

    @Test
    default void heldLockIsBusyForEverybodyElse() {
        LockStoreFixture fixture = fixture();
        fixture.take(owner("p1"));

        assertThat(busy(fixture.tryOnce(owner("p1"))).retryAfter()).isPositive();
        assertThat(busy(fixture.tryOnce(owner("p2"))).retryAfter()).isPositive();
    }

    @Test
    default void repeatedAttemptIsGrantedAgainWithLargerTokensAndAFullLease() {
        LockStoreFixture fixture = fixture();
        Owner owner = owner("p1");
        Granted first = fixture.take(owner, SHORT_LEASE, 5);
        long start = fixture.nanoTime();

        Granted second = fixture.take(owner, LEASE, 5);

        assertThat(second.firstToken()).isGreaterThan(first.lastToken());
        fixture.assertFullLease(start);
    }

    @Test
    default void oneOfManyConcurrentAttemptsIsGranted() {
        LockStoreFixture fixture = fixture();
        List<CompletionStage<AcquireResult>> attempts = IntStream.range(0, 16)
                .mapToObj(i ->
                        fixture.store.acquire(new AcquireCommand(fixture.key, owner("p" + i), LEASE, 1, true, "test")))
                .toList();

        assertThat(attempts.stream().map(LockStoreFixture::answer))
                .filteredOn(Granted.class::isInstance)
                .hasSize(1);
    }

    @Test
    default void locksAreIndependent() {
        LockStoreFixture fixture = fixture();
        fixture.take(owner("p1"));
        fixture.key = LockKey.of("contract", "other", fixture.key.encodedKey());

        assertThat(fixture.tryOnce(owner("p2"))).isInstanceOf(Granted.class);
    }

    @Test
    default void releasedLockIsFree() {
        LockStoreFixture fixture = fixture();
        Owner owner = fixture.newHolder("p1");

        assertThat(fixture.release(owner)).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(fixture.release(owner)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(fixture.tryOnce(owner("p2"))).isInstanceOf(Granted.class);
    }

    @Test
    default void leaseExpires() {
        LockStoreFixture fixture = fixture();
        Owner former = owner("p1");
        fixture.takeBriefly(former, 1);
        fixture.endLease(former);

        fixture.eventually(() -> fixture.tryOnce(owner("p2")) instanceof Granted);

        assertThat(fixture.renew(former)).isEqualTo(fixture.renewalOfTakenLock());
    }

    @Test
    default void releaseByFormerOwnerIsRefused() {
        LockStoreFixture fixture = fixture();
        Owner former = owner("p1");
        Owner current = owner("p2");
        fixture.takeBriefly(former, 1);
        fixture.endLease(former);
        fixture.eventually(() -> fixture.tryOnce(current) instanceof Granted);

        assertThat(fixture.release(former)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(fixture.renew(current)).isEqualTo(RenewalResult.RENEWED);
    }

    @Test
    default void renewalExtendsTheLease() {
        LockStoreFixture fixture = fixture();
        Owner owner = owner("p1");
        fixture.take(owner, LEASE.dividedBy(2), 1);
        long start = fixture.nanoTime();

        assertThat(fixture.renew(owner)).isEqualTo(RenewalResult.RENEWED);
        fixture.assertFullLease(start);
    }

    @Test
    default void renewalOfAnotherOwnersGrantIsLost() {
        LockStoreFixture fixture = fixture();
        fixture.take(owner("p1"));

        assertThat(fixture.renew(owner("p1"))).isEqualTo(fixture.renewalOfTakenLock());
    }

    @Test
    default void renewalsAreAnsweredInOrder() {
        LockStoreFixture fixture = fixture();
        List<Renewal> renewals = IntStream.range(0, 20)
                .mapToObj(i -> {
                    fixture.key = LockKey.of("contract", fixture.key.encodedKey(), i);
                    Owner owner = owner("p1");
                    if (i % 3 == 0) {
                        fixture.take(owner);
                    }
                    return new Renewal(fixture.key, owner, LEASE);
                })
                .toList();

        List<RenewalResult> results = answer(fixture.store.renew(renewals));

        assertThat(results)
                .containsExactlyElementsOf(IntStream.range(0, 20)
                        .mapToObj(i -> i % 3 == 0 ? RenewalResult.RENEWED : RenewalResult.LOST)
                        .toList());
    }

    @Test
    default void emptyRenewalBatchHasNoResults() {
        LockStoreFixture fixture = fixture();
        assertThat(answer(fixture.store.renew(List.of()))).isEmpty();
    }

    @Test
    default void lockReleasedWithKeepForStaysTaken() {
        LockStoreFixture fixture = fixture();
        Duration keepFor = Duration.ofSeconds(1);
        Owner owner = fixture.newHolder("p1");
        long start = fixture.nanoTime();

        ReleaseOutcome outcome = answer(fixture.store.release(fixture.key, owner, keepFor));

        assertThat(outcome).isEqualTo(ReleaseOutcome.RELEASED);
        fixture.eventually(() -> fixture.tryOnce(owner("p2")) instanceof Granted);
        fixture.assertKept(keepFor, start);
    }

    @Test
    default void tokensGrowOverReleases() {
        LockStoreFixture fixture = fixture();
        long before = 0;
        for (int i = 0; i < 20; i++) {
            Owner owner = owner("p1");
            Granted granted =
                    fixture.take(owner, LEASE, Math.min(100_000, fixture.tokensMax())); // faster than any clock
            fixture.release(owner);

            assertThat(granted.firstToken()).isGreaterThan(before);
            before = granted.lastToken();
        }
    }

    @Test
    default void tokensGrowOverExpiry() {
        LockStoreFixture fixture = fixture();
        Owner former = owner("p1");
        Granted before = fixture.takeBriefly(former, Math.min(1_000_000_000, fixture.tokensMax()));
        fixture.endLease(former);
        fixture.awaitFree();

        Granted after = fixture.take(owner("p2"));

        assertThat(after.firstToken()).isGreaterThan(before.lastToken());
    }

    @Test
    default void pingSucceeds() {
        LockStoreFixture fixture = fixture();
        answer(fixture.store.ping());
    }

    @Test
    default void freeLockHasNoRecord() {
        LockStoreFixture fixture = fixture();
        assertThat(answer(fixture.store.inspect(fixture.key))).isEmpty();
    }

    @Test
    default void heldLockHasARecord() {
        LockStoreFixture fixture = fixture();
        String holder = "orders@host-1:4711 | thread \"x\" | ünï";
        long start = fixture.nanoTime();
        Granted granted = granted(
                answer(fixture.store.acquire(new AcquireCommand(fixture.key, owner("p1"), LEASE, 3, false, holder))));
        fixture.ask(owner("p2"));

        LockRecord found = answer(fixture.store.inspect(fixture.key)).orElseThrow();

        assertThat(found.key()).isEqualTo(fixture.key);
        assertThat(found.firstToken()).isEqualTo(granted.firstToken());
        assertThat(found.lastToken()).isEqualTo(granted.lastToken());
        assertThat(found.holder()).isEqualTo(holder);
        assertThat(found.since()).isAfter(Instant.EPOCH);
        assertThat(found.leaseLeft()).isLessThanOrEqualTo(LEASE);
        fixture.assertFullLease(start);
        // A store without a queue does not have to count its waiters.
        assertThat(found.waitingProcesses()).isBetween(fixture.has(LockCapability.FAIR) ? 1L : 0L, 1L);
    }

    @Test
    default void forcedReleaseEndsTheGrantAndFencesItOff() {
        LockStoreFixture fixture = fixture();
        Owner evicted = owner("p1");
        Granted granted = fixture.take(evicted, LEASE, Math.min(1_000_000_000, fixture.tokensMax()));
        long middle = granted.firstToken() + 500;

        assertThat(answer(fixture.store.forceRelease(fixture.key, middle))).isEqualTo(ReleaseOutcome.RELEASED);

        assertThat(fixture.renew(evicted)).matches(RenewalResult::isLost);
        assertThat(fixture.release(evicted)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(fixture.take(owner("p2")).firstToken()).isGreaterThan(granted.lastToken());
    }

    @Test
    default void forcedReleaseNeedsATokenOfTheGrant() {
        LockStoreFixture fixture = fixture();
        Owner owner = owner("p1");
        Granted granted = fixture.take(owner, LEASE, 10);

        assertThat(answer(fixture.store.forceRelease(fixture.key, granted.firstToken() - 1)))
                .isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(answer(fixture.store.forceRelease(fixture.key, granted.lastToken() + 1)))
                .isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(answer(fixture.store.forceRelease(fixture.key, 0))).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(fixture.renew(owner)).isEqualTo(RenewalResult.RENEWED);
    }

    @Test
    default void forcedReleaseOfAFreeLockFindsNothing() {
        LockStoreFixture fixture = fixture();
        assertThat(answer(fixture.store.forceRelease(fixture.key, 1))).isEqualTo(ReleaseOutcome.NOT_HELD);
    }

    @Test
    default void declaredCapabilitiesAreTested() {
        Map<LockCapability, Class<?>> contracts = Map.of(
                LockCapability.FAIR, FairContract.class,
                LockCapability.HINTS, HintsContract.class,
                LockCapability.LISTING, ListingContract.class,
                LockCapability.SEVERAL_KEYS, SeveralKeysContract.class,
                LockCapability.READ_WRITE, ReadWriteContract.class,
                LockCapability.RECALL, RecallContract.class);
        List<LockCapability> tested = contracts.entrySet().stream()
                .filter(contract -> contract.getValue().isInstance(this))
                .map(Map.Entry::getKey)
                .toList();

        assertThat(fixture().store.capabilities())
                .as(
                        "Capabilities of the store, compared with the contracts that %s implements",
                        getClass().getSimpleName())
                .containsExactlyInAnyOrderElementsOf(tested);
    }

    @Test
    default void waiterHasTheLockWhenItAsksAgainAfterTheRelease() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        Owner waiter = fixture.newBlockedWriter("p2");

        fixture.release(holder);

        fixture.eventually(() -> fixture.ask(waiter) instanceof Granted);
    }

    @Test
    default void processesSeeEachOther() {
        LockStoreFixture fixture = fixture();
        Owner first = fixture.newHolder("p1");
        LockStore other = fixture.open();
        AcquireCommand command = new AcquireCommand(fixture.key, owner("p2"), LEASE, 1, true, "test");

        assertThat(answer(other.acquire(command))).isInstanceOf(AcquireResult.Busy.class);
        fixture.release(first);
        assertThat(answer(other.acquire(command))).isInstanceOf(Granted.class);
    }

    @Test
    default void unusedDataIsRemoved() {
        LockStoreFixture fixture = fixture();
        Owner holder = owner("p1");
        Owner waiter = owner("p2");
        fixture.useShortOffers();
        fixture.take(holder, Duration.ofSeconds(1), 1);
        fixture.ask(waiter, SHORT_LEASE, 1);
        fixture.release(holder);
        fixture.take(waiter, Duration.ofMillis(300), 1);
        fixture.ask(owner("p3"), SHORT_LEASE, 1);
        fixture.endAllSessions();

        fixture.eventually(() -> fixture.leftovers().isEmpty());
    }

    @Test
    default void tokensGrowAfterCleanup() {
        LockStoreFixture fixture = fixture();
        Owner first = owner("p1");
        Granted before = fixture.take(first, SHORT_LEASE, 1);
        fixture.release(first);
        fixture.eventually(() -> fixture.leftovers().isEmpty());

        Granted after = fixture.take(owner("p2"));

        assertThat(after.firstToken()).isGreaterThan(before.lastToken());
    }
}
