package io.distlock.txn.spi;

/**
 * A local transaction of the committing thread in the database of the decision log. It is not prepared, because one commit makes both its
 * work and the decision durable (a <em>logging last resource</em>).
 */
public interface LocalBranch {

    /** What it is, for messages: the name of the {@code DataSource}. */
    String name();

    /**
     * Commits the work alone.
     *
     * @throws RuntimeException if it has rolled back, or nobody knows
     */
    LocalResult commit();

    /**
     * Writes COMMIT into the branch's transaction, as the last thing in it, and commits both.
     *
     * @throws RuntimeException if nobody knows whether it has committed
     */
    LocalResult commitWith(DecisionRecord decision);

    /** Rolls back; logs what goes wrong, since the database rolls back what is never committed. */
    void rollback();

    /** See {@link TransactionParticipant#overdue}. */
    default void overdue() {}

    /** How it ended. */
    sealed interface LocalResult {

        /** Durably committed. */
        record Committed() implements LocalResult {}

        /** Rolled back for certain. */
        record RolledBack(Throwable cause) implements LocalResult {}
    }
}
