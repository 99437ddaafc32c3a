package io.distlock.txn.history;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.Heuristic;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.conflict.Failure;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.engine.TransactionListener;
import io.distlock.txn.history.RecentOutcome.Kind;
import io.distlock.txn.history.RecentOutcome.LaterCommit;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Remembers and logs why the transactions of this process did not commit, and whether a retry did. It keeps only text, never an exception.
 * Thread-safe.
 */
public final class OutcomeHistory implements TransactionListener {

    private static final int NAME_LENGTH_MAX = 128;

    /** What the decision log does not store about a transaction. */
    public record Title(String name, Optional<String> businessKey) {}

    private final String service;
    private final InstantSource clock;
    private final OutcomeLog log;
    private final RecentOutcomes recent = new RecentOutcomes();
    private final Map<TransactionId, Title> unconfirmed = new BoundedMap<>(RecentOutcomes.CAPACITY); // guarded by this

    /** @param service the name of this service */
    public OutcomeHistory(String service, InstantSource clock, LongSupplier nanoTime) {
        this.service = service;
        this.clock = clock;
        this.log = new OutcomeLog(LoggerFactory.getLogger("io.distlock.txn.outcomes"), nanoTime);
    }

    public String service() {
        return service;
    }

    public List<RecentOutcome> newestFirst() {
        return recent.newestFirst();
    }

    /** Returns the title of one of the latest unconfirmed commits of this process. */
    public synchronized Optional<Title> unconfirmed(TransactionId id) {
        return Optional.ofNullable(unconfirmed.get(id));
    }

    /** Records a transaction that could not begin on this thread. */
    public void notStarted(String name, Optional<String> businessKey, Throwable cause) {
        TransactionDetails details = new TransactionDetails();
        businessKey.ifPresent(details::setBusinessKey);
        details.captureTraceId();
        RecentOutcome entry =
                entry(Optional.empty(), name, details, Kind.NOT_STARTED, new Failure(service, name, Causes.of(cause)));
        recent.add(entry);
        log.write(entry);
    }

    /** Records an incoming call that voted to roll back. The vote has its own log line. */
    public void callRolledBack(Transaction call) {
        TransactionDetails details = TransactionDetails.of(call);
        Optional<Throwable> rollbackCause = call.rollbackCause();
        Optional<Failure> failedCall = details.failedCall(rollbackCause);
        recent.add(rollback(call, failedCall, Causes.ofIncomingCall(failedCall, details, rollbackCause)));
    }

    @Override
    public void begun(Transaction transaction) {
        TransactionDetails.of(transaction).captureTraceId();
    }

    @Override
    public void announced(Transaction transaction, Outcome outcome) {
        update(transaction, outcome);
    }

    @Override
    public void returned(Transaction transaction, Outcome outcome) {
        update(transaction, outcome);
    }

    @Override
    public void completed(Transaction transaction, Outcome outcome) {
        update(transaction, outcome);
        TransactionDetails details = TransactionDetails.of(transaction);
        if (details.isUnconfirmed()) {
            synchronized (this) {
                unconfirmed.put(
                        transaction.id(), new Title(transaction.options().name(), details.businessKey()));
            }
        }
    }

    /** Its finder has logged it. */
    @Override
    public void heuristicFound(Heuristic heuristic) {
        recent.replace(entry(
                Optional.of(heuristic.branch().transaction()),
                "unknown",
                new TransactionDetails(),
                Kind.MIXED,
                new Failure(service, heuristic.branch().participant(), describe(heuristic))));
    }

