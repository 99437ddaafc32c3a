package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Reports calls whose record remains if a distributed transaction undoes their work, so that a retry is skipped. Thread-safe. */
final class RollbackCheck {

    private static final Log logger = LogFactory.getLog(RollbackCheck.class);

    private final String name;
    private final StrictMode strict;

    RollbackCheck(String name, StrictMode strict) {
        this.name = name;
        this.strict = strict;
    }

    /** Returns the argument for {@link #after}. */
    int before() {
        if (RunningStep.isActive()) {
            strict.report(
                    logger,
                    "The @Idempotent method '%s' is called by a @Try method, so its key stays used after a cancel, and a retry skips its work."
                            .formatted(name),
                    "Annotate the method that calls the try instead.");
        }
        return outerBranches();
    }

    void after(int branchesBefore) {
        if (outerBranches() > branchesBefore) {
            strict.report(
                    logger,
                    ("The @Idempotent method '%s' commits in its own transaction, but the services or participants that it calls join the"
                                    + " distributed one. If that rolls back, a retry skips their work.")
                            .formatted(name),
                    "Remove REQUIRES_NEW from the method, and from its callers within the distributed transaction.");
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
