package io.distlock.lock.engine;

import static io.distlock.lock.engine.EngineFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.ScriptedLockStore.Answer;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.spi.ForwardingLockStore;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A lock that its process keeps between calls. */
class KeptLockTests {

    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final LockRequest KEPT = REQUEST.withKeepIdle(IDLE);
    private static final LockRequest ONCE = KEPT.withWaitTime(Duration.ZERO);

    private final EngineFixture fixture = new EngineFixture();

    @Test
    void nextCallTakesItWithoutTheStore() {
        LockHandle first = fixture.acquire(KEPT);
        first.release();
        int steps = fixture.store.steps();

        LockHandle second = fixture.acquire(ONCE);

        assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
        assertThat(first.isValid()).isFalse();
        assertThat(fixture.store.steps()).isEqualTo(steps);
        assertThat(fixture.listener.told).containsExactly("acquired", "released after PT0S", "handed over");
    }

    @Test
    void itIsShownAsKeptAndHeldByNobody() {
        fixture.acquire(KEPT).release();

        assertThat(fixture.engine.locks()).singleElement().satisfies(lock -> {
            assertThat(lock.state()).isEqualTo(LockState.KEPT);
            assertThat(lock.holder()).isEmpty();
            assertThat(lock.holders()).isZero();
        });
    }

