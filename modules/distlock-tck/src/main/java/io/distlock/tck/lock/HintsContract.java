package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.answer;
import static io.distlock.tck.lock.LockStoreFixture.granted;
import static io.distlock.tck.lock.LockStoreFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import org.junit.jupiter.api.Test;

/**
 * Tests for {@link LockCapability#HINTS}: listeners are notified of waiters, forced releases and offers. Tests of offers are skipped unless
 * the store is also {@link LockCapability#FAIR}.
 */
public interface HintsContract extends LockStoreContract {

    @Test
    default void releaseNotifiesTheHeadOfTheQueue() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        RecordedHints hints = fixture.listen("p2");
        RecordedHints others = fixture.listen("p3");
        Owner holder = fixture.newHolder("p1");
        Owner waiter = fixture.newWaiter("p2");
        fixture.ask(owner("p3"));

        fixture.release(holder);

        fixture.eventually(() -> hints.has("offered", fixture.key, waiter));
        assertThat(others.hints()).noneMatch(hint -> hint.startsWith("offered"));
    }

    @Test
    default void holderIsNotifiedOfTheFirstWaiter() {
        LockStoreFixture fixture = fixture();
        RecordedHints hints = fixture.listen("p1");
        Owner holder = fixture.newHolder("p1");

        fixture.ask(owner("p2"));

        fixture.eventually(() -> hints.has("contended", fixture.key, holder));
    }

    @Test
    default void forcedReleaseNotifiesTheEvictedHolder() {
        LockStoreFixture fixture = fixture();
        Owner holder = owner("p1");
        RecordedHints hints = fixture.listen("p1");
        Granted granted = fixture.take(holder);

        answer(fixture.store.forceRelease(fixture.key, granted.firstToken()));

        fixture.eventually(() -> hints.has("revoked", fixture.key, holder));
    }

    @Test
    default void listenerThatThrowsReceivesTheNextHint() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        RecordedHints hints = fixture.listen("p2");
        LockStore stubborn = fixture.openFor("p1");
        RecordedHints second = new RecordedHints(() -> {
            throw new IllegalStateException("on purpose");
        });
        stubborn.listen("p1", second);
        fixture.awaitListening(second);
        Granted granted = fixture.take(owner("p1"));
        Owner waiter = fixture.newWaiter("p2");

        answer(fixture.store.forceRelease(fixture.key, granted.firstToken()));

        fixture.eventually(() -> second.hints().size() >= 2);
        fixture.eventually(() -> hints.has("offered", fixture.key, waiter));
    }
}
