package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator.Scope;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Marks a thread to which a transaction was passed for remote calls and TCC steps, without its connections. Thread-safe. */
public final class CarriedTransaction {

    private static final ThreadLocal<@Nullable Transaction> CURRENT = new ThreadLocal<>();

    private CarriedTransaction() {}

    public static Optional<Transaction> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Marks this thread until the scope is closed. */
    public static Scope enter(Transaction transaction) {
        Transaction outer = CURRENT.get();
        CURRENT.set(transaction);
        return outer == null ? CURRENT::remove : () -> CURRENT.set(outer);
    }
}
