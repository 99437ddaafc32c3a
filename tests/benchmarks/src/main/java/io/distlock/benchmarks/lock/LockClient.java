package io.distlock.benchmarks.lock;

/** The locks of one library as one process has them, with connections of its own. Thread-safe. */
public interface LockClient extends AutoCloseable {

    /** Runs a section while the calling thread has the lock; waits for it as long as it takes. */
    void run(String key, Runnable section) throws Exception;

    @Override
    default void close() throws Exception {}
}
