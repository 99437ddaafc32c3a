package io.distlock.txn.xa.joined.check;

import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.xa.joined.StatementObserver;

/** Passes the writes of a branch to the check for other libraries' locks, which also covers calls and JTA. */
record WriteNotifier(Transaction transaction) implements StatementObserver {

    @Override
    public void afterStatement(Execution execution) {
        if (execution.isInBranch()
                && execution.text().writesForApplication()
                && transaction instanceof AdoptingTransaction adopting) {
            adopting.writes().beforeWrite(execution.text().sql()).run();
        }
    }
}
