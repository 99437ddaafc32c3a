package io.distlock.spring;

/**
 * Tells locks that the application has bound a distributed transaction whose end they cannot observe. Bound as a transaction resource, with
 * this type as its key.
 */
@FunctionalInterface
public interface ManualBinding {

    /** Rolls that transaction back and throws, unless the work under the lock is independent of it. */
    void rejectLock(String name);
}
