package io.distlock.lock.spi;

import io.distlock.lock.LockStoreException;
import java.io.Serial;
import java.time.Duration;

/**
 * The store has written a grant or an optimistic mark, but no replica has confirmed it in time. The store itself is available, so the
 * engine retries the step for the same owner until the caller's wait time expires, and a circuit breaker does not count the failure.
 */
public final class UnconfirmedGrantException extends LockStoreException {

    /** The pause before a retry. It does not grow, because the store has already waited for the replica. */
    public static final Duration RETRY_DELAY = Duration.ofMillis(50);

    @Serial
    private static final long serialVersionUID = 1L;

    public UnconfirmedGrantException(String message) {
        super(message);
    }
}
