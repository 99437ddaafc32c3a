package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.answer;
import static io.distlock.tck.lock.LockStoreFixture.busy;
import static io.distlock.tck.lock.LockStoreFixture.granted;
import static io.distlock.tck.lock.LockStoreFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests for {@link LockCapability#FAIR}: waiters are served in order, a released lock is offered to the first one, and dead ones are skipped. */
public interface FairContract extends LockStoreContract {

    @Test
    default void waitersAreServedInOrder() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        Owner first = fixture.newBlockedWriter("p2");
        Owner second = fixture.newBlockedWriter("p3");

        fixture.release(holder);
        busy(fixture.ask(second));
        Granted toFirst = granted(fixture.ask(first));
        fixture.release(first);
        Granted toSecond = granted(fixture.ask(second));

        assertThat(toFirst.contended()).isTrue();
        assertThat(toSecond.contended()).isFalse();
        assertThat(toSecond.firstToken()).isGreaterThan(toFirst.lastToken());
    }

    @Test
    default void attemptThatDoesNotQueueLeavesNoTrace() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        busy(fixture.tryOnce(owner("p2")));

        assertThat(answer(fixture.store.inspect(fixture.key)).orElseThrow().waitingProcesses())
                .isZero();
        assertThat(fixture.renew(holder)).isEqualTo(RenewalResult.RENEWED);
        fixture.release(holder);
        assertThat(fixture.tryOnce(owner("p3"))).isInstanceOf(Granted.class);
    }

    @Test
    default void askingAgainKeepsThePlace() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        Owner first = fixture.newWaiter("p2");
        fixture.ask(owner("p3"));
        fixture.ask(first);

        assertThat(answer(fixture.store.inspect(fixture.key)).orElseThrow().waitingProcesses())
                .isEqualTo(2);
        fixture.release(holder);
        assertThat(fixture.ask(first)).isInstanceOf(Granted.class);
    }

    @Test
    default void newcomerDoesNotBargeAfterRelease() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        Owner waiter = fixture.newWaiter("p2");

        fixture.release(holder);

        busy(fixture.tryOnce(owner("p3")));
        assertThat(fixture.tryOnce(waiter)).isInstanceOf(Granted.class);
    }

    @Test
    default void newcomerDoesNotBargeAfterExpiry() {
        LockStoreFixture fixture = fixture();
        Owner former = owner("p1");
        Granted grant = fixture.takeBriefly(former, 1);
        Owner waiter = fixture.newWaiter("p2");
        fixture.endLease(former);
        fixture.awaitEnd(grant);

        busy(fixture.tryOnce(owner("p3")));
        busy(fixture.ask(owner("p4")));
        assertThat(fixture.ask(waiter)).isInstanceOf(Granted.class);
    }

    @Test
    default void headTakesTheLockAfterExpiry() {
        LockStoreFixture fixture = fixture();
        Owner former = owner("p1");
        fixture.takeBriefly(former, 1);
        Owner waiter = fixture.newWaiter("p2");
        fixture.endLease(former);

        fixture.eventually(() -> fixture.ask(waiter) instanceof Granted);
    }

    @Test
    default void offerThatIsNotTakenExpires() {
        LockStoreFixture fixture = fixture();
        fixture.useShortOffers();
        Owner holder = fixture.newHolder("p1");
        Owner sleeper = fixture.newWaiter("p2");
        fixture.release(holder);

        fixture.eventually(() -> fixture.tryOnce(owner("p3")) instanceof Granted);

        busy(fixture.ask(sleeper));
    }

    @Test
    default void offerIsNotAGrant() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        Owner waiter = fixture.newWaiter("p2");
        fixture.release(holder);

        assertThat(fixture.renew(waiter)).matches(RenewalResult::isLost);
    }

    @Test
    default void offerThatIsGivenUpIsPassedOn() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        Owner first = fixture.newWaiter("p2");
        Owner second = fixture.newWaiter("p3");
        fixture.release(holder);

        assertThat(fixture.release(first)).isEqualTo(ReleaseOutcome.RELEASED);

        busy(fixture.tryOnce(first));
        assertThat(fixture.tryOnce(second)).isInstanceOf(Granted.class);
    }

    @Test
    default void waiterThatGivesUpLeavesTheQueue() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        Owner waiter = fixture.newWaiter("p2");

        assertThat(fixture.release(waiter)).isEqualTo(ReleaseOutcome.NOT_HELD);

        assertThat(answer(fixture.store.inspect(fixture.key)).orElseThrow().waitingProcesses())
                .isZero();
        fixture.release(holder);
        assertThat(fixture.tryOnce(owner("p3"))).isInstanceOf(Granted.class);
    }

    @Test
    default void deadHeadIsSkippedByTheRelease() {
        LockStoreFixture fixture = fixture();
        Owner dead = owner("p2");
        fixture.useShortOffersFor(dead.process());
        Owner holder = fixture.newHolder("p1");
        fixture.askBeforeCrash(dead);
        Owner living = fixture.newWaiter("p3");
        fixture.crashWaiter(dead, living);

        fixture.release(holder);

        busy(fixture.tryOnce(dead));
        assertThat(fixture.tryOnce(living)).isInstanceOf(Granted.class);
    }

    @Test
    default void deadHeadIsSkippedAfterExpiry() {
        LockStoreFixture fixture = fixture();
        fixture.useShortOffers();
        Owner former = owner("p1");
        fixture.takeBriefly(former, 1);
        fixture.ask(owner("p2"));
        Owner living = fixture.newWaiter("p3");
        fixture.endLease(former);

        fixture.eventually(() -> fixture.ask(living) instanceof Granted);
    }

    @Test
    default void renewalReportsWaiters() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p1");
        fixture.ask(owner("p2"));

        assertThat(fixture.renew(holder)).isEqualTo(RenewalResult.RENEWED_CONTENDED);
    }

    @Test
    default void waiterGetsLockAfterKeepFor() {
        LockStoreFixture fixture = fixture();
        Duration keepFor = Duration.ofSeconds(1);
        Owner holder = fixture.newHolder("p1");
        Owner waiter = fixture.newWaiter("p2");
        long start = fixture.nanoTime();

        answer(fixture.store.release(fixture.key, holder, keepFor));

        fixture.eventually(() -> fixture.ask(waiter) instanceof Granted);
        fixture.assertKept(keepFor, start);
    }

    @Test
    default void offeredLockNoLongerBelongsToFormerHolder() {
        LockStoreFixture fixture = fixture();
        Owner holder = owner("p1");
        Granted granted = fixture.take(holder);
        fixture.ask(owner("p2"));
        fixture.release(holder);

        fixture.awaitEnd(granted);
        assertThat(answer(fixture.store.inspect(fixture.key)).isPresent()).isEqualTo(fixture.inspectShowsOffers());
    }

    @Test
    default void forcedReleasePassesTheLockOn() {
        LockStoreFixture fixture = fixture();
        Granted granted = fixture.take(owner("p1"));
        Owner waiter = fixture.newWaiter("p2");

        answer(fixture.store.forceRelease(fixture.key, granted.firstToken()));

        busy(fixture.tryOnce(owner("p3")));
        assertThat(fixture.tryOnce(waiter)).isInstanceOf(Granted.class);
    }
}
