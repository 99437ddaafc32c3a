package io.distlock.txn.history;

import static io.distlock.txn.engine.LogFields.field;

import io.distlock.txn.TransactionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs one line for each outcome. Each kind of outcome has its own rate limit, above which lines are logged at DEBUG level. Thread-safe: the
 * windows are guarded by this object.
 */
final class OutcomeLog {

    static final int LINES_PER_WINDOW = 100;
    static final Duration WINDOW = Duration.ofSeconds(10);

    private record Window(long startNanos, long lines) {}

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<String, Window> windows = new HashMap<>();

    OutcomeLog(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    void write(RecentOutcome outcome) {
        write(outcome.kind().name(), outcome.kind().isDoubtful() ? Level.WARN : Level.INFO, () -> line(outcome));
    }

    void writeLaterCommit(TransactionId id, String name, String businessKey, Optional<String> traceId) {
        write(
                "COMMITTED_AFTER_ROLLBACK",
                Level.INFO,
                () -> "Transaction %s '%s' committed after a rollback:".formatted(id, name)
                        + field("businessKey", businessKey)
                        + field("traceId", traceId.orElse("")));
    }

    private void write(String kind, Level level, Supplier<String> line) {
        long number = count(kind);
        if (number == LINES_PER_WINDOW + 1) {
            log.warn(
                    "More than {} transactions had the outcome {} within {} s. For the rest of that time, they are logged at DEBUG level."
                            + " The endpoint 'transactions' still lists them as 'recent'",
                    LINES_PER_WINDOW,
                    kind,
                    WINDOW.toSeconds());
        }
        log.atLevel(number > LINES_PER_WINDOW ? Level.DEBUG : level)
                .addArgument(line)
                .log("{}");
    }

    private synchronized long count(String kind) {
        long now = nanoTime.getAsLong();
        return windows.merge(
                        kind,
                        new Window(now, 1),
                        (current, next) -> now - current.startNanos() < WINDOW.toNanos()
                                ? new Window(current.startNanos(), current.lines() + 1)
                                : next)
                .lines();
    }

    private static String line(RecentOutcome outcome) {
        return "Transaction %s'%s' %s:"
                        .formatted(
                                outcome.id().map(id -> id + " ").orElse(""),
                                outcome.name(),
                                outcome.kind().phrase())
                + field("businessKey", outcome.businessKey().orElse(""))
                + field("service", outcome.failure().service())
                + field("handler", outcome.failure().handler())
                + field("traceId", outcome.traceId().orElse(""))
                + field("cause", outcome.failure().cause());
    }
}
