package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.endpoint.BoundedQueries.Query;
import io.distlock.txn.engine.OwnerListing;
import io.distlock.txn.engine.TransactionReport;
import io.distlock.txn.messaging.PendingMessages;
import io.distlock.txn.recovery.BranchFailure;
import io.distlock.txn.spi.DecisionPage;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Owner;
import io.distlock.txn.spi.TransactionParticipant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;

/**
 * Finds the transactions that the endpoint shows. Thread-safe.
 *
 * @param readOnly what it needs to resolve a transaction; null where it is allowed
 */
record TransactionQueries(
        TransactionEngines engines,
        BranchArguments arguments,
        TransactionDescriptions descriptions,
        BoundedQueries queries,
        @Nullable String readOnly) {

    private static final int PAGES_MAX = 1000;
    private static final int PAGE_SIZE = 100;
    private static final int IN_DOUBT_MAX = 1000;

    /** Lists what is open here, decided in the logs or prepared in this service, and the recent outcomes. */
    TransactionList list(int limit, TextFilter filter) {
        int fetched = filter.isEmpty() ? limit : IN_DOUBT_MAX;
        Map<RunningEngine, Query<Decisions>> logs = new LinkedHashMap<>();
        engines.started()
                .forEach(engine -> logs.put(
                        engine, queries.start(engine.name(), checkpoint -> decisions(engine, fetched, checkpoint))));
        Map<String, Query<Branches>> participants = startOnParticipants(
                participant -> participant.inDoubt(fetched + 1), messages -> messages.pending(fetched + 1));

        Map<String, String> errors = new LinkedHashMap<>();
        Map<String, TransactionView> found = openTransactions();
        boolean partial = false;
        for (Map.Entry<RunningEngine, Query<Decisions>> log : logs.entrySet()) {
            Decisions decisions = log.getValue().await(errors).orElse(new Decisions(List.of(), true));
            decisions
                    .records()
                    .forEach(record -> add(found, record, log.getKey().name()));
            partial |= decisions.hasMore();
        }
        partial |= addBranches(participants, engines.nameOf(""), found, errors) > fetched;
        List<TransactionView> matching = descriptions.addTo(found.values()).stream()
                .map(this::withLocalState)
                .filter(filter::matches)
                .sorted(Comparator.comparing((TransactionView view) -> !filter.equalsKey(view.key()))
                        .thenComparing(view -> !view.holdsLocks())
                        .thenComparing(TransactionView::isUnconfirmed))
                .toList();
        return new TransactionList(
                engines.history().service(),
                matching.stream().limit(limit).toList(),
                recent(limit, filter),
                errors,
                partial || matching.size() > limit || !errors.isEmpty(),
                readOnly);
    }

    /**
     * Returns one transaction; empty if neither its log nor this process knows it, as after its completion.
     *
     * @param errors receives the components that could not be queried
     */
    Optional<TransactionView> find(TransactionId id, SecurityContext security, Map<String, String> errors) {
        Query<Lookup> log = queries.start("decision log", checkpoint -> {
            Optional<DecidingLog> deciding = logOf(id);
            return new Lookup(
                    deciding.map(DecidingLog::engine).orElseGet(this::defaultEngine),
                    deciding.flatMap(source -> decisionIfAvailable(source, id)));
        });
        Map<String, Query<Branches>> participants =
                startOnParticipants(participant -> inDoubtAround(id, participant), messages -> messages.pendingOf(id));

        Map<String, TransactionView> found = openTransactions();
        Lookup lookup = log.await(errors).orElseGet(() -> new Lookup(defaultEngine(), Optional.empty()));
        RunningEngine engine = lookup.engine();
        lookup.decision().ifPresent(record -> add(found, record, engine.name()));
        addBranches(participants, engine.name(), found, errors);
        return Optional.ofNullable(found.get(id.toString()))
                .map(view -> withLocalState(descriptions.addTo(List.of(view)).get(0)))
                .map(view -> view.mapBranches(branch -> ForcedResolutions.settlementOf(engine, branch.participant())
                        .filter(source -> !errors.containsKey(branch.participant()))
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

    private List<OutcomeView> recent(int limit, TextFilter filter) {
        return engines.history().newestFirst().stream()
                .map(OutcomeView::of)
                .filter(filter::matches)
                .sorted(Comparator.comparing(view -> !filter.equalsKey(view.businessKey())))
                .limit(limit)
                .toList();
    }

    private Map<String, TransactionView> openTransactions() {
        Map<String, TransactionView> found = new LinkedHashMap<>();
        for (RunningEngine engine : engines.started()) {
            for (TransactionReport report : engine.engine().reports()) {
                found.put(report.id().toString(), TransactionView.of(engine.name(), report));
            }
        }
        return found;
    }

    /** Unconfirmed decisions stay for weeks, so they get only the room that the others leave. */
    private static Decisions decisions(RunningEngine engine, int limit, Runnable checkpoint) {
        Map<Boolean, List<String>> byOnlyKept = LogAnswers.await(engine.name(), OwnerListing.of(engine.log())).stream()
                .map(Owner::incarnation)
                .collect(Collectors.partitioningBy(engine.recovery()::hasOnlyUnconfirmed));
        BiFunction<String, Optional<String>, DecisionPage> pages = (owner, cursor) -> {
            checkpoint.run();
            return LogAnswers.await(engine.name(), engine.log().decisions(owner, cursor, PAGE_SIZE));
        };
        List<DecisionRecord> records = new ArrayList<>();
        boolean isComplete = read(
                        pages,
                        byOnlyKept.getOrDefault(false, List.of()),
                        records,
                        () -> records.stream()
                                        .filter(record -> !record.isUnconfirmed())
                                        .count()
                                >= limit)
                && read(pages, byOnlyKept.getOrDefault(true, List.of()), records, () -> records.size() >= limit);
        return new Decisions(
                records.stream()
                        .sorted(Comparator.comparing(DecisionRecord::isUnconfirmed))
                        .limit(limit)
                        .toList(),
                !isComplete || records.size() > limit);
    }

    /** Returns false if it stops before the last decision of these owners. */
    private static boolean read(
            BiFunction<String, Optional<String>, DecisionPage> log,
            List<String> owners,
            List<DecisionRecord> records,
            BooleanSupplier hasEnough) {
        int pages = 0;
        for (String owner : owners) {
            Optional<String> cursor = Optional.empty();
            do {
                if (hasEnough.getAsBoolean() || ++pages > PAGES_MAX) {
                    return false;
                }
                DecisionPage page = log.apply(owner, cursor);
                records.addAll(page.records());
                cursor = page.next();
            } while (cursor.isPresent());
        }
        return true;
    }

    /** The first query finds old branches in any page order. The second starts at this transaction, behind any backlog. */
    private static List<InDoubtBranch> inDoubtAround(TransactionId id, TransactionParticipant participant)
            throws Exception {
        List<InDoubtBranch> branches = new ArrayList<>(participant.inDoubt(IN_DOUBT_MAX));
        if (branches.size() >= IN_DOUBT_MAX) {
            branches.addAll(participant.inDoubt(
                    id.log(), Optional.of(new BranchId(id, "0", participant.name())), IN_DOUBT_MAX));
        }
        return branches;
    }

    /** All engines have the same participants. Those that share a store are queried in turn, to spare the application's pool. */
    private Map<String, Query<Branches>> startOnParticipants(
            Listing<TransactionParticipant, InDoubtBranch> inDoubt,
            Listing<PendingMessages, PendingMessages.Pending> pending) {
        Map<String, Query<Branches>> started = new LinkedHashMap<>();
        Map<Object, ReentrantLock> stores = new HashMap<>();
        engines.started().stream()
                .limit(1)
                .flatMap(engine -> engine.participants().stream())
                .forEach(participant -> {
                    ReentrantLock store = stores.computeIfAbsent(participant.branchStore(), any -> new ReentrantLock());
                    started.put(participant.name(), queries.start(participant.name(), checkpoint -> {
                        store.lock();
                        try {
                            checkpoint.run();
                            List<InDoubtBranch> branches = inDoubt.run(participant);
                            checkpoint.run();
                            return new Branches(
                                    branches,
                                    participant.manualSettlement().orElse(null) instanceof PendingMessages messages
                                            ? pending.run(messages)
                                            : List.of());
                        } finally {
                            store.unlock();
                        }
                    }));
                });
        return started;
    }

    /** Returns the largest number of branches that one participant listed. */
    private int addBranches(
            Map<String, Query<Branches>> participants,
            String log,
            Map<String, TransactionView> found,
            Map<String, String> errors) {
        List<Branches> results = new ArrayList<>();
        participants.forEach((name, query) -> results.add(query.await(errors).orElseGet(() -> lastKnown(name))));
        results.forEach(result -> result.inDoubt().forEach(branch -> add(found, branch, log)));
        // Last, so that a backlog of messages cannot push other transactions out of the list.
        results.forEach(result -> result.messages().forEach(pending -> add(found, pending, log)));
        return results.stream()
                .mapToInt(result ->
                        Math.max(result.inDoubt().size(), result.messages().size()))
                .max()
                .orElse(0);
    }

    private Branches lastKnown(String participant) {
        return new Branches(
                engines.started().stream()
                        .flatMap(engine -> engine.recovery().report().inDoubt().stream())
                        .filter(known -> known.branch().participant().equals(participant))
                        .toList(),
                List.of());
    }

    private static void add(Map<String, TransactionView> found, DecisionRecord record, String log) {
        found.compute(
                record.transaction().toString(),
                (id, view) -> view == null ? TransactionView.of(log, record) : view.with(record));
    }

    private static void add(Map<String, TransactionView> found, InDoubtBranch branch, String log) {
        found.compute(
                branch.branch().transaction().toString(),
                (id, view) -> view == null ? TransactionView.of(log, branch) : view.with(branch));
    }

    private static void add(Map<String, TransactionView> found, PendingMessages.Pending pending, String log) {
        found.compute(
                pending.branch().transaction().toString(),
                (id, view) -> view == null ? TransactionView.of(log, pending) : view.with(pending));
    }

    private record Decisions(List<DecisionRecord> records, boolean hasMore) {}

    private record Lookup(RunningEngine engine, Optional<DecisionRecord> decision) {}

    private record Branches(List<InDoubtBranch> inDoubt, List<PendingMessages.Pending> messages) {}

    @FunctionalInterface
    private interface Listing<S, T> {

        List<T> run(S source) throws Exception;
    }
}
