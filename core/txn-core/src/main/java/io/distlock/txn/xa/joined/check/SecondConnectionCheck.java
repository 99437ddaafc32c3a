package io.distlock.txn.xa.joined.check;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.xa.joined.StatementObserver;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Reports code that commits on a second connection inside a local transaction, which it usually does to outlast a rollback of the first.
 * Confined to the thread of the transaction.
 */
final class SecondConnectionCheck implements StatementObserver {

    private final TransactionProblems problems;
    private final Collection<Handle> openHandles;
    private final Set<Handle> withUncommittedWrites = new HashSet<>();

    SecondConnectionCheck(TransactionProblems problems, Collection<Handle> openHandles) {
        this.problems = problems;
        this.openHandles = openHandles;
    }

    @Override
    public void beforeStatement(Execution execution) {
        if (!execution.isInBranch() || !execution.text().writes()) {
            return;
        }
        if (execution.handle().isAutoCommit()) {
            checkCommit(execution.handle());
        } else {
            withUncommittedWrites.add(execution.handle());
        }
    }

    @Override
    public void localEnding(Handle handle, End end) {
        if (withUncommittedWrites.remove(handle) && end != End.ROLLBACK) {
            checkCommit(handle);
        }
    }

    private void checkCommit(Handle handle) {
        if (openHandles.stream()
                .filter(other -> !other.equals(handle) && other.pool().equals(handle.pool()))
                .anyMatch(other -> other.isInJoinedTransaction() || withUncommittedWrites.contains(other))) {
            problems.reportAtCommitWithName(
                    JoinedProblem.SECOND_CONNECTION_COMMIT,
                    handle.pool().participant().name());
        }
    }
}
