package io.distlock.spring;

/**
 * Tells locks that the application has bound a distributed transaction whose end they cannot observe. Bound as a transaction resource, with
 * this type as its key.
 */
public interface ManualBinding {

    /** Rolls that transaction back and throws, unless the work under the lock is independent of it. */
    void rejectLock(String name);

    /** Returns the action for the release of a handle that this thread has acquired. It rolls that transaction back if it is still open. */
    Runnable watchHandle(String name);
}
