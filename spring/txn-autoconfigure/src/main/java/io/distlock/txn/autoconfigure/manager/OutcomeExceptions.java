package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.TransactionEngine;
import java.io.Serial;
import java.util.Optional;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.UnexpectedRollbackException;

/** Chooses the Spring exception for the outcome of a transaction. */
public final class OutcomeExceptions {

    private OutcomeExceptions() {}

    /** What the caller of commit has to be told; empty if it has committed. */
    static Optional<TransactionException> afterCommit(Transaction transaction, Outcome outcome) {
        if (transaction instanceof IncomingCall && outcome instanceof Outcome.InDoubt inDoubt) {
            return Optional.of(new Voted(inDoubt));
        }
        return outcome instanceof Outcome.RolledBack rolledBack
                ? Optional.of(rolledBack(transaction, rolledBack))
                : afterRollback(transaction, outcome);
    }

    /** The exception for the caller of a rollback; empty if the transaction has rolled back. */
    static Optional<TransactionException> afterRollback(Transaction transaction, Outcome outcome) {
        if (outcome instanceof Outcome.InDoubt inDoubt) {
            return Optional.of(new TransactionInDoubtException(
                    transaction.id(),
                    "It is not yet known whether %s has committed: %s"
                            .formatted(name(transaction), inDoubt.cause().getMessage()),
                    inDoubt.cause()));
        }
        if (outcome instanceof Outcome.Mixed mixed) {
            return Optional.of(
                    new HeuristicCompletionException(state(mixed), TransactionEngine.heuristic(transaction, mixed)));
        }
        return Optional.empty();
    }

    private static UnexpectedRollbackException rolledBack(Transaction transaction, Outcome.RolledBack outcome) {
        String message = "%s has rolled back".formatted(name(transaction));
        return outcome.cause()
                .map(cause -> new UnexpectedRollbackException(message + ": " + cause.getMessage(), cause))
                .orElseGet(() -> new UnexpectedRollbackException(message));
    }

    private static int state(Outcome.Mixed mixed) {
        return mixed.heuristics().stream().map(Heuristic::outcome).anyMatch(HeuristicOutcome.HAZARD::equals)
                ? HeuristicCompletionException.STATE_UNKNOWN
                : HeuristicCompletionException.STATE_MIXED;
    }

    private static String name(Transaction transaction) {
        return "Transaction '%s' (%s)".formatted(transaction.options().name(), transaction.id());
    }

    /** Ends every successful incoming call and is never shown, so it skips the stack trace. */
    private static final class Voted extends TransactionInDoubtException {

        @Serial
        private static final long serialVersionUID = 1L;

        Voted(Outcome.InDoubt outcome) {
            super(outcome.transaction(), "The branch has voted and waits for the decision", outcome.cause());
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
