package io.distlock.txn.recovery;

import io.distlock.concurrent.Stages;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.RetryPause;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the in-doubt branches of transactions that other services decide in their own logs. Each log has its own pass, with one request
 * at a time, so an unavailable service delays only its own branches. Thread-safe.
 */
final class ForeignLogRecovery {

    private static final Logger log = LoggerFactory.getLogger(ForeignLogRecovery.class);

    private static final int PAGES_MAX = 10;

    /** Failed requests after which a pass leaves a participant's remaining branches to the next pass. */
    private static final int FAILURES_MAX = 3;

    private final EngineSetup setup;
    private final RecoveryOptions options;
    private final ForeignLogs logs;
    private final FailingBranches failures;
    private final MissingDecisions missing;
    private final InDoubtResolver resolver;
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    /** Where unfinished scans continue, so that stuck branches cannot starve the others. */
    private final Map<Source, BranchId> resumeAfter = new ConcurrentHashMap<>();

    /** Scans with a failed request during the current outage. Not counted per branch, because each scan tries different ones. */
    private final Map<Source, Integer> failedScans = new ConcurrentHashMap<>();

    ForeignLogRecovery(
            EngineSetup setup,
            RecoveryOptions options,
            ForeignLogs logs,
            FailingBranches failures,
            MissingDecisions missing,
            Predicate<BranchId> isOverdue) {
        this.setup = setup;
        this.options = options;
        this.logs = logs;
        this.failures = failures;
        this.missing = missing;
        BranchNotifier notifier = new BranchNotifier(setup, failures, (heuristic, decision) -> logs.note(heuristic));
        this.resolver = new InDoubtResolver(setup, options, transaction -> false, isOverdue, notifier, missing);
    }

    /**
     * Starts a pass for each log that needs one and has none running. Does not wait for them.
     *
     * @param seen the oldest branches in doubt, of any log
     */
    void startPasses(String ownLog, List<InDoubtBranch> seen) {
        Set<String> due = dueLogs(seen);
        if (seen.size() >= options.branchesMax()) {
            start(ownLog, due);
            startHidden(ownLog, due);
        } else {
            // A participant that could not be listed would delay the scans after its own.
            start(
                    ownLog,
                    due,
                    seen.stream().map(doubt -> doubt.branch().participant()).collect(Collectors.toSet()));
            // Phase two may have finished the branches of a log.
            resumeAfter.keySet().removeIf(source -> isIdle(source, due));
            for (Source source : List.copyOf(failedScans.keySet())) {
                if (isIdle(source, due)) {
                    failedScans.remove(source);
                    missing.forgetLog(source.log());
                }
            }
        }
    }

    /** The backlog of one log may hide the branches of others, including logs that have never been contacted. */
    private void startHidden(String ownLog, Set<String> started) {
        start(ownLog, without(logs.known(), started));
        for (String participant : new TreeSet<>(setup.calls().participants())) {
            var unused = setup.calls()
                    .inDoubt(participant, BranchesBelow.LOOKED_AT_MAX)
                    .thenAccept(all -> start(ownLog, without(dueLogs(all), started)))
                    .exceptionallyCompose(failure -> {
                        log.debug("Listing the branches of {} failed and will be retried", participant, failure);
                        return done();
                    });
        }
    }

    private boolean isIdle(Source source, Set<String> due) {
        return !due.contains(source.log()) && !running.contains(source.log());
    }

    private Set<String> dueLogs(List<InDoubtBranch> branches) {
        return branches.stream()
                .filter(this::isDue)
                .map(doubt -> doubt.branch().transaction().log())
                .collect(Collectors.toSet());
    }

    private static Set<String> without(Set<String> ids, Set<String> excluded) {
        return ids.stream().filter(id -> !excluded.contains(id)).collect(Collectors.toSet());
    }

    private void start(String ownLog, Set<String> ids) {
        start(ownLog, ids, setup.calls().participants());
    }

    private void start(String ownLog, Set<String> ids, Set<String> participants) {
        for (String id : new TreeSet<>(ids)) {
            if (!id.equals(ownLog) && logs.hasOwner(id) && running.add(id)) {
                var unused = pass(id, participants).whenComplete((done, failure) -> running.remove(id));
            }
        }
    }

