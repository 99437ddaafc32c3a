package io.distlock.txn.history;

import io.distlock.txn.TransactionId;
import io.distlock.txn.conflict.Failure;
import java.time.Instant;
import java.util.Optional;

/**
 * A transaction or an incoming call that did not simply commit. Its texts are escaped and bounded.
 *
 * @param id empty if the transaction could not begin
 * @param laterCommit for a rollback, the first later commit in this process with the same name and business key
 */
public record RecentOutcome(
        Optional<TransactionId> id,
        String name,
        Optional<String> businessKey,
        Kind kind,
        Instant at,
        Failure failure,
        Optional<String> traceId,
        Optional<LaterCommit> laterCommit) {

    RecentOutcome with(LaterCommit commit) {
        return new RecentOutcome(id, name, businessKey, kind, at, failure, traceId, Optional.of(commit));
    }

    /** The transaction that committed, and when. */
    public record LaterCommit(TransactionId id, Instant at) {}

    /** How it ended. */
    public enum Kind {
        NOT_STARTED("did not start"),
        ROLLED_BACK("rolled back"),
        IN_DOUBT("is in doubt"),
        MIXED("has a heuristic outcome"),
        /** Only after {@link #IN_DOUBT}. */
        COMMITTED("committed after being in doubt");

        private final String phrase;

        Kind(String phrase) {
            this.phrase = phrase;
        }

        String phrase() {
            return phrase;
        }

        boolean isDoubtful() {
            return this != NOT_STARTED && this != ROLLED_BACK;
        }
    }
}
