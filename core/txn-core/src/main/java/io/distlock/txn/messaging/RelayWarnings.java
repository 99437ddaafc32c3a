package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.RateLimit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs at most one warning per minute, and the rest at DEBUG, because an outage fails many messages in the same way. Thread-safe. */
final class RelayWarnings {

    private static final Logger log = LoggerFactory.getLogger(MessageRelay.class);

    private final RateLimit rate;

    RelayWarnings(LongSupplier nanoTime) {
        this.rate = new RateLimit(1, nanoTime);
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
        return !Thread.currentThread().isInterrupted() && rate.next("") != RateLimit.Position.BEYOND;
    }
}
