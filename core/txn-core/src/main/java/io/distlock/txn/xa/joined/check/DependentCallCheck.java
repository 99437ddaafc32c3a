package io.distlock.txn.xa.joined.check;

import io.distlock.txn.Transaction;
import io.distlock.txn.conflict.TableConflicts;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.joined.StatementObserver;
import java.util.function.Function;

/** Reports a statement that would miss the writes of another call of its transaction. Confined to the thread of the transaction. */
final class DependentCallCheck implements StatementObserver {

    private final Transaction transaction;
    private final Function<JoinedPool, TableConflicts> conflicts;
    private boolean isEnding;

    DependentCallCheck(Transaction transaction, Function<JoinedPool, TableConflicts> conflicts) {
        this.transaction = transaction;
        this.conflicts = conflicts;
    }

    @Override
    public void beforeStatement(Execution execution) {
        if (!(transaction instanceof AdoptingTransaction adopting)) {
            return;
        }
        Handle handle = execution.handle();
        JoinedPool pool = handle.pool();
        if (handle.isJoining()) {
            conflicts.apply(pool).check(adopting.writes(), pool.database(), execution.connection(), execution.text());
        } else if (!isEnding && !handle.isIsolated() && execution.text().mayReadTables()) {
            conflicts.apply(pool).warn(adopting.writes(), pool.database(), execution.connection(), execution.text());
        }
    }

    @Override
    public void ending() {
        isEnding = true;
    }
}
