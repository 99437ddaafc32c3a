package io.distlock.txn.messaging;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.tcc.OutboxTable;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the committed messages of a service. One thread calls {@link Run#run}, which does the loading, sending and deleting in
 * batches. Others call {@link #monitor} and {@link #guardLease}, which must also work while that thread waits for the database.
 * Thread-safe in this sense.
 */
public final class MessageRelay {

    /** How often {@link #guardLease} must be called. */
    public static final Duration GUARD_INTERVAL = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(MessageRelay.class);

    private static final int POLLS_PER_INTERVAL = 5;
    private static final Duration MONITOR_INTERVAL_MAX = Duration.ofSeconds(2);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(500);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SLOW_COUNT = Duration.ofMillis(50);
    private static final String SLOW_DATABASE =
            "The database took %d ms to count them. Look for a backup, a report or another long"
                    + " transaction, which makes it keep the rows of delivered messages. ";

    /** How many calls of {@link #monitor} share one search for rolled-back and abandoned rows. */
    private static final int MONITORS_PER_SEARCH = 15;

    private final String instance;
    private final MessageTables tables;
    private final MessageSender sender;
    private final Duration retryInterval;
    private final LongSupplier nanoTime;
    private final RandomGenerator random;
    private final RelayWarnings backlogWarnings;
    private volatile Problems problems = Problems.withDefaults();
    private final Semaphore signal = new Semaphore(0);

    private volatile @Nullable Run current;
    private volatile OutboxTable.Backlog backlog = new OutboxTable.Backlog(0, Duration.ZERO);

    /** Confined to the monitoring thread. */
    private long monitors;

    /** The value of {@link #monitors} after which the backlog is counted again. Confined to the monitoring thread. */
    private long nextCount;

    /**
     * Creates a relay that has not started.
     *
     * @param instance names this process in the errors of messages
     * @param random makes ids unique among all instances
     */
    public MessageRelay(
            String instance,
            MessageTables tables,
            MessageSender sender,
            Duration retryInterval,
            LongSupplier nanoTime,
            RandomGenerator random) {
        this.instance = instance;
        this.tables = tables;
        this.sender = sender;
        this.retryInterval = retryInterval;
        this.nanoTime = nanoTime;
        this.random = random;
        this.backlogWarnings = new RelayWarnings(nanoTime);
    }

    /** How often {@link #monitor} must be called. */
    public Duration monitorInterval() {
        return Collections.min(List.of(retryInterval.dividedBy(POLLS_PER_INTERVAL), MONITOR_INTERVAL_MAX));
    }

    /** What all instances have not delivered, as of the last count. After a slow one, {@link #monitor} skips counting for up to 30 s. */
    public OutboxTable.Backlog backlog() {
        return backlog;
    }

    /**
     * Begins to accept commits.
     *
     * @param threads for senders that block while a broker does not respond
     * @param sweeps searches for messages while that is slow; one thread suffices
     */
    public Run start(Executor threads, Executor sweeps) {
        Run run = new Run(threads, sweeps);
        current = run;
        return run;
    }

    /** Warns of a backlog about as old as the retry interval, and of abandoned messages. Blocks; call it from one thread at a time. */
    public void monitor() {
        try {
            boolean searches = monitors++ % MONITORS_PER_SEARCH == 0;

            if (monitors > nextCount) {
                countBacklog();
            }
            if (searches) {
                tables.messages().eraseRolledBack();
                tables.messages()
                        .reports()
                        .abandonedBranches()
                        .forEach((participant, branches) ->
                                problems.report(TccProblem.UNKNOWN_PARTICIPANT, new Detail(branches), participant));
            }
        } catch (Exception e) {
            backlogWarnings.warn("Undelivered messages cannot be read from the database; this is retried", e);
        }
    }

    /** Aborts the messages in flight if other instances may take them over. */
    public void guardLease() {
        Run run = current;
        if (run != null && run.parts.lanes().isLost()) {
            sender.abort();
        }
    }

    /** Announces lanes that have new messages. Does not block. */
    void committed(Collection<Long> lanes) {
        Run run = current;
        if (run != null) {
            run.parts.lanes().committed(lanes);
        }
    }

    /** Replaces the default actions of problems with those of an application. */
    public void reportTo(Problems application) {
        problems = application;
    }

    private void countBacklog() throws Exception {
        long started = nanoTime.getAsLong();
        OutboxTable.Backlog unmoved = tables.branches().backlog();
        OutboxTable.Backlog stored = tables.messages().reports().backlog();
        OutboxTable.Backlog found = new OutboxTable.Backlog(
                unmoved.size() + stored.size(), Collections.max(List.of(unmoved.age(), stored.age())));
        backlog = found;
        Duration took = Duration.ofNanos(nanoTime.getAsLong() - started);
        long skipped = took.multipliedBy(LaneFinder.DUTY_DIVISOR).dividedBy(monitorInterval());
        nextCount = monitors + Math.min(skipped, MONITORS_PER_SEARCH - 1);
        if (found.age().compareTo(retryInterval.minus(monitorInterval())) >= 0) {
            backlogWarnings.warn(
                    ("Committed messages are not being delivered in time: %s%d are pending, the oldest for %d ms. %sCheck the broker,"
                                    + " and the endpoint 'transactions' for errors and undecided transactions")
                            .formatted(
                                    found.isCapped() ? "at least " : "",
                                    found.size(),
                                    found.age().toMillis(),
                                    took.compareTo(SLOW_COUNT) < 0 ? "" : SLOW_DATABASE.formatted(took.toMillis())));
        }
    }

    private void wake() {
        if (signal.availablePermits() == 0) {
            signal.release();
        }
    }

    private Parts newParts(Executor threads, Executor sweeps, RelayWarnings warnings) {
        Dispatcher dispatcher = new Dispatcher(instance, sender, threads, this::wake, warnings);
        RelayContext context =
                new RelayContext(dispatcher, sender, retryInterval, this::wake, warnings, nanoTime, sweeps);
        return new Parts(
                dispatcher,
                new LaneSource(tables.messages(), context, random),
                new BranchMover(tables.branches(), tables.messages(), context));
    }

    /** What a run keeps in memory. It is replaced as a whole, because an error can leave it inconsistent. */
    private record Parts(Dispatcher dispatcher, LaneSource lanes, BranchMover mover) {

        List<MessageSource> sources() {
            return List.of(mover, lanes);
        }
    }

    /** The relay from one start to its stop. Confined to one thread, except for {@link #stop}. */
    public final class Run implements Runnable {

        private final RelayWarnings warnings = new RelayWarnings(nanoTime);
        private final RelayWarnings restartWarnings = new RelayWarnings(nanoTime);
        private final Executor threads;
        private final Executor sweeps;
        private volatile Parts parts;
        private volatile @Nullable Long stoppedNanos;
        private @Nullable Throwable failure;

        private Run(Executor threads, Executor sweeps) {
            this.threads = threads;
            this.sweeps = sweeps;
            this.parts = newParts(threads, sweeps, warnings);
        }

        /** Delivers messages until {@link #stop}, or until the thread is interrupted. */
        @Override
        public void run() {
            try {
                for (long wait = step(); !isFinished(); wait = step()) {
                    var unused = signal.tryAcquire(Math.min(wait, GUARD_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                close(parts);
            }
        }

        /** Makes {@link #run} return within about five seconds. What is not delivered by then stays for another instance. */
        public void stop() {
            stoppedNanos = nanoTime.getAsLong();
            wake();
        }

        /** Does the work that is due, and returns the nanoseconds until there is more. */
        long step() {
            try {
                restartAfterFailure();
                return work();
            } catch (RuntimeException | Error e) {
                failure = e; // handled in the next step, because there may be no memory now
                return PAUSE_AFTER_FAILURE.toNanos();
            }
        }

        private void restartAfterFailure() {
            Throwable cause = failure;
            if (cause != null) {
                Parts broken = parts;
                parts = newParts(threads, sweeps, warnings);
                failure = null;
                restartWarnings.warn(
                        "Message delivery has failed and starts again; some messages may be late or delivered twice",
                        cause);
                close(broken);
            }
        }

        private long work() {
            parts.dispatcher().run();
            long wait = Long.MAX_VALUE;
            for (MessageSource source : parts.sources()) {
                try {
                    wait = Math.min(wait, source.step());
                } catch (Exception | LinkageError e) {
                    warnings.warn("Messages cannot be read from or updated in the database; this is retried", e);
                    wait = Math.min(wait, PAUSE_AFTER_FAILURE.toNanos());
                }
            }
            return wait;
        }

        private boolean isFinished() {
            Long stopped = stoppedNanos;
            return stopped != null
                    && (nanoTime.getAsLong() - stopped >= DRAIN_TIMEOUT.toNanos()
                            || parts.sources().stream().allMatch(MessageSource::isIdle));
        }

        private void close(Parts closing) {
            if (!closing.dispatcher().isIdle()) {
                sender.abort();
            }
            for (MessageSource source : closing.sources()) {
                try {
                    source.close();
                } catch (Exception e) {
                    log.debug("The relay has stopped without the database; other instances take over", e);
                }
            }
        }
    }
}
