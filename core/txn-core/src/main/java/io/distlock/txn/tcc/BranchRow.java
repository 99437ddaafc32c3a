package io.distlock.txn.tcc;

import io.distlock.txn.spi.BranchStatus;

/**
 * What is recorded of a branch.
 *
 * @param arguments of its try, as JSON; empty if there was none
 */
record BranchRow(BranchState state, String arguments) {

    /** Whether the branch has rolled back, or can only do that. */
    boolean isRolledBack() {
        return state.status() == BranchStatus.ROLLED_BACK;
    }
}
