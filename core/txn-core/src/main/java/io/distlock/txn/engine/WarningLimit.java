package io.distlock.txn.engine;

import io.distlock.diagnostics.RateLimit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Limits one kind of warning to a few per participant and minute, because an outage makes all of a participant's branches fail alike. The
 * others are logged at DEBUG level. Thread-safe.
 */
public final class WarningLimit {

    static final int PER_MINUTE = 5;

    private final RateLimit rate;

    public WarningLimit(LongSupplier nanoTime) {
        this.rate = new RateLimit(PER_MINUTE, nanoTime);
    }

    /** Logs a warning about a participant. The last one within the limit says that others may follow at DEBUG level. */
    public void warn(Logger log, String participant, String message) {
        RateLimit.Position position = rate.next(participant);
        if (position == RateLimit.Position.WITHIN) {
            log.warn("{}", message);
        } else if (position == RateLimit.Position.LAST) {
            log.warn(
                    "{}. For up to a minute, further such warnings about '{}' are logged at DEBUG level. The endpoint 'transactions'"
                            + " lists the affected branches",
                    message,
                    participant);
        } else {
            log.debug("{}", message);
        }
    }
}
