package io.distlock.lock.jdbc;

import io.distlock.diagnostics.BackgroundJob;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes expired rows, including those of dead processes. Each pass covers the whole table, in pages that take turns with lock
 * operations. Thread-safe.
 */
final class Sweeper {

    private static final Logger log = LoggerFactory.getLogger(Sweeper.class);

    private final StepRunner steps;
    private final Duration interval;
    private final AtomicBoolean planned = new AtomicBoolean();
    private final BackgroundJob job = BackgroundJob.frequent(
            log, "Table " + LockTable.NAME + " grows because its expired rows cannot be deleted");

    Sweeper(StepRunner steps, Duration interval) {
        this.steps = steps;
        this.interval = interval;
    }

    /** To be called at every step that may leave a row. */
    void wake() {
        if (planned.compareAndSet(false, true)) {
            steps.runLater(this::sweep, interval);
        }
    }

    /** Present while passes keep failing. */
    Optional<String> warning() {
        return job.warning();
    }

    /** Starts a pass. */
    void sweep() {
        sweepAfter("");
    }

    private void sweepAfter(String id) {
        QueryStep<Optional<String>> page =
                new QueryStep<>("deletion of expired rows", (table, session) -> table.sweep(session, id));
        page.postpone(Duration.ZERO);
        steps.run(page).whenComplete((next, failure) -> {
            if (failure != null) {
                job.failed(failure);
                endPass();
            } else if (next.isPresent()) {
                sweepAfter(next.get());
            } else {
                job.succeeded();
                endPass();
            }
        });
    }

    private void endPass() {
        planned.set(false);
        steps.run(new QueryStep<>("check for remaining rows", LockTable::isEmpty))
                .whenComplete((empty, failure) -> {
                    if (failure != null || !empty) {
                        wake();
                    }
                });
    }
}
