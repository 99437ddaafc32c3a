package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.remote.OutgoingCall;

/**
 * Detects a call of a try that changes another service. If its writes join the transaction, a rollback would undo them and cancel would undo
 * them again. The try then fails when it returns. If that would call cancel too, or the writes are not certain, this only warns.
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
            boolean failsTry = call.hasReportedWrites() && step.wroteIn(service);
            if (!failsTry) {
                problems.reportAtCommit(TccProblem.JOINED_CALL, step.name(), service);
            }
        }
    }
}
