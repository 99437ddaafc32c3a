package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Vote;
import java.io.Serial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work of this process in a transaction that a coordinator in another process decides. It collects branches, prepares them and reports
 * one vote for all (a <em>subordinate</em> of Mohan, Lindsay, Obermarck, ACM TODS 11(4), 1986, section 2). Its branches carry the identity
 * of the whole transaction, so that each can ask the log for the decision.
 *
 * <p>Thread-safe: guarded by itself, and no call is made under that lock.
 */
public final class SubordinateTransaction implements AdoptingTransaction {

    private static final int NUMBER_LENGTH_MAX = 32;

    private final BranchId branch;
    private final UnaryOperator<String> storeNumbers;
    private final TransactionOptions options;
    private volatile Supplier<String> name;
    private final BranchCalls calls;
    private final LongSupplier nanoTime;
    private final long begunNanos;
    private final TransactionProblems problems = new TransactionProblems(this);
    private final DatabaseWrites writes = new DatabaseWrites(this, problems::application);
    private final RequiredWrites requiredWrites = new RequiredWrites(this::preparedBranches, problems);
    private final TransactionDetails details = new TransactionDetails();

    private final Map<BranchId, Progress> branches = new LinkedHashMap<>();
    private final Map<BranchId, BranchId> names =
            new HashMap<>(); // of each branch in this service, the vote that names its store
    private final Map<BranchId, Integer> adoptedCounts = new HashMap<>();
    private final Set<BranchId> unanswered = new HashSet<>(); // calls to services that have not returned a vote
    private final CompletableFuture<Outcome> completed = new CompletableFuture<>();
    private final BranchCounter numbers = new BranchCounter();

    private boolean touched;
    private int adopted;
    private boolean finishing;
    private boolean voted;
    private boolean undone;
    private @Nullable Throwable cause;
    private volatile @Nullable Outcome settled;

    /** How far a branch is. */
    private enum Progress {
        /** Its work may go on. */
        OPEN,
        /** Its work failed. */
        FAILED,
        /** It waits for the decision. */
        PREPARED,
        /** It has ended: nothing was changed, or it voted NO. */
        ENDED
    }

    /**
     * Begins the work for a call whose vote names the stores in which it prepares.
     *
     * @param branch of the coordinator; its participant is this service, by the name that the coordinator has for it
     * @param storeNumbers returns the number that names the store of a participant: that of {@code branch}, one below it that becomes the
     *     parent of the participant's branches, or that of a {@link StoreCheck}
     * @param options the timeout is what was left when the call arrived
     * @param calls the participants of this process
     * @param nanoTime monotonic clock, nanoseconds
     */
    public SubordinateTransaction(
            BranchId branch,
            UnaryOperator<String> storeNumbers,
            TransactionOptions options,
            BranchCalls calls,
            LongSupplier nanoTime) {
        this.branch = branch;
        this.storeNumbers = storeNumbers;
        this.options = options;
        this.name = options::name;
        this.calls = calls;
        this.nanoTime = nanoTime;
        this.begunNanos = nanoTime.getAsLong();
    }

    /** The branch of the coordinator that all work here belongs to. */
    public BranchId branch() {
        return branch;
    }

    /** The numbers that a yes vote can have for the work in this service, and that phase two addresses. */
    public synchronized Set<String> votedNumbers() {
        return names.values().stream()
                .flatMap(name -> Stream.of(parentFor(name).branch(), name.branch()))
                .collect(Collectors.toSet());
    }

    private BranchId parentFor(BranchId name) {
        return StoreCheck.is(name) ? branch : name;
    }

    @Override
    public TransactionId id() {
        return branch.transaction();
    }

    @Override
    public TransactionOptions options() {
        return new TransactionOptions(
                name.get(),
                options.timeout(),
                options.completion(),
                options.rollbackOnBranchFailure(),
                options.independentCalls());
    }

    /** Replaces the name in {@link #options()}, which can change while the request is routed. */
    public void rename(Supplier<String> name) {
        this.name = name;
    }

