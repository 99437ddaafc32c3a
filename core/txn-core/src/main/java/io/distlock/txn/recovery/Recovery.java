package io.distlock.txn.recovery;

import io.distlock.concurrent.Stages;
import io.distlock.diagnostics.BackgroundJob;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.OwnerListing;
import io.distlock.txn.spi.DecisionLogListener;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.spi.Owner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes transactions whose coordinator is gone, removes leftovers of this process from the log, and finds the decision for branches in
 * doubt. Runs in every process, one pass at a time, and keeps no durable state: any process with the same participants does the same work.
 *
 * <p>Thread-safe: guarded by itself.
 */
public final class Recovery implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Recovery.class);
    private static final Duration AFTER_HINT = Duration.ofMillis(200);

    private final EngineSetup setup;
    private final RecoveryOptions options;
    private final Predicate<TransactionId> isOpenHere;
    private final OwnerRecovery owners;
    private final OwnerSchedule visits;
    private final InDoubtResolver inDoubt;
    private final Optional<ForeignLogs> foreignLogs;
    private final Optional<ForeignLogRecovery> foreign;
    private final FailingBranches failures = new FailingBranches();
    private final MissingDecisions missing = new MissingDecisions();
    private final BackgroundJob job =
            BackgroundJob.frequent(log, "Recovery keeps failing, so branches may stay in doubt and keep their locks");
    private volatile RecoveryReport report = RecoveryReport.NONE;
    private @Nullable Future<?> next;
    private boolean running;
    private boolean hinted;
    private boolean started;

    /**
     * Creates the recovery that runs beside a coordinator.
     *
     * @param setup the same as the engine's
     * @param isOpenHere whether the engine still works on a transaction
     * @param isOverdue whether the deadline of a branch in doubt has certainly passed, so that its coordinator, which may live, has made up
     *     its mind or never will commit
     * @param foreignLogs the logs in which other services decide. A {@link #pass} starts to resolve their branches, but does not wait
     */
    public Recovery(
            EngineSetup setup,
            RecoveryOptions options,
            Predicate<TransactionId> isOpenHere,
            Predicate<BranchId> isOverdue,
            Optional<ForeignLogs> foreignLogs) {
        this.foreignLogs = foreignLogs;
        this.foreign =
                foreignLogs.map(logs -> new ForeignLogRecovery(setup, options, logs, failures, missing, isOverdue));
        this.setup = setup;
        this.options = options;
        this.isOpenHere = isOpenHere;
        BranchNotifier notifier = new BranchNotifier(setup, failures);
        this.owners = new OwnerRecovery(setup, new DecisionRecovery(setup, options.keepUnconfirmed(), notifier));
        this.visits = new OwnerSchedule(options, setup.runtime().nanoTime());
        this.inDoubt = new InDoubtResolver(setup, options, isOpenHere, isOverdue, notifier, missing);
        setup.log().listen(new DecisionLogListener() {
            @Override
            public void ownerGone() {
                hint();
            }
        });
    }

    /** Begins passes, the first one at once. */
    public synchronized void start() {
        started = true;
        schedule(Duration.ZERO);
    }

    /** Ends passes; one that runs goes on by itself to its end. */
    @Override
    public synchronized void close() {
        started = false;
        if (next != null) {
            next.cancel(false);
        }
    }

    /** What the last pass saw. */
    public RecoveryReport report() {
        return report;
    }

    /** Returns how many decisions of this process and of stopped ones are kept as unconfirmed. Does not block. */
    public int unconfirmedDecisions() {
        return visits.kept();
    }

    /** Whether an incarnation has ended, and all its remaining decisions are known to be unconfirmed. Does not block. */
    public boolean hasOnlyUnconfirmed(String incarnation) {
        return visits.hasOnlyKept(incarnation);
    }

    /** Returns why recovery in this process cannot finish the branch; empty if it has not failed here. Does not block. */
    public Optional<BranchFailure> failure(BranchId branch) {
        return failures.find(branch);
    }

    /** Returns why another service's log or a copied log yields no decision for a transaction; empty if it has not failed. Does not block. */
    public Optional<MissingDecision> missingDecision(TransactionId transaction) {
        return missing.find(transaction);
    }

    /** Makes a pass now, in addition to those that are scheduled. Never exceptional: failures are in the report. */
    public CompletionStage<RecoveryReport> pass() {
        failures.beginPass();
        RecoveryFindings findings = new RecoveryFindings(
                id -> foreignLogs.filter(logs -> logs.hasOwner(id)).isPresent());
        return setup.log()
                .incarnation()
                .thenCompose(mine -> OwnerListing.of(setup.log()).thenCompose(all -> pass(mine, all, findings)))
                .handle((done, failure) -> {
                    if (failure != null) {
                        findings.failed(failure);
                    }
                    RecoveryReport seen =
                            findings.report(setup.runtime().wallClock().instant());
                    seen.failure().ifPresentOrElse(why -> job.failed(Printable.of(why, 500)), job::succeeded);
                    report = seen;
                    return seen;
                });
    }

    private CompletionStage<Void> pass(Incarnation mine, List<Owner> all, RecoveryFindings findings) {
        CompletableFuture<?> recovered = Stages.all(visits.select(all, mine.id()), owner -> (owner.alive()
                        ? owners.sweep(mine.id(), transaction -> !isOpenHere.test(transaction), findings)
                        : owners.finish(owner.incarnation(), findings))
                .thenAccept(remaining -> visits.visited(owner, remaining))
                .exceptionally(failure -> {
                    findings.failed(failure);
                    return null;
                }));

        return recovered
                .thenCompose(done -> inDoubt.resolve(mine.log(), all, findings))
                .thenRun(() -> foreign.ifPresent(recovery -> recovery.startPasses(mine.log(), findings.inDoubt())));
    }

    private synchronized void hint() {
        if (running) {
            hinted = true;
        } else if (started) {
            schedule(AFTER_HINT);
        }
    }

    private void run() {
        synchronized (this) {
            if (running || !started) {
                return;
            }
            running = true;
            hinted = false;
        }
        pass().whenComplete((seen, failure) -> ended());
    }

    private synchronized void ended() {
        running = false;
        if (started) {
            boolean continues = visits.hasBacklog() && report.failure().isEmpty();
            schedule(hinted || continues ? AFTER_HINT : jittered(options.interval()));
        }
    }

    private synchronized void schedule(Duration delay) {
        if (next != null) {
            next.cancel(false);
        }
        try {
            next = setup.runtime().timer().schedule(this::run, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("Recovery ends with its timer", e);
        }
    }

    // half to one and a half, so that the processes of a service do not all look at the same moment
    private Duration jittered(Duration mean) {
        return Duration.ofNanos(mean.toNanos() / 2 + setup.runtime().random().nextLong(mean.toNanos() + 1));
    }
}
