package io.distlock.lock.interceptor.database;

import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import java.time.Duration;

/**
 * Explains a timeout of a thread that has waited for a lock with a database connection. It keeps that connection, because the session can
 * have state. Needs Spring's JDBC support. Stateless.
 */
public final class WaitingConnection {

    private WaitingConnection() {}

    /** Returns the exception to throw. Called on the thread that has waited. */
    public static LockNotAcquiredException explain(LockNotAcquiredException refusal, LockRequest request) {
        // A subclass has another cause than a timeout.
        if (refusal.getClass() != LockNotAcquiredException.class
                || request.waitTime().filter(Duration::isZero).isPresent()
                || Thread.currentThread().isInterrupted()
                || !BoundConnection.isAnyOpen()) {
            return refusal;
        }
        return new LockNotAcquiredException(
                refusal.getMessage()
                        + ". This thread held a database connection while it waited. If waiters hold all connections of"
                        + " the pool, the holder cannot get one: acquire the lock before the transaction, and with JPA set"
                        + " spring.jpa.open-in-view=false",
                refusal);
    }
}
