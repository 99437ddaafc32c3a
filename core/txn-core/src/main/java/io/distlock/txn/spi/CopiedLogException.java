package io.distlock.txn.spi;

import io.distlock.txn.DecisionLogException;
import java.util.Optional;

/** A log is available, but declines to abort a transaction that began in another copy of it. Retrying does not help. */
public final class CopiedLogException extends DecisionLogException {

    private static final long serialVersionUID = 1L;
    private static final int CAUSES_MAX = 20;

    public CopiedLogException(String message) {
        super(message);
    }

    /** Finds this exception in a failure or among its causes. */
    public static Optional<CopiedLogException> in(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++) {
            if (cause instanceof CopiedLogException copied) {
                return Optional.of(copied);
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }
}
