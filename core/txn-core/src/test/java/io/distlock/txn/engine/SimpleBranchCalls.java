package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Derives the calls that most test doubles need not distinguish. */
public interface SimpleBranchCalls extends BranchCalls {

    @Override
    default boolean knows(String participant) {
        return participants().contains(participant);
    }

    @Override
    default CompletionStage<Void> rollbackInBackground(BranchId branch) {
        return rollback(branch);
    }

    @Override
    default void rollbackLater(BranchId branch) {}

    @Override
    default CompletionStage<Void> obey(BranchId branch, Decision decision) {
        return decision == Decision.COMMIT ? commit(branch) : rollback(branch);
    }

    @Override
    default CompletionStage<Boolean> hasCommitted(BranchId branch) {
        return status(branch).thenApply(BranchStatus.COMMITTED::equals);
    }

    @Override
    default Set<BranchId> forWaitingThread(List<BranchId> branches) {
        return Set.of();
    }

    @Override
    default void undecided(BranchId branch) {}

    @Override
    default void onThisThread(Duration limit, Runnable task) {
        task.run();
    }

    @Override
    default void overdue(BranchId branch) {}

    @Override
    default void later(Runnable task) {
        task.run();
    }

    @Override
    default CompletionStage<List<InDoubtBranch>> inDoubt(
            String participant, String log, Optional<BranchId> after, int limit) {
        return inDoubt(participant, BranchesBelow.LOOKED_AT_MAX)
                .thenApply(doubts -> InDoubtBranch.page(doubts, log, after, limit));
    }

    @Override
    default CompletionStage<BranchesBelow> below(String participant, TransactionId transaction, String branch) {
        return inDoubt(participant, BranchesBelow.LOOKED_AT_MAX)
                .thenApply(doubts -> BranchesBelow.among(doubts, transaction, branch));
    }

    @Override
    default CompletionStage<BranchesBelow> belowUnlessSlow(
            String participant, TransactionId transaction, String branch) {
        return below(participant, transaction, branch);
    }

    @Override
    default Object branchStore(String participant) {
        return participant;
    }

    @Override
    default Optional<String> storeIdentity(String participant) {
        return Optional.empty();
    }
}
