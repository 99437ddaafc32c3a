package io.distlock.txn.autoconfigure.manager;

/**
 * How the application's connections take part in distributed transactions: through JTA or joined connections. An application has one mode,
 * which is chosen at startup. Thread-safe.
 */
public interface ConnectionMode {

    /** For an application without JDBC, and for JTA, which attaches its work when a resource asks for the transaction. */
    ConnectionMode NONE = (transaction, suspendsLocal) -> {};

    /**
     * Called when a transaction begins, to {@linkplain ThreadTransaction#attach attach} the mode's {@link ConnectionWork}.
     *
     * @param suspendsLocal whether to suspend the thread's open local transactions until it ends
     */
    void begun(ThreadTransaction transaction, boolean suspendsLocal);

    /** Whether a distributed transaction can begin inside a local one, which it then suspends or, in a test, leaves in charge. */
    default boolean canNestInLocalTransaction() {
        return false;
    }
}
