package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.Transaction;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.xa.joined.JoinedWork;
import java.util.List;

/** Lists the checks that need to know Spring's transactions. Stateless. */
final class JoinedChecks {

    private JoinedChecks() {}

    /** Creates the checks of one transaction. */
    static List<LocalTransactionObserver> of(
            JoinedWork work, LocalTransactionStack locals, JoinedDataSources dataSources) {
        Transaction transaction = work.transaction();
        return List.of(
                new UnobservedManagerCheck(TransactionProblems.of(transaction), locals),
                new LocalTransactionCheck(transaction, locals),
                new UnjoinedPoolCheck(work, locals, dataSources),
                new DeferredCallbackCheck(transaction, dataSources),
                new OutdatedEntityCheck(locals));
    }
}
