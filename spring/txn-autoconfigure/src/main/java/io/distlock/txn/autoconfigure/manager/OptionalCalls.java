package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator.Scope;
import org.jspecify.annotations.Nullable;

/** Marks a thread that is inside a joining method with {@code rollbackOnBranchFailure = false}. Thread-safe. */
public final class OptionalCalls {

    private static final ThreadLocal<@Nullable Transaction> CURRENT = new ThreadLocal<>();

    private OptionalCalls() {}

    /** Whether the transaction may commit after a call that this thread makes now has failed. */
    public static boolean areIn(Transaction transaction) {
        return !transaction.options().rollbackOnBranchFailure() || transaction.equals(CURRENT.get());
    }

    /** Makes this thread's calls in the transaction optional until the scope is closed, if the flag is set. */
    public static Scope enterIf(boolean isOptional, Transaction transaction) {
        if (!isOptional) {
            return () -> {};
        }
        Transaction outer = CURRENT.get();
        CURRENT.set(transaction);
        return outer == null ? CURRENT::remove : () -> CURRENT.set(outer);
    }
}
