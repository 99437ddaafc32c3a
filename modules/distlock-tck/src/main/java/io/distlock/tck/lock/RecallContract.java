package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.busy;
import static io.distlock.tck.lock.LockStoreFixture.owner;

import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.Owner;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests for {@link LockCapability#RECALL}: a holder is notified of a waiter immediately, rather than at the next poll.
 *
 * <p>The tests do not measure real time. If the store also polls for waiters as a fallback, make that interval longer than a test in {@link
 * LockStoreFixture#newStore}, so that only the notification can pass them.
 */
public interface RecallContract extends HintsContract {

    /** The holder sends no renewal, the waiter does not ask again, and a virtual clock stops before a poll would be due. */
    @Test
    default void holderIsNotifiedPromptly() {
        LockStoreFixture fixture = fixture();
        RecordedHints hints = fixture.listen("p1");
        Owner holder = fixture.newHolder("p1");

        busy(fixture.ask(owner("p2")));

        fixture.eventuallyOnStoppedClock(Duration.ofMillis(250), () -> hints.has("contended", fixture.key, holder));
    }
}
