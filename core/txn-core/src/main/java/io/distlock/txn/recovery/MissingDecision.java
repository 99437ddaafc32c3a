package io.distlock.txn.recovery;

import io.distlock.diagnostics.Printable;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.spi.CopiedLogException;
import java.util.Optional;

/**
 * Why recovery in this process cannot obtain the decision of a transaction, for display. Immutable.
 *
 * @param service that owns the log; empty for the log of this process
 * @param advice cause and remedy, on one line
 * @param ofAnotherCopy whether the log responds, but leaves the transaction to the copy in which it began
 */
public record MissingDecision(Optional<String> service, String advice, boolean ofAnotherCopy) {

    private static final int LENGTH_MAX = 1000;

    static MissingDecision of(Optional<String> service, Throwable failure) {
        Optional<CopiedLogException> copied = CopiedLogException.in(failure);
        return new MissingDecision(service, describe(copied.isPresent() ? copied.get() : failure), copied.isPresent());
    }

    /** The messages of a log are complete without a class name and a stack frame. */
    static String describe(Throwable failure) {
        return failure instanceof DecisionLogException
                ? Printable.of(String.valueOf(failure.getMessage()), LENGTH_MAX)
                : Printable.of(failure);
    }
}
