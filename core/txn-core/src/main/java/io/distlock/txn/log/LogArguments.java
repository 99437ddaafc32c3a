package io.distlock.txn.log;

import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import java.util.Collection;

/** Checks the arguments that every decision log limits in the same way. Stateless. */
public final class LogArguments {

    private static final int PAGE_MAX = 1000;

    private LogArguments() {}

    public static void require(DecisionRecord record, Decision expected) {
        if (record.decision() != expected) {
            throw new IllegalArgumentException(
                    "Record of %s is %s, must be %s".formatted(record.transaction(), record.decision(), expected));
        }
    }

    public static void requireOwnerLimit(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit is %d, must be at least 1".formatted(limit));
        }
    }

    public static void requirePageLimit(int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("limit is %d, must be 1 to %d".formatted(limit, PAGE_MAX));
        }
    }

    /** Returns the first of them, of which there must be at least one. */
    public static TransactionId requireSameIncarnation(Collection<TransactionId> transactions) {
        TransactionId first = transactions.iterator().next();
        if (transactions.size() > PAGE_MAX) {
            throw new IllegalArgumentException(
                    "%d transactions in one step, at most %d are allowed".formatted(transactions.size(), PAGE_MAX));
        }
        if (transactions.stream()
                .anyMatch(other -> !other.incarnation().equals(first.incarnation())
                        || !other.log().equals(first.log()))) {
            throw new IllegalArgumentException("The transactions are of more than one incarnation");
        }
        return first;
    }
}
