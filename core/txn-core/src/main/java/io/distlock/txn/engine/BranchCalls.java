package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Calls to branches, by the name of their participant. Each returns at once and completes its stage within a bounded time;
 * exceptionally means unknown, except for {@link io.distlock.txn.spi.HeuristicException}. Thread-safe.
 */
public interface BranchCalls {

    /** Names of the participants that can have prepared branches. Votes, phase-two commands and recovery involve only these. */
    Set<String> participants();

    /** Whether a participant can be enlisted. That includes those that never prepare. */
    boolean knows(String participant);

    /** Whether the participant can commit a branch that was not prepared. */
    boolean isOnePhase(String participant);

    CompletionStage<Vote> prepare(BranchId branch);

    /** False if the branch has rolled back instead. */
    CompletionStage<Boolean> commitOnePhase(BranchId branch);

    CompletionStage<Void> commit(BranchId branch);

    CompletionStage<Void> rollback(BranchId branch);

    /** As {@link #rollback}, for a participant that may be unavailable. May wait or fail without a call, to keep threads free for others. */
    CompletionStage<Void> rollbackInBackground(BranchId branch);

    /** Rolls a branch back when its participant is available again, unless it is left to recovery. Does not block. */
    void rollbackLater(BranchId branch);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#obey}. */
    CompletionStage<Void> obey(BranchId branch, Decision decision);

    CompletionStage<BranchStatus> status(BranchId branch);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#hasCommitted}. */
    CompletionStage<Boolean> hasCommitted(BranchId branch);

    /**
     * Chooses the branches that the thread which waits for the transaction calls itself, with {@link #onThisThread}; the others are called
     * at the same time by other threads.
     *
     * @param branches all that are to be called now
     */
    Set<BranchId> forWaitingThread(List<BranchId> branches);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#undecided}; of branches that were prepared by {@link #onThisThread}. */
    void undecided(BranchId branch);

    /**
     * Runs a task whose first call is made by this thread before it returns, and cut off when its time is over. Only for branches that
     * {@link #forWaitingThread} has chosen.
     *
     * @param limit for the call, if it is shorter than the usual one
     */
    void onThisThread(Duration limit, Runnable task);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#overdue}. */
    void overdue(BranchId branch);

    /** Runs what may block for a while, and what nobody waits for. */
    void later(Runnable task);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#inDoubt(int)}. */
    CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#inDoubt(String, Optional, int)}. */
    CompletionStage<List<InDoubtBranch>> inDoubt(String participant, String log, Optional<BranchId> after, int limit);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#below}. */
    CompletionStage<BranchesBelow> below(String participant, TransactionId transaction, String branch);

    /** As {@link #below}, but may fail early while other such reads are waiting for a slow store. */
    CompletionStage<BranchesBelow> belowUnlessSlow(String participant, TransactionId transaction, String branch);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#branchStore}. */
    Object branchStore(String participant);

    /** See {@link io.distlock.txn.spi.TransactionParticipant#storeIdentity}. */
    Optional<String> storeIdentity(String participant);
}
