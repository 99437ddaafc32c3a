package io.distlock.txn.spi;

import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The decision logs of other services, as far as a participant may use them. It can never record COMMIT, fence, collect or retire there.
 *
 * <p>Each call returns at once and completes within a bounded time. A stage completes normally only with a response from the very log that
 * the transaction id names. Anything else is a failure, which means <em>unknown</em> and never ABORT. All calls are idempotent.
 * Implementations are thread-safe.
 */
public interface ForeignLogs {

    /** Whether a configured service owns the log with this id. Sends nothing. */
    boolean hasOwner(String log);

    /** Returns the name of the service that owns the log with this id, for display. Sends nothing. */
    default Optional<String> owner(String log) {
        return Optional.empty();
    }

    /** The ids of the logs that have responded so far. Sends nothing. */
    Set<String> known();

    /** Reads the state of a transaction without deciding anything. */
    CompletionStage<State> read(TransactionId transaction);

    /** As {@link DecisionLog#abort}. */
    CompletionStage<Resolution> abort(TransactionId transaction);

    /** As {@link DecisionLog#note}. */
    CompletionStage<Void> note(Heuristic heuristic);

    /**
     * What a log knows about a transaction.
     *
     * @param decision with its branches; an empty one proves nothing
     * @param orphaned whether there is no decision and the coordinator is no longer alive
     */
    record State(Optional<DecisionRecord> decision, boolean orphaned) {}
}
