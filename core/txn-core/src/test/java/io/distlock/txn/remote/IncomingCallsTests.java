package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.Completion;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.SubordinateTransaction;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IncomingCallsTests {

    private final Services services = new Services();
    private final IncomingCalls incomingCalls = new IncomingCalls(RemoteOptions.of("inventory"));

    @AfterEach
    void stop() {
        services.close();
    }

    @Test
    void workIsKnownUntilItEnds() {
        SubordinateTransaction work = work(1);

        assertThat(incomingCalls.begin(work, "2", 0)).isTrue();
        assertThat(incomingCalls.isWorkingOn(work.id(), "2")).isTrue();
        assertThat(incomingCalls.isWorkingOn(work.id(), "2.0000001")).isTrue();
        assertThat(incomingCalls.isWorkingOn(work.id(), "3")).isFalse();

        incomingCalls.end(work);
        incomingCalls.end(work);
        assertThat(incomingCalls.isWorkingOn(work.id(), "2")).isFalse();
        assertThat(incomingCalls.size()).isZero();
    }

    @Test
    void rolledBackBranchDoesNotBegin() {
        SubordinateTransaction work = work(1);
        incomingCalls.rollBack(work.id(), "2", 0);

        assertThat(incomingCalls.begin(work, "2", 1)).isFalse();
        assertThat(incomingCalls.begin(work(2), "2", 1)).isTrue();
    }

    @Test
    void workThatNeverEndsIsDroppedAfterItsDeadline() {
        for (int number = 1; number <= IncomingCalls.SWEPT_FROM; number++) {
            incomingCalls.begin(work(number), "2", 0);
        }
        services.clocks.pass(Duration.ofSeconds(5));

        incomingCalls.begin(work(5_000), "2", 0);

        assertThat(incomingCalls.size()).isEqualTo(1);
    }

    private SubordinateTransaction work(long number) {
        return new SubordinateTransaction(
                new BranchId(
                        new TransactionId("00000000000000a1", "00000000000000b2", number),
                        "2.0000001",
                        "http:inventory"),
                participant -> "2.0000001",
                new TransactionOptions("remote", Duration.ofSeconds(5), Completion.SYNC, true, false),
                services.ofInventory,
                () -> services.clocks.nanos);
    }
}
