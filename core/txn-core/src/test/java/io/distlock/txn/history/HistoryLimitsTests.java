package io.distlock.txn.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.TransactionId;
import io.distlock.txn.conflict.Failure;
import io.distlock.txn.history.RecentOutcome.Kind;
import io.distlock.txn.history.RecentOutcome.LaterCommit;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class HistoryLimitsTests {

    @Test
    void rollbacksDisplaceOnlyOlderRollbacks() {
        RecentOutcomes recent = new RecentOutcomes();
        recent.add(outcome(Kind.IN_DOUBT, -1));

        IntStream.range(0, 3000).forEach(key -> recent.add(outcome(Kind.ROLLED_BACK, key)));

        assertThat(recent.newestFirst())
                .hasSize(RecentOutcomes.CAPACITY + 1)
                .startsWith(outcome(Kind.ROLLED_BACK, 2999))
                .endsWith(outcome(Kind.ROLLED_BACK, 2000), outcome(Kind.IN_DOUBT, -1));
    }

    @Test
    void keyIsForgottenWithItsLastRollback() {
        RecentOutcomes recent = new RecentOutcomes();
        LaterCommit commit = new LaterCommit(TransactionId.parse("00000000000000a1-00000000000000b2-3"), Instant.EPOCH);
        IntStream.of(0, 1, 1).forEach(key -> recent.add(outcome(Kind.ROLLED_BACK, key)));

        IntStream.rangeClosed(2, RecentOutcomes.CAPACITY).forEach(key -> recent.add(outcome(Kind.ROLLED_BACK, key)));

        assertThat(recent.committed("place", "order-0", commit)).isFalse();
        assertThat(recent.committed("place", "order-1", commit)).isTrue();
    }

    @Test
    void linesAboveTheLimitAreAnnouncedAndLoggedAtDebugLevel() {
        Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
        AtomicLong now = new AtomicLong();
        OutcomeLog log = new OutcomeLog(new SubstituteLogger("outcomes", lines, false), now::get);

        IntStream.range(0, OutcomeLog.LINES_PER_WINDOW + 2).forEach(key -> log.write(outcome(Kind.ROLLED_BACK, key)));
        log.write(outcome(Kind.IN_DOUBT, 0));
        now.set(OutcomeLog.WINDOW.toNanos());
        log.write(outcome(Kind.ROLLED_BACK, 0));

        assertThat(lines)
                .extracting(SubstituteLoggingEvent::getLevel)
                .endsWith(Level.INFO, Level.WARN, Level.DEBUG, Level.DEBUG, Level.WARN, Level.INFO);
    }

    private static RecentOutcome outcome(Kind kind, int key) {
        return new RecentOutcome(
                Optional.empty(),
                "place",
                Optional.of("order-" + key),
                kind,
                Instant.EPOCH,
                new Failure("stock", "POST /deduct", "Sold out"),
                Optional.empty(),
                Optional.empty());
    }
}
