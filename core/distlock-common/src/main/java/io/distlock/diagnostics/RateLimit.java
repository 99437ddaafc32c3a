package io.distlock.diagnostics;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Limits the warnings about each subject to a number per minute. Thread-safe: guarded by itself. */
public final class RateLimit {

    /** Where a warning stands relative to its limit. */
    public enum Position {
        WITHIN,
        LAST,
        BEYOND
    }

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    private record Minute(long startNanos, long warnings) {}

    private final int perMinute;
    private final LongSupplier nanoTime;
    private final Map<String, Minute> minutes = new HashMap<>();

    public RateLimit(int perMinute, LongSupplier nanoTime) {
        this.perMinute = perMinute;
        this.nanoTime = nanoTime;
    }

    /** Counts a warning. The first one about a subject begins its minute. */
    public synchronized Position next(String subject) {
        long now = nanoTime.getAsLong();
        minutes.values().removeIf(minute -> now - minute.startNanos() >= MINUTE_NANOS);
        long number = minutes.merge(
                        subject,
                        new Minute(now, 1),
                        (current, first) -> new Minute(current.startNanos(), current.warnings() + 1))
                .warnings();
        if (number == perMinute) {
            return Position.LAST;
        }
        return number < perMinute ? Position.WITHIN : Position.BEYOND;
    }
}
