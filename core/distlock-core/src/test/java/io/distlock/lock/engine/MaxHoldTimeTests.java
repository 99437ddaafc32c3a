package io.distlock.lock.engine;

import static io.distlock.lock.engine.EngineFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.ScriptedLockStore.Answer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MaxHoldTimeTests {

    private static final Duration MAX = Duration.ofSeconds(5);
    private static final LockRequest LIMITED = REQUEST.withMaxHoldTime(MAX);

    private final EngineFixture fixture = new EngineFixture();

    @ParameterizedTest
    @CsvSource({"EXCLUSIVE, PT0.1S", "EXCLUSIVE, PT30S", "EXCLUSIVE, PT95S", "READ, PT5S", "WRITE, PT5S"})
    void anotherProcessGetsTheLockAtTheLimit(LockMode mode, Duration max) {
        LockHandle held = fixture.acquire(REQUEST.withMode(mode).withMaxHoldTime(max));

        assertEndsAfter(max, held);
        fixture.requireNothingLeft();
    }

    @Test
    void limitAppliesToALeaseThatTheStoreChooses() {
        fixture.store.ownLease = Duration.ofMinutes(1);

        assertEndsAfter(MAX, fixture.acquire(LIMITED));
    }

    @Test
    void minimumHoldTimeDoesNotExtendTheLimit() {
        assertEndsAfter(MAX, fixture.acquire(LIMITED.withMinHoldTime(MAX)));
    }

    @Test
    void localWaiterGetsTheLockAtTheLimit() {
        LockHandle held = fixture.acquire(LIMITED);
        CompletableFuture<LockHandle> next = fixture.ask(REQUEST);

        fixture.pass(MAX);

        assertThat(fixture.got(next).fencingToken()).isGreaterThan(held.fencingToken());
        assertThat(held.isValid()).isFalse();
    }

    @Test
    void timeStartsAgainAtAHandOver() {
        LockHandle first = fixture.acquire(LIMITED);
        CompletableFuture<LockHandle> second = fixture.ask(LIMITED);
        fixture.pass(MAX.minusSeconds(1));

        first.release();

        assertEndsAfter(MAX, fixture.got(second));
        assertThat(fixture.store.acquires).hasSize(1);
    }

    @Test
    void limitDoesNotBindTheNextHolder() {
        LockHandle first = fixture.acquire(LIMITED);
        CompletableFuture<LockHandle> second = fixture.ask(REQUEST);

        first.release();
        fixture.pass(Duration.ofMinutes(5));

        assertThat(fixture.got(second).isValid()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"EXCLUSIVE", "READ"})
    void waitForALaterLockDoesNotCount(LockMode mode) {
        LockKey later = LockKey.of("stock", "sku-2");
        LockEngine other = fixture.otherEngine();
        LockHandle blocker = fixture.acquire(other, LockRequest.of(later));
        CompletableFuture<LockHandle> both =
                fixture.ask(LIMITED.withMode(mode).withKeys(List.of(REQUEST.key(), later)));
        fixture.pass(MAX.multipliedBy(2));

        blocker.release();

        assertEndsAfter(MAX, fixture.got(both), other);
        fixture.requireNothingLeft();
    }

    @ParameterizedTest
    @CsvSource({"PT1S", "PT1M"})
    @SuppressWarnings("try")
    void reentrantCallKeepsTheOuterLimit(Duration innerMax) {
        LockHandle outer = fixture.acquire(LIMITED);

        LockHandle inner;
        try (var ignored = outer.bind()) {
            inner = fixture.acquire(REQUEST.withMaxHoldTime(innerMax));
        }

        assertEndsAfter(MAX, inner);
    }

    @Test
    void holderKnowsTheLossWithoutTheTimer() {
        LockHandle held = fixture.acquire(LIMITED);
        fixture.process.pauseFor(MAX.multipliedBy(2));

        fixture.pass(MAX);

        assertThat(held.isValid()).isFalse();
    }

    @Test
    void failedReleaseIsRetried() {
        fixture.acquire(LIMITED);
        CompletableFuture<LockHandle> next = fixture.ask(fixture.otherEngine(), REQUEST);
        fixture.store.toRelease = Answer.UNKNOWN_AND_LOST;
        fixture.pass(MAX);

        fixture.store.toRelease = Answer.AT_ONCE;
        fixture.pass(Duration.ofSeconds(1));

        assertThat(next).isCompleted();
    }

    @Test
    void leaseThatExpiresFirstIsTheReason() {
        LockHandle held = fixture.acquire(REQUEST.withMaxHoldTime(Duration.ofSeconds(50)));
        fixture.process.pauseFor(Duration.ofMinutes(1));

        fixture.pass(Duration.ofMinutes(2));

        assertThat(LockLostReason.of(held)).isEqualTo(LockLostReason.PROCESS_STALLED);
    }

    @ParameterizedTest
    @EnumSource(names = {"EXCLUSIVE", "READ", "WRITE"})
    @SuppressWarnings("try")
    void suspendedLimitOfSeveralReenteredLocksResumesWithTheTimeLeft(LockMode mode) {
        LockRequest both = LIMITED.withMode(mode).withKeys(List.of(REQUEST.key(), LockKey.of("stock", "sku-2")));
        LockHandle outer = fixture.acquire(both);
        fixture.pass(Duration.ofSeconds(1));
        try (var ignored = outer.bind()) {
            HoldLimit.setPending(fixture.acquire(both), "first", true);
        }
        HoldLimit.setPending(outer, "second", true);

        HoldLimit.setPending(outer, "second", false);
        HoldLimit.setPending(outer, "second", false);
        fixture.pass(Duration.ofMinutes(5));
        HoldLimit.setPending(outer, "first", false);

        assertEndsAfter(MAX.minusSeconds(1), outer);
    }

    @Test
    void suspensionThatEndsBeforeTheLimitDoesNotMoveIt() {
        LockHandle held = fixture.acquire(LIMITED);
        HoldLimit.setPending(held, "commit", true);
        fixture.pass(Duration.ofSeconds(1));

        HoldLimit.setPending(held, "commit", false);

        assertEndsAfter(MAX.minusSeconds(1), held);
    }

    @Test
    void suspensionDoesNotReviveALockOrPassToTheNextHolder() {
        LockHandle first = fixture.acquire(LIMITED);
        CompletableFuture<LockHandle> next = fixture.ask(LIMITED);
        HoldLimit.setPending(first, "commit", true);
        first.release();
        LockHandle second = fixture.got(next);
        fixture.process.pauseFor(MAX.multipliedBy(2));

        fixture.pass(MAX);
        HoldLimit.setPending(second, "late", true);

        assertThat(second.isValid()).isFalse();
    }

    private void assertEndsAfter(Duration max, LockHandle held) {
        assertEndsAfter(max, held, fixture.otherEngine());
    }

    private void assertEndsAfter(Duration max, LockHandle held, LockEngine other) {
        Duration moment = Duration.ofMillis(1);
        CompletableFuture<LockHandle> next = fixture.ask(other, REQUEST);
        fixture.pass(max.minus(moment));
        assertThat(next).isNotDone();
        assertThat(held.remainingLease()).isEqualTo(moment);

        fixture.pass(moment);
        fixture.got(next).release();
        assertThat(LockLostReason.of(held)).isEqualTo(LockLostReason.MAX_HOLD_TIME);
    }
}
