package io.distlock.txn.autoconfigure.local;

import io.distlock.txn.autoconfigure.manager.ConnectionMode;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;

/** The default mode, in which only transactions of the {@linkplain LocalTransactionProxies proxied managers} join. Thread-safe. */
public final class LocalMode implements ConnectionMode {

    @Override
    public void begun(ThreadTransaction transaction, boolean suspendsLocal) {
        transaction.attach(() -> new AutoCommittedSql(transaction));
    }
}
