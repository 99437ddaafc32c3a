package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.Transaction;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The publisher that a WebFlux handler has returned for an incoming call. Reactor's context propagation marks each thread that works for it.
 * Thread-safe.
 */
public final class HandlerPublisher {

    public static final ThreadLocal<@Nullable HandlerPublisher> CURRENT = new ThreadLocal<>();

    private volatile @Nullable Transaction transaction;

    public HandlerPublisher(Transaction transaction) {
        this.transaction = transaction;
    }

    /** Returns the transaction of the publisher for which this thread works. */
    public static Optional<Transaction> transaction() {
        return Optional.ofNullable(CURRENT.get()).map(publisher -> publisher.transaction);
    }

    /** Releases the work that continues in the background. After a failure, such work may still be the call's, so it stays marked. */
    public void succeeded() {
        transaction = null;
    }
}
