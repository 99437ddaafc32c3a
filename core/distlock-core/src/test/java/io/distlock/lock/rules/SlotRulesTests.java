package io.distlock.lock.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Busy;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who is granted a lock, for how long, and with which fencing token. */
class SlotRulesTests {

    private static final LockKey KEY = LockKey.of("stock");
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration TICK = Duration.ofNanos(1000);
    private static final Owner A = new Owner("a", "1");
    private static final Owner B = new Owner("b", "1");
    private static final Owner C = new Owner("c", "1");

    private final List<String> hints = new ArrayList<>();
    private final SlotRules rules = new SlotRules(
            Duration.ZERO, SlotRules.OFFER, (hint, key, owner) -> hints.add(hint + " " + owner.process()));
    private final LockSlot slot = new LockSlot();
    private long now = 1_800_000_000_000_000L;

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void grantExcludesWritersForItsLease(LockMode mode) {
        hold(A, mode);

        assertHeldForExactly(LEASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void renewalExtendsTheLeaseAndKeepsTheToken(LockMode mode) {
        long token = hold(A, mode).lastToken();
        pass(LEASE.minus(TICK));

        assertThat(renew(A)).isEqualTo(RenewalResult.RENEWED);

        pass(TICK);
        assertThat(slot.lastToken(now)).isEqualTo(token);
        assertHeldForExactly(LEASE.minus(TICK));
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void renewalReportsWaiters(LockMode mode) {
        hold(A, mode);
        enqueue(B, LockMode.WRITE);

        assertThat(renew(A)).isEqualTo(RenewalResult.RENEWED_CONTENDED);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void expiredGrantCannotBeRenewed(LockMode mode) {
        hold(A, mode);
        pass(LEASE);

        assertThat(renew(A)).isEqualTo(RenewalResult.LOST);
        hold(B, mode);
        assertThat(renew(A)).isEqualTo(RenewalResult.TAKEN);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void releaseKeepsTheLockForTheRequestedTime(LockMode mode) {
        hold(A, mode);

        assertThat(release(A, Duration.ofSeconds(5))).isEqualTo(ReleaseOutcome.RELEASED);

        assertHeldForExactly(Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void releaseByAnotherOwnerAdmitsNoWaiter(LockMode mode) {
        hold(A, mode);
        enqueue(B, LockMode.WRITE);

        assertThat(release(C, Duration.ZERO)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(release(C, LEASE)).isEqualTo(ReleaseOutcome.NOT_HELD);

        assertThat(acquire(B, LockMode.WRITE, true)).isInstanceOf(Busy.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void offerReservesTheLockButCannotBeRenewedOrRevoked(LockMode mode) {
        long token = hold(A, LockMode.WRITE).lastToken();
        enqueue(B, mode);
        release(A, Duration.ZERO);

        assertThat(renew(B).isLost()).isTrue();
        assertThat(rules.forceRelease(slot, KEY, 0, now)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(rules.forceRelease(slot, KEY, token, now)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertHeldForExactly(SlotRules.OFFER);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void forcedReleaseNeedsATokenOfTheHolder(LockMode mode) {
        Granted granted = hold(A, mode);

        assertThat(rules.forceRelease(slot, KEY, granted.firstToken() - 1, now)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(rules.forceRelease(slot, KEY, granted.lastToken() + 1, now)).isEqualTo(ReleaseOutcome.NOT_HELD);

        assertHeldForExactly(LEASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void forcedReleaseNotifiesTheHolderAndOffersTheLock(LockMode mode) {
        Granted granted = hold(A, mode);
        enqueue(B, LockMode.WRITE);

        assertThat(rules.forceRelease(slot, KEY, granted.lastToken(), now)).isEqualTo(ReleaseOutcome.RELEASED);

        assertThat(hints).containsExactly("CONTENDED a", "REVOKED a", "OFFERED b");
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void expiredLockGoesToTheHeadOfTheQueue(LockMode newcomer) {
        hold(A, LockMode.WRITE);
        pass(LEASE.minus(TICK));
        enqueue(B, LockMode.WRITE);
        pass(TICK);

        assertThat(acquire(C, newcomer, false)).isInstanceOf(Busy.class);
        assertThat(slot.isOfferedTo(B, now)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void headOfTheQueueTakesAnExpiredLockAndLeavesTheQueue(LockMode mode) {
        hold(A, LockMode.WRITE);
        pass(LEASE.minus(TICK));
        enqueue(B, mode);
        pass(TICK);

        assertThat(hold(B, mode).contended()).isFalse();
        assertHeldForExactly(LEASE);
    }

    @Test
    void writerWaitsForTheLastReader() {
        hold(A, LockMode.READ);
        hold(B, LockMode.READ);
        enqueue(C, LockMode.WRITE);

        assertThat(release(A, Duration.ZERO)).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(slot.isOfferedTo(C, now)).isFalse();
        release(B, Duration.ZERO);
        assertThat(slot.isOfferedTo(C, now)).isTrue();
    }

    @Test
    void tokensIncreaseWhileTheClockDoesNot() {
        Granted first = hold(A, LockMode.WRITE);
        Granted second = hold(A, LockMode.WRITE);
        release(A, Duration.ZERO);
        Granted read = hold(B, LockMode.READ);

        assertThat(second.firstToken()).isEqualTo(first.lastToken() + 1);
        assertThat(read.firstToken()).isEqualTo(second.lastToken());
    }

    @Test
    void readerOfAForgottenLockGetsATokenBetweenEarlierAndLaterWriters() {
        long earlier = hold(A, LockMode.WRITE).lastToken();
        pass(LEASE);
        long read = hold(B, LockMode.READ).lastToken();
        release(B, Duration.ZERO);
        long later = hold(C, LockMode.WRITE).firstToken();

        assertThat(read).isStrictlyBetween(earlier, later);
    }

    @Test
    void waitingWriterBlocksOnlyNewReadersUntilItLeavesTheQueue() {
        hold(A, LockMode.READ);
        enqueue(B, LockMode.WRITE);
        enqueue(C, LockMode.READ);
        assertThat(hold(A, LockMode.READ).contended()).isTrue();

        release(B, Duration.ZERO);

        assertThat(hints).containsExactly("CONTENDED a", "OFFERED c");
    }

    @Test
    void forcedReleaseFreesALockWithoutWaiters() {
        rules.forceRelease(slot, KEY, hold(A, LockMode.WRITE).firstToken(), now);

        assertThat(renew(A)).isEqualTo(RenewalResult.LOST);
    }

    @Test
    void onlyTheHeadOfTheQueueRetriesWhenTheLeaseEnds() {
        hold(A, LockMode.WRITE);
        assertThat(acquire(C, LockMode.WRITE, false)).isEqualTo(new Busy(Duration.ofMillis(500)));
        assertThat(slot.queue()).isEmpty();
        pass(LEASE.minusMillis(100));

        assertThat(acquire(B, LockMode.WRITE, true)).isEqualTo(new Busy(Duration.ofMillis(101)));
        assertThat(acquire(C, LockMode.WRITE, true)).isEqualTo(new Busy(Duration.ofSeconds(1)));
    }

    private void assertHeldForExactly(Duration time) {
        pass(time.minus(TICK));
        assertThat(acquire(C, LockMode.WRITE, false)).isInstanceOf(Busy.class);
        pass(TICK);
        assertThat(acquire(C, LockMode.WRITE, false)).isInstanceOf(Granted.class);
    }

    private Granted hold(Owner owner, LockMode mode) {
        return (Granted) acquire(owner, mode, false);
    }

    private void enqueue(Owner owner, LockMode mode) {
        assertThat(acquire(owner, mode, true)).isInstanceOf(Busy.class);
    }

    private AcquireResult acquire(Owner owner, LockMode mode, boolean queue) {
        return rules.acquire(
                slot, new AcquireCommand(KEY, owner, LEASE, 10, queue, mode == LockMode.READ, "test"), now);
    }

    private RenewalResult renew(Owner owner) {
        return rules.renew(slot, new Renewal(KEY, owner, LEASE), now);
    }

    private ReleaseOutcome release(Owner owner, Duration keepFor) {
        return rules.release(slot, KEY, owner, keepFor, now);
    }

    private void pass(Duration time) {
        now += LockSlot.micros(time);
    }
}
