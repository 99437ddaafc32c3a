package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.DriverConnection;
import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.TransactionId;
import io.distlock.txn.log.jdbc.Attempts.Attempt;
import io.distlock.txn.log.jdbc.Standing.OwnerState;
import io.distlock.txn.spi.DecisionRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Decisions that are recorded in the transaction of an initiator. Thread-safe. */
record Rides(Decisions decisions, Lifetime lifetime) {

    /** See {@link JdbcDecisionLog#commitIn}. */
    void commit(Connection connection, DecisionRecord commit) throws SQLException {
        TransactionId transaction = commit.transaction();
        requireOpenTransaction(connection, transaction);
        Attempt attempt = lifetime.begin(transaction);
        Optional<Standing> standing;
        try {
            standing = decisions.commitCallers(connection, commit);
        } catch (SQLException e) {
            if (SqlFailure.meansRollback(e)) {
                attempt.settle();
            }
            throw e; // else nobody knows: the decision stays until the incarnation is fenced
        }
        attempt.settle();
        if (standing.isPresent()) {
            throw refusal(transaction, standing.get());
        }
    }

    private CommitRefusedException refusal(TransactionId transaction, Standing standing) {
        if (standing.owner() != OwnerState.ALIVE) {
            lifetime.end(transaction.incarnation());
        }
        Optional<DecisionRecord> binding = standing.binding();
        String reason = binding.map(decision -> decision.decision() + " is already recorded, by " + decision.writer())
                .orElse(
                        standing.owner() == OwnerState.ALIVE
                                ? "another decision was recorded and removed"
                                : "its incarnation is fenced");
        return new CommitRefusedException("COMMIT of %s is rejected: %s".formatted(transaction, reason), binding);
    }

    private static void requireOpenTransaction(Connection connection, TransactionId transaction) throws SQLException {
        // A pool can cache the mode, and miss a change through the driver.
        if (DriverConnection.of(connection).getAutoCommit()) {
            throw new IllegalStateException(
                    "COMMIT of %s must be recorded inside the transaction of its initiator; this connection is in auto-commit mode"
                            .formatted(transaction));
        }
    }
}
