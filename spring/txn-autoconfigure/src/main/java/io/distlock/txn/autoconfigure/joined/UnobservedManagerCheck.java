package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.engine.TransactionProblems;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Reports SQL under a transaction manager that is not a bean. Confined to the thread of the transaction. */
final class UnobservedManagerCheck implements LocalTransactionObserver {

    private final TransactionProblems problems;
    private final LocalTransactionStack locals;

    /** Spring's name for each {@code @DistributedTransaction} method. A manager that is not observed replaces it with its own. */
    private final Set<@Nullable String> distributedNames = new HashSet<>();

    UnobservedManagerCheck(TransactionProblems problems, LocalTransactionStack locals) {
        this.problems = problems;
        this.locals = locals;
    }

    @Override
    public void enteredDistributed() {
        distributedNames.add(TransactionSynchronizationManager.getCurrentTransactionName());
    }

    @Override
    public void beforeTransactionLookup() {
        checkSynchronization();
    }

    @Override
    public void beforeStatementCreation() {
        checkSynchronization();
    }

    @Override
    public void beforeCommit(Handle handle) {
        if (!handle.isIsolated()) {
            checkSynchronization();
        }
    }

    private void checkSynchronization() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        boolean isUnobserved = locals.isInDistributedMethod()
                ? !distributedNames.contains(TransactionSynchronizationManager.getCurrentTransactionName())
                : locals.lacksSynchronization();
        if (isUnobserved && locals.isJoining()) {
            problems.reportAtCommitWithName(JoinedProblem.UNOBSERVED_MANAGER);
        }
    }
}
