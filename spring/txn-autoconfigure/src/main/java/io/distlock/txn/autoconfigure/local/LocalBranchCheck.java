package io.distlock.txn.autoconfigure.local;

import io.distlock.diagnostics.catalog.LocalProblem;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.TransactionProblems;
import java.util.IdentityHashMap;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;

/** Observes one {@link LocalTransactionBranch}, and reports what differs from a plain local transaction. Confined to a thread. */
final class LocalBranchCheck {

    private final LocalTransactionManager manager;
    private final ThreadTransaction distributed;
    private final TransactionProblems problems;
    private final IdentityHashMap<TransactionStatus, Integer> branchesAtSavepoint = new IdentityHashMap<>();

    LocalBranchCheck(LocalTransactionManager manager, ThreadTransaction distributed) {
        this.manager = manager;
        this.distributed = distributed;
        this.problems = distributed.problems();
    }

    /** A method is about to run in a transaction that has not joined. May throw. */
    void insideUnobservedTransaction(TransactionDefinition method) {
        if (!method.isReadOnly()) {
            problems.report(LocalProblem.UNOBSERVED_MANAGER, manager.name());
        }
    }

    /** A method of a JDBC manager is about to run in the transaction of this JPA manager. */
    void beforeJdbcMethod(String jdbcManager, TransactionDefinition method) {
        if (!method.isReadOnly() && LocalEntities.hasEntities(manager)) {
            problems.reportAtCommit(LocalProblem.SQL_AFTER_JPA, jdbcManager);
        }
    }

    /** A method uses the connection of an earlier route. May throw, which fails only that method. */
    void routeIgnored(String method) {
        problems.application().report(LocalProblem.ROUTE_IGNORED, manager.name(), method);
    }

    void methodBegun(TransactionStatus status) {
        if (status.hasSavepoint()) {
            branchesAtSavepoint.put(status, distributed.branchesWithWork());
        }
    }

    void methodEnding(TransactionStatus status, boolean commit) {
        Integer before = branchesAtSavepoint.remove(status);
        if (before != null && (!commit || status.isRollbackOnly()) && distributed.branchesWithWork() > before) {
            problems.reportAtCommit(
                    LocalProblem.NESTED_ROLLBACK,
                    status.getTransactionName(),
                    distributed.transaction().options().name());
        }
    }

    /** An error has ended the transaction that only read-only methods had joined. */
    void endedEarly() {
        problems.reportAtCommit(
                LocalProblem.ENDED_EARLY,
                manager.name(),
                distributed.transaction().options().name());
    }

    void changesDiscarded() {
        problems.reportAtCommit(LocalProblem.UNSAVED_ENTITY);
    }

    void flushedLate() {
        problems.reportAtCommit(LocalProblem.LATE_FLUSH);
    }

    void changesStored() {
        problems.reportAtCommit(LocalProblem.FLUSHED_ENTITY);
    }

    /** Only a JPA transaction would continue after that in plain Spring. */
    void connectionMarkedForRollback() {
        if (!manager.isJdbc()) {
            problems.report(LocalProblem.UNOBSERVED_ROLLBACK, manager.name());
        }
    }

    /** The decision cannot be stored with the work. */
    void connectionHidden() {
        problems.report(LocalProblem.HIDDEN_CONNECTION, manager.name());
    }
}