    private CompletionStage<Void> pass(String id, Set<String> participants) {
        CompletionStage<Void> pass = done();
        for (String participant : new TreeSet<>(participants)) {
            pass = pass.thenCompose(previous -> new Scan(new Source(id, participant)).run());
        }
        return pass;
    }

    private boolean isDue(InDoubtBranch doubt) {
        return doubt.age().compareTo(options.lookAfter()) >= 0 || resolver.isOverdue(doubt);
    }

    /** Empty while the coordinator may still decide. */
    private CompletionStage<Optional<Resolution>> resolution(InDoubtBranch doubt) {
        TransactionId transaction = doubt.branch().transaction();
        if (resolver.isOverdue(doubt)) {
            return logs.abort(transaction).thenApply(Optional::of);
        }
        return logs.read(transaction)
                .thenCompose(state -> state.orphaned()
                        ? logs.abort(transaction).thenApply(Optional::of)
                        : CompletableFuture.completedFuture(
                                state.decision().<Resolution>map(Resolution.Recorded::new)));
    }

    private static CompletionStage<Void> done() {
        return CompletableFuture.allOf();
    }

    private record Source(String log, String participant) {}

    /** The branches of one participant in one pass. Its steps run one after another. */
    private final class Scan {

        private final Source source;
        private final List<CompletableFuture<?>> commands = new ArrayList<>();
        private final boolean resumed;
        private int failedRequests;

        Scan(Source source) {
            this.source = source;
            this.resumed = resumeAfter.containsKey(source);
        }

        /** Never exceptional. */
        CompletionStage<Void> run() {
            return page(1).thenCompose(asked -> CompletableFuture.allOf(commands.toArray(CompletableFuture<?>[]::new)))
                    .exceptionallyCompose(failure -> {
                        log.debug("Recovery of {} is incomplete and will be retried", source, failure);
                        return done();
                    });
        }

        private CompletionStage<Void> page(int number) {
            Optional<BranchId> after = Optional.ofNullable(resumeAfter.get(source));
            return setup.calls()
                    .inDoubt(source.participant(), source.log(), after, options.branchesMax())
                    .thenCompose(page -> {
                        CompletionStage<Void> asked = done();
                        for (InDoubtBranch doubt : page) {
                            asked = asked.thenCompose(
                                    previous -> failedRequests < FAILURES_MAX ? resolve(doubt) : done());
                        }
                        return asked.thenCompose(all -> next(number, page.size() < options.branchesMax()));
                    });
        }

        private CompletionStage<Void> next(int number, boolean wasLast) {
            if (failedRequests >= FAILURES_MAX) {
                return done();
            }
            if (wasLast) {
                resumeAfter.remove(source);
                if (!resumed && failedRequests == 0) {
                    failedScans.remove(source);
                }
            }
            return wasLast || number == PAGES_MAX ? done() : page(number + 1);
        }

        private CompletionStage<Void> resolve(InDoubtBranch doubt) {
            resumeAfter.put(source, doubt.branch());
            if (!isDue(doubt)) {
                return done();
            }
            return resolution(doubt)
                    .thenAccept(found -> {
                        missing.responded(doubt.branch().transaction());
                        found.ifPresent(resolution ->
                                commands.add(resolver.tell(doubt, resolution).toCompletableFuture()));
                    })
                    .exceptionallyCompose(failure -> {
                        staysInDoubt(doubt, Stages.cause(failure));
                        return done();
                    });
        }

        private void staysInDoubt(InDoubtBranch doubt, Throwable failure) {
            BranchId branch = doubt.branch();
            MissingDecision cause = MissingDecision.of(logs.owner(source.log()), failure);
            missing.failed(branch.transaction(), cause);
            failedRequests++;
            failures.failed(branch, failure);
            if (failedRequests == 1 && RetryPause.isWorthAWarning(failedScans.merge(source, 1, Integer::sum))) {
                log.warn(
                        "Branch {} stays in doubt and keeps its locks, and so may other branches of its log. It has waited {} s"
                                + " for service '{}'. {}",
                        branch,
                        doubt.age().toSeconds(),
                        cause.service().orElse(source.log()),
                        cause.advice());
            }
        }
    }
}
