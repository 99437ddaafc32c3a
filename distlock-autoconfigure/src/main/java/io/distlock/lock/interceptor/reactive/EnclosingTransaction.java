package io.distlock.lock.interceptor.reactive;

import io.distlock.lock.interceptor.call.JointRelease;

/** The transaction around a subscription, reactive or bound to the subscribing thread. */
interface EnclosingTransaction {

    /** No transaction. */
    EnclosingTransaction NONE = new EnclosingTransaction() {
        @Override
        public TransactionLocks locks() {
            return new TransactionLocks();
        }

        @Override
        public void keep(JointRelease release, TransactionLocks.Turn turn) {}
    };

    /** The locks that wait for the end of the transaction. */
    TransactionLocks locks();

    /** Delays the release until the transaction has ended, and prevents its commit if the lock is lost. */
    void keep(JointRelease release, TransactionLocks.Turn turn);
}
