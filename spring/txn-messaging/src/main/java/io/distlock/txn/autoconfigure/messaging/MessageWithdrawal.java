package io.distlock.txn.autoconfigure.messaging;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Withdraws messages that are still in memory if the method or the savepoint that sent them rolls back while the transaction continues.
 * Confined to one thread at a time.
 */
final class MessageWithdrawal implements TransactionSynchronization {

    private final Object owner;
    private final Consumer<String> withdraw;
    private final List<String> ids = new ArrayList<>();

    /** How many messages precede each savepoint. An unknown savepoint precedes all. */
    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>(1);

    private boolean hasEnded;
    private boolean outlastsScope;

    MessageWithdrawal(Object owner, Consumer<String> withdraw) {
        this.owner = owner;
        this.withdraw = withdraw;
    }

    /**
     * Ties a message to the current synchronization scope, which gets one instance for all messages of an owner.
     *
     * @param outlastsScope whether the scope joins a transaction that has committed, for which Spring reports an unknown outcome
     * @return withdraws this message and later ones, unless the scope has ended; idempotent
     */
    static Runnable register(Object owner, Consumer<String> withdraw, String id, boolean outlastsScope) {
        for (TransactionSynchronization known : TransactionSynchronizationManager.getSynchronizations()) {
            if (known instanceof MessageWithdrawal withdrawal && withdrawal.owner.equals(owner)) {
                return withdrawal.addUndoable(id);
            }
        }
        MessageWithdrawal withdrawal = new MessageWithdrawal(owner, withdraw);
        withdrawal.outlastsScope = outlastsScope;
        TransactionSynchronizationManager.registerSynchronization(withdrawal);
        return withdrawal.addUndoable(id);
    }

    void add(String id) {
        ids.add(id);
    }

    @Override
    public void savepoint(Object savepoint) {
        savepoints.put(savepoint, ids.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        withdrawFrom(savepoints.getOrDefault(savepoint, 0));
    }

    @Override
    public void beforeCompletion() {
        hasEnded = true;
    }

    @Override
    public void afterCompletion(int status) {
        if (status != STATUS_COMMITTED && !outlastsScope) {
            withdrawFrom(0);
        }
    }

    private Runnable addUndoable(String id) {
        int position = ids.size();
        add(id);
        return () -> {
            if (!hasEnded && position < ids.size() && ids.get(position).equals(id)) {
                withdrawFrom(position);
            }
        };
    }

    private void withdrawFrom(int first) {
        List<String> later = ids.subList(Math.min(first, ids.size()), ids.size());
        later.forEach(withdraw);
        later.clear();
    }
}
