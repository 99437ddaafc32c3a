package io.distlock.annotations;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.OnePhaseParticipant;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.function.Supplier;

/** Lets a commit, a rollback, or the beginning of a transaction, hang or fail. Thread-safe. */
final class Faults implements OnePhaseParticipant, TransactionEngineCustomizer {

    volatile Runnable onRollback = () -> {};
    volatile boolean rejectsTransactions;
    volatile boolean losesCommits;

    void reset() {
        onRollback = () -> {};
        rejectsTransactions = false;
        losesCommits = false;
    }

    @Override
    public Transaction begin(String log, TransactionOptions options, Supplier<Transaction> begin) {
        if (rejectsTransactions) {
            throw new IllegalStateException("The log is unavailable");
        }
        return begin.get();
    }

    @Override
    public String name() {
        return "faults";
    }

    @Override
    public Vote prepare(BranchId branch) {
        return Vote.READ_ONLY;
    }

    @Override
    public void commit(BranchId branch) {}

    @Override
    public boolean commitOnePhase(BranchId branch) {
        requireResponse();
        return true;
    }

    @Override
    public void rollback(BranchId branch) {
        onRollback.run();
    }

    @Override
    public BranchStatus status(BranchId branch) {
        requireResponse();
        return BranchStatus.UNKNOWN;
    }

    @Override
    public List<InDoubtBranch> inDoubt(int limit) {
        return List.of();
    }

    private void requireResponse() {
        if (losesCommits) {
            throw new IllegalStateException("The connection is lost");
        }
    }
}