    @Test
    void itIsGivenBackWhenNobodyWantedItForLongEnough() {
        fixture.acquire(KEPT).release();
        fixture.pass(IDLE.minusSeconds(1));
        fixture.acquire(KEPT).release();

        fixture.pass(IDLE.minusMillis(1));
        assertThat(inStore()).isPresent();
        fixture.pass(Duration.ofMillis(1));

        assertThat(inStore()).isEmpty();
        assertThat(fixture.store.acquires).hasSize(1);
        fixture.requireNothingLeft();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OPTIMISTIC")
    void anotherProcessGetsItAtOnce(LockMode mode) {
        fixture.acquire(KEPT).release();

        LockHandle other = fixture.acquire(fixture.otherEngine(), REQUEST.withMode(mode));

        assertThat(other.isValid()).isTrue();
        assertThat(fixture.engine.locks()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OPTIMISTIC")
    void anotherProcessGetsItAtOnceWhichTriesOnce(LockMode mode) {
        LockHandle first = fixture.acquire(KEPT);
        first.release();

        LockHandle other = fixture.acquire(fixture.otherEngine(), ONCE.withMode(mode));

        assertThat(other.isValid()).isTrue();
        assertThat(other.fencingToken()).isGreaterThanOrEqualTo(first.fencingToken());
    }

    @Test
    void readersOfTheSameProcessGetItToo() {
        fixture.acquire(KEPT).release();

        assertThat(fixture.acquire(ONCE.withMode(LockMode.READ)).isValid()).isTrue();
    }

    @Test
    void whoTriesOnceIsRefusedSoonWhileSomebodyWorksUnderIt() {
        LockHandle held = fixture.acquire(KEPT);

        CompletableFuture<LockHandle> other = fixture.ask(fixture.otherEngine(), ONCE);
        CompletableFuture<LockHandle> here = fixture.ask(ONCE);
        assertThat(here).isCompletedExceptionally();
        fixture.pass(Duration.ofMillis(100));

        assertThatThrownBy(other::join).hasCauseInstanceOf(LockNotAcquiredException.class);
        assertThat(inStore()).hasValueSatisfying(record -> assertThat(record.waitingProcesses())
                .isZero());
        held.release();
        assertThat(inStore()).isEmpty();
    }

    @Test
    void itIsNotKeptWhileOtherProcessesWait() {
        LockHandle held = fixture.acquire(KEPT);
        CompletableFuture<LockHandle> other = fixture.ask(fixture.otherEngine(), KEPT);

        held.release();

        assertThat(fixture.got(other).isValid()).isTrue();
    }

    @Test
    void hintThatOvertakesTheGrantCounts() {
        fixture.store.toAcquire = Answer.LATE;
        CompletableFuture<LockHandle> first = fixture.ask(KEPT);
        CompletableFuture<LockHandle> other = fixture.ask(fixture.otherEngine(), KEPT);
        fixture.pass(fixture.store.delay);

        fixture.got(first).release();

        assertThat(fixture.got(other).isValid()).isTrue();
    }

    @Test
    void itIsRenewedAsLongAsItIsKept() {
        fixture.acquire(KEPT.withLeaseTime(Duration.ofSeconds(3)).withMaxHoldTime(Duration.ofSeconds(1)))
                .release();
        fixture.pass(IDLE.minusSeconds(1));

        LockHandle next = fixture.acquire(KEPT.withLeaseTime(Duration.ofSeconds(3)));

        assertThat(next.remainingLease()).isGreaterThan(Duration.ofMillis(1500));
        assertThat(fixture.store.acquires).hasSize(1);
    }

    @Test
    void lossWhileItIsKeptConcernsNobody() {
        fixture.acquire(KEPT).release();
        LockRecord record = inStore().orElseThrow();
        fixture.memory.forceRelease(REQUEST.key(), record.firstToken());
        fixture.settle();

        LockHandle next = fixture.acquire(KEPT);

        assertThat(next.fencingToken()).isGreaterThan(record.lastToken());
        assertThat(fixture.listener.told).containsExactly("acquired", "released after PT0S", "acquired");
    }

    @Test
    void itIsNotUsedAfterItsLease() {
        fixture.acquire(KEPT).release();
        fixture.process.pause();
        fixture.pass(Duration.ofSeconds(29));
        CompletableFuture<LockHandle> next = fixture.engine.acquireAsync(KEPT).toCompletableFuture();
        fixture.process.resume();

        assertThat(fixture.got(next).remainingLease()).isGreaterThan(Duration.ofSeconds(26));
        assertThat(fixture.store.acquires).hasSize(2);
    }

    @Test
    void longerLeaseIsAskedFor() {
        fixture.acquire(KEPT.withLeaseTime(Duration.ofSeconds(1))).release();

        assertThat(fixture.acquire(KEPT).remainingLease()).isGreaterThan(Duration.ofSeconds(26));
    }

    @Test
    void tokensGrowAndAreReservedInBlocksThatDoNotOvertakeTheClock() {
        List<Long> tokens = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            LockHandle handle = fixture.acquire(KEPT);
            tokens.add(handle.fencingToken());
            handle.release();
            fixture.pass(Duration.ofNanos(20_000));
        }

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(fixture.store.acquires).hasSizeLessThan(10);
        assertThat(inStore().orElseThrow().lastToken())
                .isLessThanOrEqualTo(fixture.simulation.time().nanoTime() / 1000 + EngineFixture.EPOCH_MICROS);
    }

    @Test
    void severalLocksAreKeptToo() {
        LockRequest several = LockRequest.keys(
                        "stock", IntStream.range(0, 100).boxed().toList())
                .withKeepIdle(IDLE);
        fixture.acquire(several).release();
        int steps = fixture.store.steps();

        fixture.acquire(several).release();
        assertThat(fixture.store.steps()).isEqualTo(steps);
        fixture.acquire(fixture.otherEngine(), several.withWaitTime(Duration.ZERO));

        assertThat(fixture.engine.locks()).isEmpty();
    }

    @Test
    void processKeepsThousandLocksAtMost() {
        for (int i = 0; i < 1_010; i++) {
            fixture.acquire(KEPT.withKeys(List.of(LockKey.of("stock", i)))).release();
        }

        assertThat(fixture.engine.locks()).hasSize(1_000);
        fixture.pass(IDLE);
        fixture.requireNothingLeft();
    }

    @Test
    void engineThatStopsGivesItBack() {
        fixture.acquire(KEPT).release();
        LockHandle held = fixture.acquire(KEPT.withKeys(List.of(LockKey.of("stock", "held"))));

        fixture.engine.close();
        assertThat(inStore()).isEmpty();
        held.release();

        fixture.requireNothingLeft();
    }

    @Test
    void itIsGivenBackToStoreThatCannotTellTheHolderAtOnce() {
        MemoryLockStore store = MemoryLockStore.create();
        LockEngine engine = LockEngine.start(new ForwardingLockStore(store) {
            @Override
            public Set<LockCapability> capabilities() {
                return Set.of(LockCapability.HINTS);
            }
        });
        Problems problems = Problems.withDefaults();
        List<Problem> reported = new ArrayList<>();
        problems.counts().observe((key, count) -> reported.add(key.problem()));
        engine.reportTo(problems);

        engine.acquire(KEPT).release();

        assertThat(store.inspect(REQUEST.key()).toCompletableFuture().join()).isEmpty();
        assertThat(reported).containsExactly(LockProblem.KEEP_IDLE_UNSUPPORTED);
        engine.close();
    }

    private Optional<LockRecord> inStore() {
        return Objects.requireNonNull(
                fixture.memory.inspect(REQUEST.key()).toCompletableFuture().join());
    }
}
