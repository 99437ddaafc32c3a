package io.distlock.txn.xa;

import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.HeuristicOutcomeException;
import io.distlock.txn.Outcome;
import io.distlock.txn.TransactionInDoubtException;
import io.distlock.txn.engine.TransactionEngine;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import java.util.Optional;

/** Says outcomes in the words of JTA; each exception has ours as its cause. */
final class JtaOutcomes {

    private JtaOutcomes() {}

    static void afterCommit(XaTransaction transaction, Outcome outcome)
            throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
        if (outcome instanceof Outcome.RolledBack rolledBack) {
            throw rolledBack(transaction, rolledBack.cause());
        }
        if (outcome instanceof Outcome.Mixed mixed) {
            HeuristicOutcomeException cause = TransactionEngine.heuristic(transaction.transaction(), mixed);
            if (mixed.heuristics().stream().map(Heuristic::outcome).allMatch(HeuristicOutcome.ROLLED_BACK::equals)
                    && mixed.heuristics().size() == 1
                    && !mixed.committed()) {
                throw (HeuristicRollbackException) new HeuristicRollbackException(cause.getMessage()).initCause(cause);
            }
            throw (HeuristicMixedException) new HeuristicMixedException(cause.getMessage()).initCause(cause);
        }
        requireKnown(transaction, outcome);
    }

    static void afterRollback(XaTransaction transaction, Outcome outcome) throws SystemException {
        if (outcome instanceof Outcome.Mixed mixed) {
            HeuristicOutcomeException cause = TransactionEngine.heuristic(transaction.transaction(), mixed);
            throw (SystemException) new SystemException(cause.getMessage()).initCause(cause);
        }
        requireKnown(transaction, outcome);
    }

    static int status(Outcome outcome) {
        if (outcome instanceof Outcome.Committed) {
            return Status.STATUS_COMMITTED;
        }
        return outcome instanceof Outcome.RolledBack ? Status.STATUS_ROLLEDBACK : Status.STATUS_UNKNOWN;
    }

    private static RollbackException rolledBack(XaTransaction transaction, Optional<Throwable> cause) {
        String text = transaction.name() + " has rolled back";
        return cause.map(
                        why -> (RollbackException) new RollbackException(text + ": " + why.getMessage()).initCause(why))
                .orElseGet(() -> new RollbackException(text));
    }

    private static void requireKnown(XaTransaction transaction, Outcome outcome) throws SystemException {
        if (outcome instanceof Outcome.InDoubt inDoubt) {
            String text = "It is not yet known whether %s has committed: %s"
                    .formatted(transaction.name(), inDoubt.cause().getMessage());
            throw (SystemException) new SystemException(text)
                    .initCause(new TransactionInDoubtException(outcome.transaction(), text, inDoubt.cause()));
        }
    }
}
