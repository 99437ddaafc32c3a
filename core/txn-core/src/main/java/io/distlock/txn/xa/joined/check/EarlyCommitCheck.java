package io.distlock.txn.xa.joined.check;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.xa.joined.StatementObserver;
import java.sql.SQLException;

/**
 * Reports work that the application commits itself, so that a rollback does not undo it.
 *
 * @param work describes the transaction
 */
record EarlyCommitCheck(TransactionProblems problems, Object work) implements StatementObserver {

    @Override
    public void beforeStatement(Execution execution) throws SQLException {
        if (execution.isInBranch()
                && execution.text().isCommittingScript()
                && DatabaseProduct.POSTGRESQL.isBehind(execution.connection())) {
            problems.reportWithName(JoinedProblem.COMMITTING_SCRIPT);
        }
    }

    /** A commit fails for such work, but a rollback would hide that it undoes only a part. */
    @Override
    public void beforeRollback(Branch branch) {
        if (branch.wasEndedByApplication()) {
            problems.report(
                    JoinedProblem.COMMITTED_EARLY,
                    work,
                    branch.pool().participant().name());
        }
    }
}
