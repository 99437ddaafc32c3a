package io.distlock.txn.autoconfigure.observe;

import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.engine.TransactionListener;
import io.distlock.txn.spi.BranchMissingException;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.OnePhaseParticipant;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.tcc.CompensationDeferredException;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Observes each transaction as {@code distlock.transaction}, which contains its phases and their calls to branches. The observation ends
 * when every branch has acknowledged. If a branch fails to do so or the caller returns first, it ends with the decision, so that meters do
 * not stall during an outage. The ID and the business key appear only in spans. Thread-safe.
 */
final class ObservedTransactions implements TransactionEngineCustomizer {

    private final ObservationRegistry registry;
    private final Map<TransactionId, Observed> open = new ConcurrentHashMap<>();

    ObservedTransactions(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public Optional<TransactionListener> listener(String log) {
        return Optional.of(new Listener(log));
    }

    @Override
    public TransactionParticipant participant(String log, TransactionParticipant participant) {
        BranchObservations observations = new BranchObservations(registry, log, this::innermost);
        return participant instanceof OnePhaseParticipant onePhase
                ? new ObservedOnePhaseParticipant(onePhase, observations)
                : new ObservedParticipant<>(participant, observations);
    }

    @Override
    public Scope scope(Transaction transaction) {
        Observed observed = open.get(transaction.id());
        if (observed == null) {
            return () -> {};
        }
        Observation.Scope scope = observed.whole.openScope();
        return scope::close;
    }

    /** Branches of other services' transactions are called for the request that gives the order, and have no other parent. */
    @Override
    public Runnable handOver(Runnable task) {
        Observation current = registry.getCurrentObservation();
        if (current == null) {
            return task;
        }
        return () -> {
            try (Observation.Scope scope = current.openScope()) {
                task.run();
            }
        };
    }

    private @Nullable Observation innermost(TransactionId transaction) {
        Observed observed = open.get(transaction);
        return observed == null ? null : observed.innermost;
    }

    /** One transaction. Thread-safe; the engine tells one phase after the other. */
    private static final class Observed {

        private final Observation whole;
        private final AtomicBoolean stopped = new AtomicBoolean();
        private volatile Observation innermost;
        private volatile @Nullable Outcome decided;
        private volatile boolean hasReturned;

        Observed(Observation whole) {
            this.whole = whole;
            this.innermost = whole;
        }
    }

    private final class Listener implements TransactionListener {

        private final String log;

        Listener(String log) {
            this.log = log;
        }

        @Override
        public void begun(Transaction transaction) {
            String name = transaction.options().name();
            Observation whole = Observation.createNotStarted("distlock.transaction", registry)
                    .contextualName("transaction " + name)
                    .lowCardinalityKeyValue("name", name)
                    .lowCardinalityKeyValue("log", log)
                    .highCardinalityKeyValue("id", transaction.id().toString())
                    .start();
            open.put(transaction.id(), new Observed(whole));
        }

        @Override
        public void phaseBegun(Transaction transaction, Phase phase) {
            Observed observed = open.get(transaction.id());
            if (observed == null) {
                return;
            }
            String name = transaction.options().name();
            String word = phase.name().toLowerCase(Locale.ROOT);
            // a tracer takes the span of the thread for the parent, and the caller may have left the transaction
            try (Observation.Scope scope = observed.whole.openScope()) {
                observed.innermost = Observation.createNotStarted("distlock.transaction.phase", registry)
                        .contextualName(word + " " + name)
                        .lowCardinalityKeyValue("name", name)
                        .lowCardinalityKeyValue("log", log)
                        .lowCardinalityKeyValue("phase", word)
                        .start();
            }
        }

        @Override
        public void phaseEnded(Transaction transaction, Phase phase, Duration duration) {
            Observed observed = open.get(transaction.id());
            if (observed != null) {
                Observation ended = observed.innermost;
                observed.innermost = observed.whole;
                ended.stop();
            }
        }

        @Override
        public void announced(Transaction transaction, Outcome outcome) {
            Observed observed = open.get(transaction.id());
            if (observed != null) {
                observed.decided = outcome;
                if (observed.hasReturned) {
                    stop(transaction, observed, outcome);
                }
            }
        }

        @Override
        public void callFailed(Transaction transaction, String call, Throwable failure) {
            Observed observed = open.get(transaction.id());
            boolean hasResponded = failure instanceof HeuristicException
                    || failure instanceof BranchMissingException
                    || failure instanceof CompensationDeferredException;
            if (observed != null && !hasResponded) {
                stop(transaction, observed, observed.decided);
            }
        }

        @Override
        public void returned(Transaction transaction, Outcome outcome) {
            Observed observed = open.get(transaction.id());
            if (observed != null) {
                observed.hasReturned = true;
                stop(transaction, observed, outcome instanceof Outcome.InDoubt ? observed.decided : outcome);
            }
        }

        @Override
        public void completed(Transaction transaction, Outcome outcome) {
            Observed observed = open.remove(transaction.id());
            if (observed != null) {
                stop(transaction, observed, outcome);
            }
        }

        /** @param outcome null while there is no decision */
        private static void stop(Transaction transaction, Observed observed, @Nullable Outcome outcome) {
            if (outcome == null || observed.stopped.getAndSet(true)) {
                return;
            }
            Observation observation = observed.whole;
            TransactionDetails.of(transaction)
                    .businessKey()
                    .ifPresent(key -> observation.highCardinalityKeyValue("businessKey", key));
            observation.lowCardinalityKeyValue("outcome", name(outcome));
            if (outcome instanceof Outcome.RolledBack rolledBack) {
                rolledBack.cause().ifPresent(observation::error);
            } else if (outcome instanceof Outcome.InDoubt inDoubt) {
                observation.error(inDoubt.cause());
            }
            observation.stop();
        }

        private static String name(Outcome outcome) {
            if (outcome instanceof Outcome.Committed) {
                return "committed";
            }
            if (outcome instanceof Outcome.RolledBack) {
                return "rolled-back";
            }
            return outcome instanceof Outcome.Mixed ? "mixed" : "in-doubt";
        }
    }
}
