package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.engine.TransactionReport;
import io.distlock.txn.messaging.PendingMessages;
import io.distlock.txn.recovery.BranchFailure;
import io.distlock.txn.spi.DecisionPage;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Owner;
import io.distlock.txn.spi.TransactionParticipant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;

/** Finds the transactions that the endpoint shows. Thread-safe. */
final class TransactionQueries {

    private static final int OWNERS_MAX = 1000;
    private static final int IN_DOUBT_MAX = 1000;

    private final TransactionEngines engines;
    private final BranchArguments arguments;
    private final @Nullable String readOnly;

    /** @param readOnly what it needs to resolve a transaction; null where it is allowed */
    TransactionQueries(TransactionEngines engines, BranchArguments arguments, @Nullable String readOnly) {
        this.arguments = arguments;
        this.engines = engines;
        this.readOnly = readOnly;
    }

    /** What is open here, decided in the logs, or in doubt at the participants of this process. */
    TransactionList list(int limit) {
        Map<String, String> errors = new LinkedHashMap<>();
        Map<String, TransactionView> found = new LinkedHashMap<>();
        boolean partial = false;
        for (RunningEngine engine : engines.started()) {
            for (TransactionReport report : engine.engine().reports()) {
                found.put(report.id().toString(), TransactionView.of(engine.name(), report));
            }
            try {
                partial |= decisions(engine, limit, found);
            } catch (DecisionLogException e) {
                errors.put(engine.name(), String.valueOf(e.getMessage()));
            }
            partial |= inDoubt(engine, participant -> participant.inDoubt(limit + 1), found, errors) > limit;
        }
        // Last, so that a backlog of messages cannot push transactions that hold locks out of the list.
        engines.started().stream()
                .findFirst()
                .ifPresent(engine -> pending(engine, messages -> messages.pending(limit + 1), found, errors));
        return new TransactionList(
                found.values().stream().limit(limit).map(this::withLocalState).toList(),
                errors,
                partial || found.size() > limit || !errors.isEmpty(),
                readOnly);
    }

    /** Returns one transaction; empty if neither its log nor this process knows it, as after its completion. */
    Optional<TransactionView> find(TransactionId id, SecurityContext security) {
        Optional<DecidingLog> deciding = logOf(id);
        RunningEngine engine = deciding.map(DecidingLog::engine).orElseGet(this::defaultEngine);
        String log = engine.name();
        Map<String, TransactionView> found = new LinkedHashMap<>();
        engine.engine().reports().stream()
                .filter(report -> report.id().equals(id))
                .forEach(report -> found.put(id.toString(), TransactionView.of(log, report)));
        deciding.flatMap(source -> decisionIfAvailable(source, id)).ifPresent(record -> add(found, record, log));
        // The first query finds old branches in any page order; the second starts at this transaction, behind any
        // backlog.
        inDoubt(engine, participant -> participant.inDoubt(IN_DOUBT_MAX), found, new LinkedHashMap<>());
        if (found.values().stream().mapToInt(view -> view.branches().size()).sum() >= IN_DOUBT_MAX) {
            inDoubt(
                    engine,
                    participant -> participant.inDoubt(
                            id.log(), Optional.of(new BranchId(id, "0", participant.name())), IN_DOUBT_MAX),
                    found,
                    new LinkedHashMap<>());
        }
        pending(engine, messages -> messages.pendingOf(id), found, new LinkedHashMap<>());
        return Optional.ofNullable(found.get(id.toString()))
                .map(this::withLocalState)
                .map(view -> view.mapBranches(branch -> ForcedResolutions.settlementOf(engine, branch.participant())
                        .map(source -> arguments.addTo(branch, branch.id(id), source, security))
                        .orElse(branch)));
    }

    /** Returns the log that decides the transaction; empty if neither this service nor a configured one owns it. */
    Optional<DecidingLog> logOf(TransactionId id) {
        List<RunningEngine> started = List.copyOf(engines.started());
        return started.stream()
                .filter(engine -> engine.engine().isOpen(id)
                        || LogAnswers.await(engine.name(), engine.log().incarnation())
                                .log()
                                .equals(id.log()))
                .map(engine -> new DecidingLog(engine, Optional.empty()))
                .findFirst()
                .or(() -> started.stream()
                        .flatMap(engine -> engine.foreignLogs().filter(logs -> logs.hasOwner(id.log())).stream()
                                .map(logs -> new DecidingLog(engine, Optional.of(logs))))
                        .findFirst());
    }

