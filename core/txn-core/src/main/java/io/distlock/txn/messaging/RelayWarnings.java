package io.distlock.txn.messaging;

import io.distlock.txn.Printable;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs at most one warning per minute, and the rest at DEBUG, because an outage fails many messages in the same way. Thread-safe. */
final class RelayWarnings {

    private static final Logger log = LoggerFactory.getLogger(MessageRelay.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final LongSupplier nanoTime;
    private volatile long nextNanos;

    RelayWarnings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.nextNanos = nanoTime.getAsLong();
    }

    void warn(String problem, Throwable failure) {
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        if (isDue()) {
            log.warn("{}: {}", problem, Printable.of(failure));
        }
        log.debug(problem, failure);
    }

    void warn(String problem) {
        if (isDue()) {
            log.warn(problem);
        }
    }

    private boolean isDue() {
        long now = nanoTime.getAsLong();
        if (now - nextNanos < 0 || Thread.currentThread().isInterrupted()) {
            return false;
        }
        nextNanos = now + INTERVAL.toNanos();
        return true;
    }
}
