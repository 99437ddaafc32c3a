package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.ManualBindingCheck;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.sql.SqlEffect;
import io.distlock.txn.xa.JoinedPool;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Reports local transactions that cannot begin, run or end as their code expects. Confined to the thread of the transaction. */
final class LocalTransactionCheck implements LocalTransactionObserver {

    private final Transaction transaction;
    private final TransactionProblems problems;
    private final LocalTransactionStack locals;
    private final Set<Handle> withIndependentWrites = new HashSet<>();

    LocalTransactionCheck(Transaction transaction, LocalTransactionStack locals) {
        this.transaction = transaction;
        this.problems = TransactionProblems.of(transaction);
        this.locals = locals;
    }

    @Override
    public void beforeStatement(Execution execution) {
        Handle handle = execution.handle();
        if (execution.isInBranch()) {
            ManualBindingCheck.executing(execution.text());
        } else if (!handle.isJoining() && !handle.isIsolated()) {
            boolean mayWrite = execution.text().effect() != SqlEffect.READ && !handle.isReadOnly();
            if (locals.isInExempt()
                    && (mayWrite
                            || execution.branch().filter(Branch::hasOpenWork).isPresent())) {
                problems.reportWithName(JoinedProblem.INSIDE_EXEMPT_TRANSACTION, nameOf(handle.pool()));
            }
            if (mayWrite && !handle.isAutoCommit()) {
                withIndependentWrites.add(handle);
            }
        }
    }

    /** A lazy proxy obtains the handle after its transaction began, so only the commit shows where its work belonged. */
    @Override
    public void beforeCommit(Handle handle) {
        if (withIndependentWrites.contains(handle) && handle.isJoining()) {
            problems.reportWithName(JoinedProblem.INSIDE_OTHER_MANAGER, nameOf(handle.pool()));
        }
    }

    @Override
    public void localEnding(Handle handle, End end) {
        withIndependentWrites.remove(handle);
    }

    @Override
    public void lockWaitExpired(Handle handle) {
        problems.report(
                JoinedProblem.BLOCKED_BY_OWN_BRANCH,
                currentMethod(),
                transaction instanceof IncomingCall
                        ? "an incoming call"
                        : transaction.options().name(),
                nameOf(handle.pool()));
    }

    /** A rejection fails only the method, which has not begun. */
    @Override
    public void isolationIgnored(Branch branch) {
        problems.application().report(JoinedProblem.ISOLATION_IGNORED, currentMethod(), nameOf(branch.pool()));
    }

    private static String nameOf(JoinedPool pool) {
        return pool.participant().name();
    }

    private static String currentMethod() {
        return Objects.requireNonNullElse(
                TransactionSynchronizationManager.getCurrentTransactionName(), "A local transaction");
    }
}
