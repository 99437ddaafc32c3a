package io.distlock.lock.interceptor.call;

import org.jspecify.annotations.Nullable;

/** The transactions that have ended under a lock, but may complete later than its call. Thread-safe. */
final class PendingCompletions {

    private int count; // guarded by this
    private @Nullable Runnable waiting; // guarded by this

    synchronized void add() {
        count++;
    }

    void complete() {
        Runnable task = null;
        synchronized (this) {
            if (--count == 0) {
                task = waiting;
                waiting = null;
            }
        }
        if (task != null) {
            task.run();
        }
    }

    /** Runs the task now if nothing is pending, and otherwise on the thread of the last completion. */
    void runAfterAll(Runnable task) {
        synchronized (this) {
            if (count > 0) {
                waiting = task;
                return;
            }
        }
        task.run();
    }
}
