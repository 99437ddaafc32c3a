package io.distlock.lock.interceptor.optimistic;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockKey;
import io.distlock.lock.engine.WaitBudget;
import io.distlock.lock.interceptor.optimistic.RetryQueues.Turn;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** When an attempt waits, and when a key stops being contended. */
class RetryQueuesTests {

    private static final LockKey KEY = LockKey.of("stock");

    private final RetryQueues queues = new RetryQueues();

    @Test
    void contentionLastsWhileAttemptsAreQueued() {
        Turn retry = queues.enter(KEY, true);
        queues.enter(KEY, false);

        retry.end(true);

        assertThat(waits(queues.enter(KEY, false))).isTrue();
        assertThat(waits(queues.enter(LockKey.of("price"), false))).isFalse();
    }

    @Test
    void contentionEndsWithTheLastAttempt() {
        queues.enter(KEY, true).end(true);

        assertThat(waits(queues.enter(KEY, false))).isFalse();
    }

    @Test
    void contentionEndsWithAnAttemptThatDidNotTryToCommit() {
        Turn retry = queues.enter(KEY, true);
        queues.enter(KEY, false);

        retry.end(false);

        assertThat(waits(queues.enter(KEY, false))).isFalse();
    }

    @Test
    void interruptEndsTheWaitAndStaysSet() {
        queues.enter(KEY, true);
        Thread.currentThread().interrupt();

        queues.enter(KEY, false).await(Duration.ofDays(1), new WaitBudget(Duration.ofDays(1), () -> 0));

        assertThat(Thread.interrupted()).isTrue();
    }

    /** A turn that waits reads its budget, which is empty here. */
    private static boolean waits(Turn turn) {
        AtomicInteger readings = new AtomicInteger();
        WaitBudget budget = new WaitBudget(Duration.ZERO, readings::incrementAndGet);
        readings.set(0);
        turn.await(Duration.ofDays(1), budget);
        return readings.get() > 0;
    }
}
