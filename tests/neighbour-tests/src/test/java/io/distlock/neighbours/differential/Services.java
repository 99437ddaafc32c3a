package io.distlock.neighbours.differential;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** The annotated methods of the applications. */
class Services {

    record Written(Work work) {}

    @Transactional
    public void transactional(Runnable code) {
        code.run();
    }

    @Transactional(noRollbackFor = Work.Declined.class)
    public void tolerant(Runnable code) {
        code.run();
    }

    @DistributedTransaction
    public void distributed(Runnable code) {
        code.run();
    }

    @DistributedTransaction
    @Transactional
    public void both(Runnable code) {
        code.run();
    }

    @DistributedTransaction(propagation = Propagation.REQUIRES_NEW)
    public void newDistributed(Runnable code) {
        code.run();
    }

    @DistributedTransaction(propagation = Propagation.NOT_SUPPORTED)
    public void notDistributed(Runnable code) {
        code.run();
    }

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    public void beforeCommit(Written event) {
        event.work().insert("by listener");
    }

    @TransactionalEventListener
    public void afterCommit(Written event) {
        event.work().callback("listener after commit");
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    public void afterRollback(Written event) {
        event.work().callback("listener rolled back");
    }
}
