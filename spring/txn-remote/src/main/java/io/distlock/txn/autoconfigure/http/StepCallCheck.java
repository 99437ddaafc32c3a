package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.remote.OutgoingCall;

/**
 * Reports a call of a try that changes another service. Depending on the mode, a rollback undoes that change or leaves it to cancel, and
 * only the application knows which it expects.
 *
 * @param transaction the transaction that the call has joined
 * @param isSafe whether the method of the request promises to change nothing
 */
record StepCallCheck(RunningStep step, Transaction transaction, String service, boolean isSafe) {

    void ended(OutgoingCall call) {
        // A service under JTA also prepares its reads.
        if (!call.isPrepared() || (isSafe && !call.hasReportedWrites())) {
            return;
        }
        step.branchPrepared(transaction);
        TransactionProblems problems = TransactionProblems.of(transaction);
        if (step.commits(transaction)) {
            problems.reportAtCommit(TccProblem.CALL_COMMITS_WITH_TRY, step.name(), service);
        } else if (step.belongsTo(transaction) && call.mayHaveWritten()) {
            problems.reportAtCommit(TccProblem.REMOTE_WRITES, step.name(), service);
        }
    }
}