    @Override
    public Duration remaining() {
        Duration left = options.timeout().minusNanos(nanoTime.getAsLong() - begunNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    // -- work

    @Override
    public synchronized BranchId enlist(String participant) {
        // With a name, the delivery needs a vote of its own, for which a full response has no room.
        boolean isLast = numbers.count() + adopted >= DecisionRecord.BRANCHES_MAX - 1 && names.isEmpty();
        BranchId name = isLast ? branch : new BranchId(id(), storeNumbers.apply(participant), branch.participant());
        BranchId enlisted = enlistBelow(parentFor(name), participant, numbers::next);
        names.put(enlisted, name);
        return enlisted;
    }

    private BranchId enlistBelow(BranchId parent, String participant, IntSupplier number) {
        if (!calls.knows(participant)) {
            throw new IllegalArgumentException(
                    "This process has no participant '%s', only %s".formatted(participant, calls.participants()));
        }
        if (finishing) {
            throw new IllegalStateException("Branch %s is finished: its work came too late".formatted(branch));
        }
        requireAlive();
        if (numbers.count() == DecisionRecord.BRANCHES_MAX) {
            throw tooManyBranches();
        }
        String below = parent.branch() + "." + number.getAsInt();
        if (below.length() > NUMBER_LENGTH_MAX) {
            throw new IllegalStateException(
                    "Branch %s has no room for the number %s: make fewer calls in parallel with work that writes"
                            .formatted(branch, below));
        }
        BranchId next = new BranchId(id(), below, participant);
        touched = true;
        branches.put(next, Progress.OPEN);
        return next;
    }

    @Override
    public synchronized BranchId enlistCall(String participant) {
        // Directly below the delivery, because the length of a number limits the depth of calls.
        BranchId call = enlistBelow(branch, participant, numbers::nextForCall);
        unanswered.add(call);
        return call;
    }

    @Override
    public DatabaseWrites writes() {
        return writes;
    }

    @Override
    public RequiredWrites requiredWrites() {
        return requiredWrites;
    }

    @Override
    public TransactionDetails details() {
        return details;
    }

    @Override
    public TransactionProblems problems() {
        return problems;
    }

    @Override
    public boolean spansServices() {
        return true;
    }

    @Override
    public synchronized int pendingBranches() {
        return in(Progress.OPEN).size() + in(Progress.PREPARED).size();
    }

    /** The branches of this call in this service that have not ended. After a yes vote, they are prepared. */
    public synchronized List<BranchId> ownBranches() {
        return branches.keySet().stream()
                .filter(of -> names.containsKey(of) && progress(of) != Progress.ENDED)
                .toList();
    }

    /** Counts those that are prepared. Before the vote, these are TCC tries. */
    public synchronized int preparedOwnBranches() {
        return (int) in(Progress.PREPARED).stream().filter(names::containsKey).count();
    }

    /** Dooms the call and aborts its running statements, unless its work has already finished. */
    public void timeOut(Throwable why) {
        List<BranchId> working;
        synchronized (this) {
            if (finishing) {
                return;
            }
            setRollbackOnly(why);
            details.setExceededLimit(String.valueOf(why.getMessage()));
            working = in(Progress.OPEN);
        }
        working.forEach(calls::overdue);
    }

    /** Whether no branch was ever enlisted. */
    public synchronized boolean isUntouched() {
        return !touched;
    }

    @Override
    public void prepared(BranchId of) {
        synchronized (this) {
            if (progress(of) == Progress.OPEN) {
                branches.put(of, Progress.PREPARED);
            }
            if (!undone) {
                return;
            }
        }
        // the work was still going on when the order to roll back came
        calls.rollback(of);
    }

    @Override
    public synchronized void failed(BranchId of, Throwable why) {
        if (progress(of) == Progress.OPEN) {
            branches.put(of, Progress.FAILED);
            numbers.keep(of);
        }
        setRollbackOnly(why);
    }

    @Override
    public synchronized void discarded(BranchId call, Throwable why) {
        unanswered.remove(call);
        failed(call, why);
    }

    @Override
    public void answered(BranchId called, List<VotedBranch> votes) {
        List<BranchId> late = new ArrayList<>();
        synchronized (this) {
            boolean inTime = progress(called) == Progress.OPEN && !voted && !undone;
            if (inTime && !finishing && VotedBranch.areReadOnly(votes)) {
                branches.remove(called);
                unanswered.remove(called);
                numbers.release(called);
                return;
            }
            numbers.keep(called);
            for (VotedBranch opened : votes) {
                adoptedCounts.put(opened.branch(), opened.count());
                Progress progress = opened.vote() == Vote.PREPARED ? Progress.PREPARED : Progress.ENDED;
                boolean isNew = branches.putIfAbsent(opened.branch(), progress) == null;
                if (isNew && progress == Progress.PREPARED && !inTime) {
                    branches.put(opened.branch(), Progress.FAILED);
                    late.add(opened.branch());
                }
                if (opened.vote() == Vote.ROLLBACK) {
                    setRollbackOnly(votedNo(opened.branch()));
                }
            }
            if (inTime) {
                branches.put(called, Progress.ENDED);
            }
            adopted += VotedBranch.addedBy(votes);
            if (numbers.count() + adopted > DecisionRecord.BRANCHES_MAX - 1) {
                setRollbackOnly(tooManyBranches());
            }
        }
        late.stream()
                .filter(opened -> calls.participants().contains(opened.participant()))
                .forEach(calls::rollback);
    }

    @Override
    public synchronized void setRollbackOnly(@Nullable Throwable given) {
        Throwable why = TransactionDetails.orUnexplained(given);
        if (cause == null) {
            cause = why;
        } else if (cause != why) {
            cause.addSuppressed(why);
        }
    }

    @Override
    public synchronized Optional<Throwable> rollbackCause() {
        return Optional.ofNullable(cause);
    }

    // -- the end

    /**
     * Prepares what is open, or rolls everything back; nothing is enlisted any more. To be called once. Never exceptional. The vote does not
     * wait for the rollback of {@linkplain #enlistCall unanswered calls}.
     *
     * @return the vote for {@link #branch()} first, and if it is not ROLLBACK those that other services opened for it
     */
    public CompletionStage<List<VotedBranch>> finish() {
        List<BranchId> open;
        synchronized (this) {
            if (finishing) {
                throw new IllegalStateException("Branch %s is finished twice".formatted(branch));
            }
            finishing = true;
            problems.votingBegun();
            doomIfLate();
            open = cause == null ? in(Progress.OPEN) : List.of();
        }
        return all(open, this::prepare).thenCompose(done -> conclude());
    }

    private CompletionStage<Void> prepare(BranchId of) {
        return calls.prepare(of).handle((vote, failure) -> {
            if (failure == null) {
                voted(of, vote);
            } else {
                setRollbackOnly(new TransactionRolledBackException("No vote from branch " + of, failure));
            }
            return null;
        });
    }

    private synchronized void voted(BranchId of, Vote vote) {
        if (progress(of) == Progress.OPEN) {
            branches.put(of, vote == Vote.PREPARED ? Progress.PREPARED : Progress.ENDED);
        }
        if (vote == Vote.ROLLBACK) {
            setRollbackOnly(votedNo(of));
        }
    }

    private CompletionStage<List<VotedBranch>> conclude() {
        List<BranchId> awaited = new ArrayList<>();
        List<BranchId> inBackground = new ArrayList<>();
        synchronized (this) {
            doomIfLate();
            if (cause == null) {
                voted = true;
                Outcome outcome = new Outcome.InDoubt(id(), new AwaitingDecision(id()));
                settled = outcome;
                completed.complete(outcome);
                return CompletableFuture.completedFuture(votes());
            }
            undone = true;
            branches.forEach((of, progress) -> {
                if (progress != Progress.ENDED && calls.knows(of.participant())) {
                    (unanswered.contains(of) ? inBackground : awaited).add(of);
                }
            });
        }
        CompletionStage<Void> background = all(inBackground, of -> laterIfFailed(of, calls.rollbackInBackground(of)));
        return all(awaited, of -> laterIfFailed(of, calls.rollback(of))).thenApply(done -> {
            Outcome outcome = new Outcome.RolledBack(id(), rollbackCause());
            settled = outcome;
            background.thenRun(() -> completed.complete(outcome));
            return List.of(new VotedBranch(branch, Vote.ROLLBACK));
        });
    }

    private CompletionStage<Void> laterIfFailed(BranchId of, CompletionStage<Void> rollback) {
        return rollback.whenComplete((done, failure) -> {
            if (failure != null) {
                calls.rollbackLater(of);
            }
        });
    }

    private List<VotedBranch> votes() {

        Map<BranchId, Integer> prepared = new LinkedHashMap<>();
        for (BranchId of : in(Progress.PREPARED)) {
            BranchId name = names.get(of);
            if (name == null) {
                prepared.put(of, adoptedCounts.getOrDefault(of, 0));
                continue;
            }
            prepared.merge(parentFor(name), 1, Integer::sum);
            if (StoreCheck.is(name)) {
                prepared.merge(name, 1, Integer::sum);
            }
        }
        List<VotedBranch> votes = new ArrayList<>();
        Integer unnamed = prepared.remove(branch);
        votes.add(
                unnamed == null
                        ? new VotedBranch(branch, Vote.READ_ONLY)
                        : new VotedBranch(branch, Vote.PREPARED, unnamed));
        prepared.forEach((of, count) -> votes.add(new VotedBranch(of, Vote.PREPARED, count)));
        List<BranchId> surplus =
                StoreCheck.surplusOf(votes.stream().map(VotedBranch::branch).toList());
        votes.removeIf(vote -> surplus.contains(vote.branch()));
        return votes;
    }

    /** Refused, because the service that began the transaction ends it. */
    @Override
    public Outcome commit() {
        throw notHere();
    }

    /** Refused, because the service that began the transaction ends it; use {@link #setRollbackOnly}. */
    @Override
    public Outcome rollback() {
        throw notHere();
    }

    /** Present once {@link #finish} has completed: rolled back, or in doubt because the coordinator decides. */
    @Override
    public Optional<Outcome> settledOutcome() {
        return Optional.ofNullable(settled);
    }

    /** Completes with the {@link #settledOutcome}, after one attempt to roll back each unanswered call. */
    @Override
    public CompletionStage<Outcome> completion() {
        return completed.copy();
    }

    // -- helpers

    private synchronized List<BranchId> preparedBranches() {
        return in(Progress.PREPARED);
    }

    private IllegalStateException notHere() {
        return new IllegalStateException("Transaction %s was begun by another service, which ends it".formatted(id()));
    }

    private IllegalStateException tooManyBranches() {
        return BranchCounter.limitReached("Branch " + branch);
    }

    private void requireAlive() {
        doomIfLate();
        if (cause != null) {
            throw new TransactionRolledBackException(
                    "Branch %s can only roll back: %s".formatted(branch, cause.getMessage()), cause);
        }
    }

    private void doomIfLate() {
        if (remaining().isZero()) {
            setRollbackOnly(new TransactionRolledBackException(
                    "Branch %s was not finished within the %s that its transaction had left"
                            .formatted(branch, options.timeout())));
        }
    }

    private static TransactionRolledBackException votedNo(BranchId of) {
        return new TransactionRolledBackException("Branch %s voted to roll back".formatted(of));
    }

    private Progress progress(BranchId of) {
        Progress found = branches.get(of);
        if (found == null) {
            throw new IllegalArgumentException("Branch %s has no branch %s".formatted(branch, of));
        }
        return found;
    }

    private List<BranchId> in(Progress progress) {
        return branches.entrySet().stream()
                .filter(branch -> branch.getValue() == progress)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Completes when all calls have, however they end. */
    private static <T> CompletionStage<Void> all(List<BranchId> of, Function<BranchId, CompletionStage<T>> call) {
        return CompletableFuture.allOf(of.stream()
                .map(one -> call.apply(one).handle((done, failure) -> null).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** The cause of every yes vote's outcome, so it skips the stack trace. */
    private static final class AwaitingDecision extends IllegalStateException {

        @Serial
        private static final long serialVersionUID = 1L;

        AwaitingDecision(TransactionId id) {
            super("The coordinator of " + id + " decides");
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
