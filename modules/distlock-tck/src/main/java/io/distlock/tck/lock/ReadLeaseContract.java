package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.SHORT_LEASE;
import static io.distlock.tck.lock.LockStoreFixture.answer;
import static io.distlock.tck.lock.LockStoreFixture.busy;
import static io.distlock.tck.lock.LockStoreFixture.granted;
import static io.distlock.tck.lock.LockStoreFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Additional {@link LockCapability#READ_WRITE} tests for stores in which each reader has its own lease, rather than a session. */
public interface ReadLeaseContract extends ReadWriteContract {

    @Test
    default void expiredReaderDoesNotBlockAWriter() {
        LockStoreFixture fixture = fixture();
        Owner gone = owner("p1");
        granted(fixture.askToRead(gone, SHORT_LEASE, true));
        Owner writer = fixture.newWaiter("p2");

        fixture.eventually(() -> fixture.ask(writer) instanceof Granted);

        assertThat(fixture.renew(gone)).matches(RenewalResult::isLost);
    }

    @Test
    default void expiredReaderDoesNotEndTheOthers() {
        LockStoreFixture fixture = fixture();
        granted(fixture.askToRead(owner("p1"), SHORT_LEASE, true));
        Owner living = owner("p2");
        granted(fixture.askToRead(living));

        fixture.eventually(
                () -> answer(fixture.store.inspect(fixture.key)).orElseThrow().holders() == 1);

        busy(fixture.tryOnce(owner("p3")));
        long start = fixture.nanoTime();
        assertThat(fixture.renew(living)).isEqualTo(RenewalResult.RENEWED);
        fixture.assertFullLease(start);
    }

    @Test
    default void offerToAReaderBlocksAWriter() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        Owner holder = fixture.newHolder("p1");
        busy(fixture.askToRead(owner("p2")));
        Owner writer = fixture.newBlockedWriter("p3");

        fixture.release(holder);

        busy(fixture.ask(writer));
    }

    @Test
    default void offerToADeadReaderExpires() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        fixture.useShortOffers();
        Owner holder = fixture.newHolder("p1");
        fixture.newBlockedReader("p2"); // never confirms its offer
        Owner writer = fixture.newBlockedWriter("p3");

        fixture.release(holder);

        fixture.eventually(() -> fixture.ask(writer) instanceof Granted);
    }

    @Test
    default void deadWriterAtTheHeadLetsReadersPass() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        Owner reading = owner("p1");
        granted(fixture.askToRead(reading));
        Owner dead = fixture.newBlockedWriter("p3");
        Owner late = fixture.newBlockedReader("p2");

        fixture.useShortOffersFor(dead.process());
        busy(fixture.ask(dead)); // its last request, which shortens the time for which it keeps its place

        fixture.eventually(() -> fixture.askToRead(late) instanceof Granted);

        assertThat(fixture.renew(reading)).isEqualTo(RenewalResult.RENEWED);
    }

    @Test
    default void unusedDataOfASharedLockIsRemoved() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        fixture.useShortOffers();
        Owner reader = owner("p1");
        Duration lease = Duration.ofSeconds(1);
        long start = fixture.nanoTime();
        granted(fixture.askToRead(reader, lease, true));
        granted(fixture.askToRead(owner("p2"), SHORT_LEASE, true));
        AcquireResult write = fixture.ask(owner("p3"), SHORT_LEASE, 1);
        AcquireResult read = fixture.askToRead(owner("p4"), SHORT_LEASE, true);
        if (write instanceof Granted || read instanceof Granted) {
            assertThat(fixture.since(start))
                    .as("Time until a waiter was granted the lock")
                    .isGreaterThanOrEqualTo(lease);
        }
        fixture.release(reader);

        fixture.eventually(() -> fixture.leftovers().isEmpty());
    }

    @Test
    default void writeTokenExceedsReadTokensAfterCleanup() {
        LockStoreFixture fixture = fixture();
        Owner reader = owner("p1");
        Granted read = granted(fixture.askToRead(reader, SHORT_LEASE, true));
        fixture.eventually(() -> fixture.leftovers().isEmpty());

        assertThat(fixture.take(owner("p2")).firstToken()).isGreaterThan(read.lastToken());
    }
}
