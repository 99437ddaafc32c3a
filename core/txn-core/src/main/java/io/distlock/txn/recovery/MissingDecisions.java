package io.distlock.txn.recovery;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.txn.TransactionId;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers why the latest requests for decisions failed. During an outage, recovery asks about only a few transactions, so a failure
 * applies to the whole log. A copied log declines only single transactions. Thread-safe: guarded by itself.
 */
final class MissingDecisions {

    private static final int SIZE_MAX = 10_000;

    /** By the id of a log or of a transaction. */
    private final Map<String, MissingDecision> causes = new BoundedMap<>(SIZE_MAX);

    /** Returns whether this is the first failure for that log or transaction. */
    synchronized boolean failed(TransactionId transaction, MissingDecision cause) {
        if (cause.ofAnotherCopy()) {
            causes.remove(transaction.log());
        }
        boolean isFirst = causes.put(cause.ofAnotherCopy() ? transaction.toString() : transaction.log(), cause) == null;
        return isFirst;
    }

    synchronized void responded(TransactionId transaction) {
        causes.remove(transaction.log());
        causes.remove(transaction.toString());
    }

    /** Forgets the outage of a log that no branch waits for any longer. */
    synchronized void forgetLog(String log) {
        causes.remove(log);
    }

    synchronized Optional<MissingDecision> find(TransactionId transaction) {
        return Optional.ofNullable(causes.getOrDefault(transaction.toString(), causes.get(transaction.log())));
    }
}
