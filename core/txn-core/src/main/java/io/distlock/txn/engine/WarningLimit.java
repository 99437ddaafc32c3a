package io.distlock.txn.engine;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Limits one kind of warning to a few per participant and minute, because an outage makes all of a participant's branches fail alike. The
 * others are logged at DEBUG level. Thread-safe: guarded by itself.
 */
public final class WarningLimit {

    static final int PER_MINUTE = 5;

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    private record Minute(long startNanos, long warnings) {}

    private final LongSupplier nanoTime;
    private final Map<String, Minute> minutes = new HashMap<>();

    public WarningLimit(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Logs a warning about a participant. The last one within the limit says that others may follow at DEBUG level. */
    public void warn(Logger log, String participant, String message) {
        long number = count(participant);
        if (number < PER_MINUTE) {
            log.warn("{}", message);
        } else if (number == PER_MINUTE) {
            log.warn(
                    "{}. For up to a minute, further such warnings about '{}' are logged at DEBUG level. The endpoint 'transactions'"
                            + " lists the affected branches",
                    message,
                    participant);
        } else {
            log.debug("{}", message);
        }
    }

    private synchronized long count(String participant) {
        long now = nanoTime.getAsLong();
        minutes.values().removeIf(minute -> now - minute.startNanos() >= MINUTE_NANOS);
        return minutes.merge(
                        participant,
                        new Minute(now, 1),
                        (current, first) -> new Minute(current.startNanos(), current.warnings() + 1))
                .warnings();
    }
}
