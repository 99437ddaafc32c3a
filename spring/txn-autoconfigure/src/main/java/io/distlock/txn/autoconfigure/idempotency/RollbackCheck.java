package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;

/** Reports calls whose record remains if a distributed transaction undoes their work, so that a retry is skipped. Thread-safe. */
final class RollbackCheck {

    private final String name;
    private final Problems problems;

    RollbackCheck(String name, Problems problems) {
        this.name = name;
        this.problems = problems;
    }

    /** Returns the argument for {@link #after}. */
    int before() {
        if (RunningStep.isActive()) {
            problems.report(IdempotencyProblem.IN_TRY, name);
        }
        return outerBranches();
    }

    void after(int branchesBefore) {
        if (outerBranches() > branchesBefore) {
            problems.report(IdempotencyProblem.SEPARATE_TRANSACTION, name);
        }
    }

    /** Counts the branches of a distributed transaction that the current local one is independent of. */
    private static int outerBranches() {
        return ThreadTransaction.current()
                .filter(ThreadTransaction::isBypassed)
                .map(outer ->
                        outer.transaction() instanceof AdoptingTransaction adopting ? adopting.pendingBranches() : 0)
                .orElse(0);
    }
}
