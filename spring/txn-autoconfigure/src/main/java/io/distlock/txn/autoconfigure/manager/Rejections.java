package io.distlock.txn.autoconfigure.manager;

import io.distlock.diagnostics.CauseChain;
import io.distlock.diagnostics.Rejection;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.remote.RemoteCallException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Carries the reason for which distlock has rejected work from a called service to the initiator's exception. The messages of the
 * application's own exceptions stay in their service, because they can contain its data. Stateless.
 */
public final class Rejections {

    private static final String MISSING_PARENT = "23503";

    private Rejections() {}

    /** Keeps the reason for the vote, if the root cause of the failure carries a problem. */
    public static void record(AdoptingTransaction call, Throwable failure) {
        Throwable root = CauseChain.rootOf(failure);
        if (Rejection.problemOf(root).isPresent()) {
            call.writes().rejected(Objects.requireNonNullElse(root.getMessage(), root.toString()));
        } else if (root instanceof SQLException sql
                && MISSING_PARENT.equals(sql.getSQLState())
                && call.writes().sharesDatabase()) {
            call.writes()
                    .rejected(
                            "A statement violated a foreign key. A call cannot see rows that earlier work of its transaction has inserted or deleted."
                                    + " If it depends on them, combine the calls.");
        }
    }

    /** Adds the reason as a suppressed exception, because callers rely on the type that their HTTP client throws. */
    static void attach(Transaction transaction, Throwable failure) {
        // An exception that is a constant must not grow.
        if (transaction instanceof AdoptingTransaction adopting
                && Stream.of(failure.getSuppressed()).noneMatch(RemoteCallException.class::isInstance)) {
            adopting.writes()
                    .rejection()
                    .filter(reason -> !reason.equals(failure.getMessage()))
                    .ifPresent(reason -> failure.addSuppressed(new RemoteCallException(reason)));
        }
    }
}