    /** Events repeat an outcome, and arrive on different threads. It only advances: from in doubt to decided, and from there to mixed. */
    private void update(Transaction transaction, Outcome outcome) {
        TransactionDetails details = TransactionDetails.of(transaction);
        RecentOutcome entry = null;
        synchronized (details) {
            Optional<Outcome> earlier = details.reported();
            if (earlier.isPresent() && stage(earlier.get()) >= stage(outcome)) {
                return;
            }
            details.setReported(outcome);
            if (earlier.isPresent()) {
                entry = explain(transaction, outcome, earlier);
                recent.replace(entry);
            } else if (!isRoutine(transaction, outcome)) {
                entry = explain(transaction, outcome, earlier);
                recent.add(entry);
            }
        }
        if (entry != null) {
            log.write(entry);
        }
        if (outcome instanceof Outcome.Committed) {
            details.businessKey().ifPresent(key -> committed(transaction, key));
        }
    }

    private void committed(Transaction transaction, String businessKey) {
        String name = Printable.of(transaction.options().name(), NAME_LENGTH_MAX);
        LaterCommit commit = new LaterCommit(transaction.id(), clock.instant());
        if (recent.committed(name, businessKey, commit)) {
            log.writeLaterCommit(
                    transaction.id(),
                    name,
                    businessKey,
                    TransactionDetails.of(transaction).traceId());
        }
    }

    private static int stage(Outcome outcome) {
        if (outcome instanceof Outcome.InDoubt) {
            return 0;
        }
        return outcome instanceof Outcome.Mixed ? 2 : 1;
    }

    private static boolean isRoutine(Transaction transaction, Outcome outcome) {
        return outcome instanceof Outcome.Committed
                || (outcome instanceof Outcome.RolledBack
                        && transaction instanceof AdoptingTransaction own
                        && own.details().isPlainRollback()
                        && own.details().businessKey().isEmpty()
                        && !own.spansServices());
    }

    private RecentOutcome explain(Transaction transaction, Outcome outcome, Optional<Outcome> earlier) {
        if (outcome instanceof Outcome.RolledBack rolledBack) {
            TransactionDetails details = TransactionDetails.of(transaction);
            Optional<Failure> failedCall = details.failedCall(rolledBack.cause());
            return rollback(transaction, failedCall, Causes.ofTransaction(failedCall, details, rolledBack.cause()));
        }
        if (outcome instanceof Outcome.Mixed mixed) {
            return entry(
                    transaction,
                    Kind.MIXED,
                    here(
                            transaction,
                            "The decision was to %s. %s"
                                    .formatted(
                                            mixed.committed() ? "commit" : "roll back",
                                            mixed.heuristics().stream()
                                                    .map(OutcomeHistory::describe)
                                                    .collect(Collectors.joining("; ")))));
        }
        Outcome.InDoubt doubt = (Outcome.InDoubt) earlier.orElse(outcome);
        return entry(
                transaction,
                earlier.isPresent() ? Kind.COMMITTED : Kind.IN_DOUBT,
                here(transaction, Causes.of(doubt.cause())));
    }

    private RecentOutcome rollback(Transaction transaction, Optional<Failure> failedCall, String cause) {
        return entry(
                transaction,
                Kind.ROLLED_BACK,
                failedCall
                        .map(call -> new Failure(call.service(), call.handler(), cause))
                        .orElseGet(() -> here(transaction, cause)));
    }

    private Failure here(Transaction transaction, String cause) {
        return new Failure(service, transaction.options().name(), cause);
    }

    private RecentOutcome entry(Transaction transaction, Kind kind, Failure failure) {
        return entry(
                Optional.of(transaction.id()),
                transaction.options().name(),
                TransactionDetails.of(transaction),
                kind,
                failure);
    }

    private RecentOutcome entry(
            Optional<TransactionId> id, String name, TransactionDetails details, Kind kind, Failure failure) {
        return new RecentOutcome(
                id,
                Printable.of(name, NAME_LENGTH_MAX),
                details.businessKey(),
                kind,
                clock.instant(),
                failure,
                details.traceId(),
                Optional.empty());
    }

    private static String describe(Heuristic heuristic) {
        return "Branch %s completed heuristically (%s): %s"
                .formatted(heuristic.branch(), heuristic.outcome(), heuristic.message());
    }
}
