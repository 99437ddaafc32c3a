package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.LEASE;
import static io.distlock.tck.lock.LockStoreFixture.answer;
import static io.distlock.tck.lock.LockStoreFixture.busy;
import static io.distlock.tck.lock.LockStoreFixture.granted;
import static io.distlock.tck.lock.LockStoreFixture.owner;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.RenewalResult;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests for {@link LockCapability#READ_WRITE}: readers share a lock and exclude writers. Tests of ordering and notifications are skipped
 * unless the store also declares {@link LockCapability#FAIR} or {@link LockCapability#HINTS}.
 *
 * @see ReadLeaseContract
 */
public interface ReadWriteContract extends LockStoreContract {

    @Test
    default void readersShareTheLock() {
        LockStoreFixture fixture = fixture();
        Granted first = granted(fixture.askToRead(owner("p1")));
        Granted second = granted(fixture.tryToRead(owner("p2")));

        assertThat(List.of(first, second)).allSatisfy(grant -> {
            assertThat(grant.firstToken()).isPositive().isEqualTo(grant.lastToken());
            assertThat(grant.contended()).isFalse();
            assertThat(grant.lease()).isPositive();
        });
        LockRecord record = answer(fixture.store.inspect(fixture.key)).orElseThrow();
        assertThat(record.shared()).isTrue();
        assertThat(record.holders()).isEqualTo(2);
        assertThat(record.holder()).isEqualTo("test");
        assertThat(record.leaseLeft()).isPositive();
    }

    @Test
    default void lockOfOneHolderIsNotShared() {
        LockStoreFixture fixture = fixture();
        fixture.take(owner("p1"));

        LockRecord record = answer(fixture.store.inspect(fixture.key)).orElseThrow();

        assertThat(record.shared()).isFalse();
        assertThat(record.holders()).isEqualTo(1);
    }

    @Test
    default void readersAndWritersExcludeEachOther() {
        LockStoreFixture fixture = fixture();
        Owner reader = owner("p2");
        Owner writer = fixture.newHolder("p1");

        busy(fixture.tryToRead(reader));
        fixture.release(writer);
        granted(fixture.tryToRead(reader));

        busy(fixture.tryOnce(writer));
        fixture.release(reader);
        granted(fixture.tryOnce(writer));
    }

    @Test
    default void writerHasTheLockWhenTheLastReaderHasLeft() {
        LockStoreFixture fixture = fixture();
        Owner first = fixture.newReader("p1");
        Owner second = fixture.newReader("p2");
        Owner writer = fixture.newBlockedWriter("p3");

        assertThat(fixture.release(first)).isEqualTo(ReleaseOutcome.RELEASED);
        busy(fixture.ask(writer));
        assertThat(fixture.release(first)).isEqualTo(ReleaseOutcome.NOT_HELD);
        busy(fixture.ask(writer));
        assertThat(fixture.release(second)).isEqualTo(ReleaseOutcome.RELEASED);

        fixture.eventually(() -> fixture.ask(writer) instanceof Granted);
        assertThat(fixture.renew(second)).matches(RenewalResult::isLost);
    }

    @Test
    default void readersQueueBehindAWaitingWriter() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        Owner late = owner("p3");
        Owner reading = fixture.newReader("p1");
        Owner writer = fixture.newBlockedWriter("p2");

        busy(fixture.askToRead(late));
        busy(fixture.tryToRead(owner("p4")));

        fixture.release(reading);
        busy(fixture.askToRead(late));
        fixture.eventually(() -> fixture.ask(writer) instanceof Granted);
        busy(fixture.askToRead(late));
        fixture.release(writer);
        fixture.eventually(() -> fixture.askToRead(late) instanceof Granted);
    }

    @Test
    default void readersAtTheHeadOfTheQueueGetTheLockTogetherAndThoseBehindAWriterDoNot() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        Owner holder = fixture.newHolder("p1");
        Owner first = fixture.newBlockedReader("p2");
        Owner second = fixture.newBlockedReader("p3");
        Owner writer = fixture.newBlockedWriter("p4");
        Owner third = fixture.newBlockedReader("p5");

        fixture.release(holder);

        fixture.eventually(() -> fixture.askToRead(second) instanceof Granted);
        fixture.eventually(() -> fixture.askToRead(first) instanceof Granted);
        busy(fixture.ask(writer));
        busy(fixture.askToRead(third));
        fixture.release(first);
        busy(fixture.ask(writer));
        fixture.release(second);
        fixture.eventually(() -> fixture.ask(writer) instanceof Granted);
        busy(fixture.askToRead(third));
        fixture.release(writer);
        fixture.eventually(() -> fixture.askToRead(third) instanceof Granted);
    }

    @Test
    default void writerThatGivesUpLetsReadersPass() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        Owner reading = fixture.newReader("p1");
        Owner writer = fixture.newBlockedWriter("p2");
        Owner late = fixture.newBlockedReader("p3");

        assertThat(fixture.release(writer)).isEqualTo(ReleaseOutcome.NOT_HELD);

        fixture.eventually(() -> fixture.askToRead(late) instanceof Granted);
        assertThat(fixture.renew(reading)).isEqualTo(RenewalResult.RENEWED);
    }

    @Test
    default void readersAreNotifiedOfAWaitingWriter() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.HINTS);
        RecordedHints hints = new RecordedHints();
        fixture.store.listen("p1", hints);
        fixture.awaitListening(hints);
        Owner reader = fixture.newReader("p1");

        busy(fixture.ask(owner("p2")));

        fixture.eventually(() -> hints.has("contended", fixture.key, reader));
    }

    @Test
    default void lastReaderWakesTheWriterAndTheWriterAllReaders() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        fixture.assume(LockCapability.HINTS);
        RecordedHints hints = new RecordedHints();
        fixture.store.listen("p1", hints);
        fixture.awaitListening(hints);
        Owner reading = fixture.newReader("p0");
        Owner writer = fixture.newBlockedWriter("p1");
        Owner first = fixture.newBlockedReader("p1");
        Owner second = fixture.newBlockedReader("p1");

        fixture.release(reading);
        fixture.eventually(() -> hints.has("offered", fixture.key, writer));
        assertThat(hints.has("offered", fixture.key, first)).isFalse();
        fixture.eventually(() -> fixture.ask(writer) instanceof Granted);
        fixture.release(writer);

        fixture.eventually(() -> hints.has("offered", fixture.key, first) && hints.has("offered", fixture.key, second));
        fixture.eventually(() -> fixture.askToRead(second) instanceof Granted);
        fixture.eventually(() -> fixture.askToRead(first) instanceof Granted);
    }

    @Test
    default void repeatedReadKeepsItsGrant() {
        LockStoreFixture fixture = fixture();
        Owner reader = owner("p1");
        Granted first = granted(fixture.askToRead(reader));

        Granted again = granted(fixture.askToRead(reader));

        assertThat(again.firstToken()).isGreaterThanOrEqualTo(first.firstToken());
        assertThat(answer(fixture.store.inspect(fixture.key)).orElseThrow().holders())
                .isEqualTo(1);
        assertThat(fixture.renew(reader)).isEqualTo(RenewalResult.RENEWED);
    }

    @Test
    default void renewalOfAReaderReportsWaiters() {
        LockStoreFixture fixture = fixture();
        fixture.assume(LockCapability.FAIR);
        Owner reader = fixture.newReader("p1");
        busy(fixture.ask(owner("p2")));

        fixture.eventually(() -> fixture.renew(reader) == RenewalResult.RENEWED_CONTENDED);
        assertThat(fixture.renew(owner("p1"))).matches(RenewalResult::isLost);
    }

    @Test
    default void tokensOfReadersAreBetweenThoseOfWriters() {
        LockStoreFixture fixture = fixture();
        Owner first = owner("p1");
        Granted firstWrite = fixture.take(first, LEASE, Math.min(1000, fixture.tokensMax()));
        fixture.release(first);
        Owner reader = owner("p2");
        Granted read = granted(fixture.askToRead(reader));
        fixture.release(reader);

        Granted secondWrite = fixture.take(owner("p3"));

        assertThat(read.firstToken()).isGreaterThanOrEqualTo(firstWrite.lastToken());
        assertThat(secondWrite.firstToken()).isGreaterThan(read.lastToken());
    }

    @Test
    default void tokensOfReadersGrowAlsoWithoutAWriteBefore() {
        LockStoreFixture fixture = fixture();
        Owner reader = owner("p1");
        Granted read = granted(fixture.askToRead(reader));
        fixture.release(reader);

        Granted write = fixture.take(owner("p2"), LEASE, Math.min(1000, fixture.tokensMax()));

        assertThat(write.firstToken()).isGreaterThan(read.lastToken());
    }

    @Test
    default void readThatIsKeptOutlivesItsRelease() {
        LockStoreFixture fixture = fixture();
        Owner reader = fixture.newReader("p1");

        assertThat(answer(fixture.store.release(fixture.key, reader, LEASE))).isEqualTo(ReleaseOutcome.RELEASED);

        busy(fixture.tryOnce(owner("p2")));
        granted(fixture.tryToRead(owner("p3")));
    }

    @Test
    default void readersAreEvicted() {
        LockStoreFixture fixture = fixture();
        RecordedHints hints = new RecordedHints();
        fixture.store.listen("p1", hints);
        if (fixture.has(LockCapability.HINTS)) {
            fixture.awaitListening(hints);
        }
        Owner reader = fixture.newReader("p1");
        granted(fixture.askToRead(owner("p2")));
        long token = answer(fixture.store.inspect(fixture.key)).orElseThrow().firstToken();

        assertThat(answer(fixture.store.forceRelease(fixture.key, token - 1))).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(answer(fixture.store.forceRelease(fixture.key, token))).isEqualTo(ReleaseOutcome.RELEASED);

        if (fixture.has(LockCapability.HINTS)) {
            fixture.eventually(() -> hints.has("revoked", fixture.key, reader));
        }
        assertThat(fixture.renew(reader)).matches(RenewalResult::isLost);
        fixture.eventually(() -> fixture.tryOnce(owner("p3")) instanceof Granted);
    }

    @Test
    default void manyReadersAreServed() {
        LockStoreFixture fixture = fixture();
        Owner holder = fixture.newHolder("p0");
        List<Owner> readers = IntStream.range(0, 150).mapToObj(i -> owner("p1")).toList();
        readers.forEach(reader -> busy(fixture.askToRead(reader)));

        fixture.release(holder);

        for (int i = readers.size() - 1; i >= 0; i--) {
            Owner reader = readers.get(i);
            fixture.eventually(() -> fixture.askToRead(reader) instanceof Granted);
        }
        readers.forEach(fixture::release);
        granted(fixture.tryOnce(owner("p2")));
    }
}