    RunningEngine defaultEngine() {
        return engines.engine("");
    }

    /** Branches matter most while their initiator is down, and they show that failure as their last error. */
    private static Optional<DecisionRecord> decisionIfAvailable(DecidingLog log, TransactionId id) {
        try {
            return log.read(id);
        } catch (DecisionLogException e) {
            if (log.remote().isEmpty()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Adds the failures of recovery in this process, and marks the branches that can be settled here. */
    private TransactionView withLocalState(TransactionView view) {
        TransactionId id = TransactionId.parse(view.id());
        return withMissingDecision(view, id).mapBranches(branch -> {
            TransactionView.Branch shown = branch;
            for (RunningEngine engine : engines.started()) {
                BranchFailure failure = engine.recovery().failure(branch.id(id)).orElse(null);
                if (failure != null && shown.lastError() == null) {
                    shown = shown.known(shown.state(), failure.attempts(), failure.lastError());
                }
                if (branch.preparedFor() != null
                        && ForcedResolutions.settlementOf(engine, branch.participant())
                                .isPresent()) {
                    shown = shown.asSettleable();
                }
            }
            return shown;
        });
    }

    private TransactionView withMissingDecision(TransactionView view, TransactionId id) {
        if (!view.lacksDecision()) {
            return view;
        }
        return engines.started().stream()
                .flatMap(engine -> engine.recovery().missingDecision(id).stream())
                .findFirst()
                .map(view::with)
                .orElse(view);
    }

    /** Returns whether the log may have more decisions. */
    private static boolean decisions(RunningEngine engine, int limit, Map<String, TransactionView> found) {
        List<Owner> owners = LogAnswers.await(engine.name(), engine.log().owners(OWNERS_MAX));
        boolean partial = owners.size() >= OWNERS_MAX;
        int left = limit;
        for (Owner owner : owners) {
            if (left <= 0) {
                return true;
            }
            DecisionPage page = LogAnswers.await(
                    engine.name(), engine.log().decisions(owner.incarnation(), Optional.empty(), left));
            page.records().forEach(record -> add(found, record, engine.name()));
            left -= page.records().size();
            partial |= page.next().isPresent();
        }
        return partial;
    }

    /** Returns the largest number of branches that one participant listed. */
    private static int inDoubt(
            RunningEngine engine, InDoubtQuery query, Map<String, TransactionView> found, Map<String, String> errors) {
        int largest = 0;
        for (TransactionParticipant participant : engine.participants()) {
            try {
                List<InDoubtBranch> branches = query.run(participant);
                branches.forEach(branch -> add(found, branch, engine.name()));
                largest = Math.max(largest, branches.size());
            } catch (Exception e) {
                errors.put(participant.name(), OutsideText.of(e));
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                    break;
                }
            }
        }
        return largest;
    }

    private static void pending(
            RunningEngine engine, PendingQuery query, Map<String, TransactionView> found, Map<String, String> errors) {
        for (TransactionParticipant participant : engine.participants()) {
            try {
                if (participant.manualSettlement().orElse(null) instanceof PendingMessages messages) {
                    query.run(messages)
                            .forEach(pending -> merge(
                                    found,
                                    pending.branch().transaction(),
                                    () -> TransactionView.of(engine.name(), pending),
                                    view -> view.with(pending)));
                }
            } catch (Exception e) {
                errors.put(participant.name(), OutsideText.of(e));
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private static void add(Map<String, TransactionView> found, DecisionRecord record, String log) {
        merge(found, record.transaction(), () -> TransactionView.of(log, record), view -> view.with(record));
    }

    private static void add(Map<String, TransactionView> found, InDoubtBranch branch, String log) {
        merge(found, branch.branch().transaction(), () -> TransactionView.of(log, branch), view -> view.with(branch));
    }

    private static void merge(
            Map<String, TransactionView> found,
            TransactionId id,
            Supplier<TransactionView> fresh,
            UnaryOperator<TransactionView> more) {
        TransactionView present = found.get(id.toString());
        found.put(id.toString(), present == null ? fresh.get() : more.apply(present));
    }

    @FunctionalInterface
    private interface PendingQuery {

        List<PendingMessages.Pending> run(PendingMessages messages) throws Exception;
    }

    @FunctionalInterface
    private interface InDoubtQuery {

        List<InDoubtBranch> run(TransactionParticipant participant) throws Exception;
    }
}
