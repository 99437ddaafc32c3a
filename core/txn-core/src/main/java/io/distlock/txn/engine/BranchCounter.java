package io.distlock.txn.engine;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.spi.DecisionRecord;
import java.util.BitSet;

/**
 * Numbers and counts the branches that a transaction opens in one process. Guarded by that transaction.
 *
 * <p>A call that only read releases its number, because longer numbers would reduce the possible depth of calls. Reuse is safe:
 * services detect replays by nonce, no command is sent for such a call, and COMMIT lists deliveries rather than calls.
 * A duplicate delivery of the earlier call is therefore unlisted, and rolls back like a duplicate of the later one.
 *
 * <p>Compensation runs in reverse order of numbers, so a new number exceeds all others except those of calls still in progress.
 */
final class BranchCounter {

    private final BitSet used = new BitSet();
    private int highestKept;

    /** Returns the number of a branch in this process. */
    int next() {
        highestKept = nextForCall();
        return highestKept;
    }

    /** Returns the number of a call, which must later be kept or released. */
    int nextForCall() {
        int number = used.nextClearBit(highestKept + 1);
        used.set(number);
        return number;
    }

    /** The branch has, or may have, changed something. */
    void keep(BranchId branch) {
        highestKept = Math.max(highestKept, numberOf(branch));
    }

    void release(BranchId call) {
        used.clear(numberOf(call));
    }

    int count() {
        return used.cardinality();
    }

    static IllegalStateException limitReached(String subject) {
        return TransactionProblem.TOO_MANY_BRANCHES.rejection(
                IllegalStateException::new, subject, DecisionRecord.BRANCHES_MAX);
    }

    private static int numberOf(BranchId branch) {
        return Integer.parseInt(branch.branch().substring(branch.branch().lastIndexOf('.') + 1));
    }
}
