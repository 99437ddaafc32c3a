package io.distlock.spring;

/**
 * A transaction synchronization, such as that of a lock, which keeps others out until the transaction's writes are visible. It needs to
 * know when a branch has ended.
 */
public interface IsolationGuard {

    /** Whether it also distinguishes a known outcome from an unknown one. */
    default boolean needsOutcome() {
        return false;
    }

    /** Called on the thread that is about to run the after-callbacks, if the work has already left its own. */
    default void enterThread() {}
}
