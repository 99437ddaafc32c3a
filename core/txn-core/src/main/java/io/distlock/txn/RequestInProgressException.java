package io.distlock.txn;

import java.io.Serial;

/**
 * Another call of an {@link Idempotent} method with the same key is still running or in doubt. Retry later with that key. HTTP status 409.
 */
public final class RequestInProgressException extends DistributedTransactionException {

    @Serial
    private static final long serialVersionUID = 1L;

    public RequestInProgressException(String message) {
        super(message);
    }
}
