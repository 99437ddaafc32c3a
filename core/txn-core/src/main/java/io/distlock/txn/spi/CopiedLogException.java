package io.distlock.txn.spi;

import io.distlock.diagnostics.CauseChain;
import io.distlock.txn.DecisionLogException;
import java.util.Optional;

/** A log is available, but declines to abort a transaction that began in another copy of it. Retrying does not help. */
public final class CopiedLogException extends DecisionLogException {

    private static final long serialVersionUID = 1L;

    public CopiedLogException(String message) {
        super(message);
    }

    /** Finds this exception in a failure or among its causes. */
    public static Optional<CopiedLogException> in(Throwable failure) {
        return CauseChain.of(failure, CopiedLogException.class).findFirst();
    }
}
