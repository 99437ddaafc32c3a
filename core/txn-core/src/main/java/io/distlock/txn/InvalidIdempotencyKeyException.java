package io.distlock.txn;

import java.io.Serial;

/**
 * The key of an {@link Idempotent} method is missing, blank or too long. HTTP status 400.
 */
public final class InvalidIdempotencyKeyException extends DistributedTransactionException {

    @Serial
    private static final long serialVersionUID = 1L;

    public InvalidIdempotencyKeyException(String message) {
        super(message);
    }
}
