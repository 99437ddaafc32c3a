package io.distlock.txn.autoconfigure.tcc;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.diagnostics.BackgroundJob;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.tcc.BranchTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/** Forgets branches that ended long ago and looks for abandoned ones, in all databases of participants, now and then. Thread-safe: guarded by itself. */
final class BranchCleaner implements SmartLifecycle, HealthDetails {

    private static final Logger log = LoggerFactory.getLogger(BranchCleaner.class);
    private static final int LIMIT = 1000;

    private final BranchTables tables;
    private final AbandonedBranches abandoned;
    private final Duration retention;
    private final Duration interval;
    private final BackgroundJob job =
            BackgroundJob.rare(log, "Table distlock_txn_branch grows because its cleanup fails");
    private @Nullable ScheduledThreadPoolExecutor thread;

    BranchCleaner(BranchTables tables, AbandonedBranches abandoned, Duration retention, Duration interval) {
        this.tables = tables;
        this.abandoned = abandoned;
        this.retention = retention;
        this.interval = interval;
    }

    /** The engines have started before, and with them the participants are known. */
    @Override
    public synchronized void start() {
        if (tables.isEmpty()) {
            return;
        }
        ScheduledThreadPoolExecutor started =
                new ScheduledThreadPoolExecutor(1, DaemonThreads.named("distlock-txn-cleaner"));
        started.scheduleWithFixedDelay(this::clean, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
        thread = started;
    }

    @Override
    public synchronized void stop() {
        if (thread != null) {
            thread.shutdownNow();
            thread = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return thread != null;
    }

    @Override
    public Map<String, Object> details() {
        return job.warning()
                .map(warning -> Map.<String, Object>of("cleanupFailure", warning))
                .orElseGet(Map::of);
    }

    /** A database that fails does not keep the others from being cleaned up. */
    private void clean() {
        List<Exception> failures = new ArrayList<>();
        try {
            abandoned.look(failures::add);
            tables.forEach(table -> purge(table, retention, LIMIT, failures::add));
        } catch (RuntimeException e) {
            failures.add(e);
        }
        if (failures.isEmpty()) {
            job.succeeded();
        } else if (!Thread.currentThread().isInterrupted()) {
            job.failed(Printable.of(failures.get(0)));
        }
    }

    /** Continues until the backlog is gone or the cleaner stops: a fixed number of batches would cap the sustainable transaction rate. */
    static void purge(BranchTable table, Duration retention, int batchSize, Consumer<Exception> onFailure) {
        try {
            while (!Thread.currentThread().isInterrupted() && table.purge(retention, batchSize) == batchSize) {
                log.debug("Deleted {} expired branches", batchSize);
            }
        } catch (Exception e) {
            onFailure.accept(e);
        }
    }
}
