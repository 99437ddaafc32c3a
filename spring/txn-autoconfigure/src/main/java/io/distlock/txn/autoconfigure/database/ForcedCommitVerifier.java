package io.distlock.txn.autoconfigure.database;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.BackgroundJob;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.CopiedLogException;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.xa.ForcedOutcomes;
import io.distlock.txn.xa.XaParticipant;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the commits that operators have forced on XA branches with the initiator's log, once that responds again. An initiator that
 * crashed before its decision sends no command, so nothing else would notice the contradiction. Thread-safe.
 */
public final class ForcedCommitVerifier implements TransactionEngineCustomizer, HealthDetails, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ForcedCommitVerifier.class);

    private final XaResources resources;
    private final Duration interval;
    private final Duration patience;
    private final InstantSource clock;
    private final ScheduledThreadPoolExecutor thread;

    /** By the name of the participant. */
    private final Map<String, BackgroundJob> jobs = new ConcurrentSkipListMap<>();

    /** When the log first responded without a decision. Confined to the thread. */
    private final Map<BranchId, Instant> undecidedSince = new HashMap<>();

    public ForcedCommitVerifier(XaResources resources, DistributedTransactionProperties.Recovery recovery) {
        this(resources, recovery.interval(), recovery.patience(), InstantSource.system());
    }

    /** @param patience how long a live coordinator may take to decide */
    ForcedCommitVerifier(XaResources resources, Duration interval, Duration patience, InstantSource clock) {
        this.patience = patience;
        this.resources = resources;
        this.interval = interval;
        this.clock = clock;

        this.thread = new ScheduledThreadPoolExecutor(1, DaemonThreads.numbered("distlock-txn-forced-commits-"));
    }

    @Override
    public void started(RunningEngine engine) {
        engine.foreignLogs().filter(any -> resources.canPrepare()).ifPresent(logs -> {
            var participants = resources.participants();
            var unused = thread.scheduleWithFixedDelay(
                    () -> participants.forEach(participant -> verifyAll(participant, logs, engine)),
                    interval.toNanos(),
                    interval.toNanos(),
                    TimeUnit.NANOSECONDS);
        });
    }

    @Override
    public Map<String, Object> details() {
        List<String> warnings =
                jobs.values().stream().flatMap(job -> job.warning().stream()).toList();
        return warnings.isEmpty() ? Map.of() : Map.of("forcedCommitCheckFailures", warnings);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void verifyAll(XaParticipant participant, ForeignLogs logs, RunningEngine engine) {
        BackgroundJob job = jobs.computeIfAbsent(
                participant.name(),
                name -> BackgroundJob.frequent(
                        log, "Forced commits of '%s' cannot be compared with their decisions".formatted(name)));
        Set<String> unavailable = new HashSet<>();
        try {
            for (BranchId branch : participant.forcedOutcomes().unverifiedCommits()) {
                String logId = branch.transaction().log();
                try {
                    if (logs.hasOwner(logId) && !unavailable.contains(logId)) {
                        verify(branch, participant, logs, engine);
                    }
                } catch (ExecutionException e) {
                    log.debug("The forced commit of {} cannot be verified yet", branch, e);
                    if (CopiedLogException.in(e).isEmpty()) {
                        unavailable.add(logId);
                    }
                }
            }
            job.succeeded();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            job.failed(Printable.of(e));
        }
    }

    private void verify(BranchId branch, XaParticipant participant, ForeignLogs logs, RunningEngine engine)
            throws Exception {
        ForcedOutcomes forced = participant.forcedOutcomes();
        if (participant.status(branch) == BranchStatus.PREPARED) {
            return; // the outcome is stored before it is applied
        }
        Optional<Decision> decision = decisionFor(branch, logs);
        if (decision.isEmpty()) {
            return;
        }
        // A log forgets an acknowledged COMMIT, so its ABORT counts only if no COMMIT has arrived in the meantime.
        if (decision.get() == Decision.ABORT && forced.isUnverified(branch)) {
            Heuristic heuristic = new Heuristic(
                    branch,
                    HeuristicOutcome.COMMITTED,
                    "An operator committed the branch, but its transaction was aborted",
                    clock.instant());
            Waits.get(logs.note(heuristic));
            engine.resolver().report(heuristic);
        }
        forced.verified(branch);
        undecidedSince.remove(branch);
    }

    /** Empty while the coordinator may still decide. A rollback is not logged, so only recording ABORT rules out a later COMMIT. */
    private Optional<Decision> decisionFor(BranchId branch, ForeignLogs logs)
            throws ExecutionException, InterruptedException {
        TransactionId transaction = branch.transaction();
        // The calls of ForeignLogs complete within a bounded time.
        ForeignLogs.State state = Waits.get(logs.read(transaction));
        if (state.decision().isPresent()) {
            return state.decision().map(record -> record.decisionFor(branch));
        }
        Instant now = clock.instant();
        Instant since = undecidedSince.computeIfAbsent(branch, first -> now);
        return state.orphaned() || now.isAfter(since.plus(patience))
                ? Optional.of(Waits.get(logs.abort(transaction)).decisionFor(branch))
                : Optional.empty();
    }
}
