package io.distlock.txn.engine;

import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import org.slf4j.MDC;

/** Puts the transaction that a thread works for into its log lines. */
final class TransactionInLog {

    private static final String LOGGED_AS = "distlock.transaction";

    private TransactionInLog() {}

    /** Names the transaction until the scope is closed, on the same thread; then the one before is back. */
    static Scope open(TransactionId transaction) {
        String outer = MDC.get(LOGGED_AS);
        MDC.put(LOGGED_AS, transaction.toString());
        return outer == null ? () -> MDC.remove(LOGGED_AS) : () -> MDC.put(LOGGED_AS, outer);
    }
}
