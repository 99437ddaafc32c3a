package io.distlock.lock.interceptor.call;

/** Counts a call and its reentrant calls, which can outlive it if they are asynchronous. The last one releases the lock. Thread-safe. */
final class LockUsers {

    private volatile int count = 1; // written under this
    private boolean hasCallEnded; // guarded by this

    /** Adds a reentrant call. Returns false if the last user has already left. */
    synchronized boolean add() {
        int present = count;
        if (present > 0) {
            count = present + 1;
        }
        return present > 0;
    }

    /** Records the end of the call that acquired the lock. Returns true only the first time. */
    synchronized boolean endCall() {
        boolean isFirst = !hasCallEnded;
        hasCallEnded = true;
        return isFirst;
    }

    /** Returns whether that was the last user. */
    synchronized boolean remove() {
        int remaining = count - 1;
        count = remaining;
        return remaining == 0;
    }

    boolean isEmpty() {
        return count == 0;
    }
}
