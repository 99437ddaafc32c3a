package io.distlock.lock.interceptor.call;

import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Releases a lock, once and without waiting, when its asynchronous work and the transaction around it have both ended. */
public final class JointRelease {

    private final AnnotatedLock lock;
    private final boolean afterCompletions;
    private final AtomicBoolean released = new AtomicBoolean();
    private volatile boolean workEnded;
    private volatile boolean inTransaction;

    /** @param afterCompletions whether it waits for transactions that ended under the lock, too */
    public JointRelease(AnnotatedLock lock, boolean afterCompletions) {
        this.lock = lock;
        this.afterCompletions = afterCompletions;
    }

    public AnnotatedLock lock() {
        return lock;
    }

    public void transactionBegun() {
        inTransaction = true;
    }

    public void transactionEnded() {
        inTransaction = false;
        releaseAfterBoth();
    }

    /** The work was cancelled, and may continue in a transaction of its own. Call it before {@link #workEnded}. */
    public void workCancelled() {
        if (!inTransaction) { // otherwise the work has joined the enclosing transaction
            lock.abandon();
        }
    }

    /** A timeout inside the method abandons its work as a cancellation does. Call it before {@link #workEnded}. */
    public void workFailed(Throwable failure) {
        lock.failed();
        if (isAbandonment(failure) || isAbandonment(failure.getCause())) {
            workCancelled();
        }
    }

    public void workEnded() {
        workEnded = true;
        releaseAfterBoth();
    }

    private static boolean isAbandonment(@Nullable Throwable failure) {
        return failure instanceof TimeoutException || failure instanceof CancellationException;
    }

    private void releaseAfterBoth() {
        if (workEnded && !inTransaction && released.compareAndSet(false, true)) {
            if (afterCompletions) {
                lock.releaseAsyncAfterCompletions();
            } else {
                lock.releaseAsync();
            }
        }
    }
}
