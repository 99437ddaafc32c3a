package io.distlock.txn;

import java.io.Serial;

/**
 * The key of an {@link Idempotent} method was used with other arguments, by another principal, or by a call that committed without a result.
 * A retry fails in the same way. HTTP status 422.
 */
public final class IdempotencyKeyReusedException extends DistributedTransactionException {

    @Serial
    private static final long serialVersionUID = 1L;

    public IdempotencyKeyReusedException(String message) {
        super(message);
    }
}
