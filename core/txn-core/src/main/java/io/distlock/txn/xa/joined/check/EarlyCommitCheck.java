package io.distlock.txn.xa.joined.check;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.xa.joined.StatementObserver;
import java.sql.SQLException;

/**
 * Rejects a statement that would commit a branch, and reports work that the application has committed in another way.
 *
 * @param work describes the transaction
 */
record EarlyCommitCheck(TransactionProblems problems, Object work) implements StatementObserver {

    @Override
    public void beforeStatement(Execution execution) throws SQLException {
        if (!execution.isInBranch()) {
            return;
        }
        if (execution.text().commitsOn(execution.connection())) {
            problems.reportWithName(JoinedProblem.COMMITTING_SCRIPT);
        }
        if (execution.text().commitsOnMySql() && DatabaseProduct.MYSQL.isBehind(execution.connection())) {
            // The state is that of the server's own rejection in an XA branch.
            throw JoinedProblem.STATEMENT_REJECTED.rejection(
                    message -> new SQLException(message, "XAE07"), work, "it would commit the earlier work");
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
