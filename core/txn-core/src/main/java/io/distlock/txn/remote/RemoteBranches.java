package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.Completion;
import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.remote.Refusal.Reason;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.InDoubtBranch;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The branches that other services have in this one: accepts calls that belong to a transaction, and orders to commit or roll back.
 *
 * <pre>{@code
 * JoinResult result = branches.join(request.headers(RemoteHeaders.CONTEXT)).toCompletableFuture().join();
 * if (result instanceof JoinResult.Joined joined) {
 *     try (Scope scope = coordinator.bind(joined.branch().transaction())) {
 *         work();
 *     } catch (Exception e) {
 *         joined.branch().failed(e);
 *     }
 *     response.header(RemoteHeaders.ANSWER, joined.branch().finish().toCompletableFuture().join());
 * }
 * }</pre>
 *
 * <p>Any instance of a service can serve a command, because it asks the participants what they know, but it acknowledges COMMIT only if
 * it has a witness for the commit (see {@code CommitWitnesses}).
 * A call that is delivered twice to one instance is refused, and one that is delivered to two works twice, but only
 * the delivery whose answer arrived can commit. The other waits until the transaction is over and is told or asks the log then.
 *
 * <p>Thread-safe.
 */
public final class RemoteBranches {

    /** Result of {@link #join}. */
    public sealed interface JoinResult {

        /** This service takes part. */
        record Joined(RemoteBranch branch) implements JoinResult {}

        /** It does not take part, and must not do the work. */
        record Refused(Refusal refusal) implements JoinResult {}
    }

    /** Result of {@link #serve}. */
    public sealed interface ServeResult {

        /**
         * To be answered.
         *
         * @param status of HTTP
         * @param outcome value of the header {@link RemoteHeaders#OUTCOME}
         */
        record Answered(int status, String outcome) implements ServeResult {}

        /** Nothing was done. */
        record Refused(Refusal refusal) implements ServeResult {}
    }

    private final RemoteRuntime runtime;
    private final RemoteOptions options;
    private final BranchCalls calls;
    private final CoordinatorLookup coordinators;
    private final ContextVerifier contexts;
    private final IncomingCalls incomingCalls;
    private final BranchOrders orders;
    private final Consumer<Heuristic> heuristics;

    /**
     * Branches in this service.
     *
     * @param calls the participants of this process, the same as the coordinator's
     * @param coordinators reads the log that the services share
     * @param heuristics notified when the response to a command contradicts it
     */
    public RemoteBranches(
            RemoteRuntime runtime,
            RemoteOptions options,
            BranchCalls calls,
            CoordinatorLookup coordinators,
            Consumer<Heuristic> heuristics) {
        this.heuristics = heuristics;
        this.runtime = runtime;
        this.options = options;
        this.calls = calls;
        this.coordinators = coordinators;
        this.contexts = new ContextVerifier(runtime, options);
        this.incomingCalls = new IncomingCalls(options);
        this.orders = new BranchOrders(calls, incomingCalls, runtime.nanoTime());
    }

    /**
     * Accepts or refuses a call. Never exceptional; reads the log.
     *
     * @param contexts all values of the header {@link RemoteHeaders#CONTEXT}, at least one
     */
    public CompletionStage<JoinResult> join(List<String> contexts) {
        Verified<CallContext> verification = this.contexts.verify(contexts);
        if (verification instanceof Verified.Refused<CallContext> refused) {
            return CompletableFuture.completedFuture(new JoinResult.Refused(refused.refusal()));
        }
        CallContext context = ((Verified.Accepted<CallContext>) verification).value();
        if (!BranchNumber.hasRoomBelow(context.branch())) {
            return CompletableFuture.completedFuture(
                    new JoinResult.Refused(Refusal.of(Reason.TOO_DEEP, context.branch())));
        }
        long arrivedNanos = runtime.nanoTime().getAsLong();
        return coordinators.refusal(context.transaction()).thenApply(refusal -> refusal.<JoinResult>map(
                        JoinResult.Refused::new)
                .orElseGet(() -> begin(context, arrivedNanos)));
    }

    private JoinResult begin(CallContext context, long arrivedNanos) {
        String transaction = context.transaction().toString();
        long now = runtime.nanoTime().getAsLong();
        long leftMillis = context.remaining().minusNanos(now - arrivedNanos).toMillis();
        if (leftMillis <= 0) {
            return new JoinResult.Refused(Refusal.of(Reason.DEADLINE_PASSED, transaction));
        }
        String delivery = context.branch() + "." + runtime.delivery();

        SubordinateTransaction work = new SubordinateTransaction(
                // The caller expects its own spelling in the vote.
                new BranchId(context.transaction(), delivery, RemoteParticipant.nameOf(context.audience())),
                VoteNumbers.fromFirstUse(context, delivery, calls),
                new TransactionOptions("remote", Duration.ofMillis(leftMillis), Completion.SYNC, true, false),
                calls,
                runtime.nanoTime());
        if (!incomingCalls.begin(work, context.branch(), now)) {
            return new JoinResult.Refused(Refusal.of(Reason.ROLLED_BACK, transaction, context.branch()));
        }
        return new JoinResult.Joined(
                new RemoteBranch(work, context, runtime.keys(), incomingCalls, runtime.nanoTime()));
    }

    /**
     * Whether a branch in doubt was prepared by this instance for a call whose deadline has passed, or is a lost delivery of a committed call: its coordinator has recorded its
     * decision, or will not commit any more. For {@link io.distlock.txn.recovery.Recovery}, so that such a branch asks at once.
     */
    public boolean isOverdue(BranchId branch) {
        return incomingCalls.isOverdue(
                branch, runtime.nanoTime().getAsLong() - options.clockSkew().toNanos());
    }

    /** Returns the handler of the call for which this instance prepared a branch; empty once the call is released. */
    public Optional<String> handlerOf(BranchId branch) {
        return incomingCalls.handlerOf(branch);
    }

    /**
     * Lists the branches that this instance prepared for calls and that are still prepared. Fails if a participant cannot be listed and the
     * others have none.
     */
    public CompletionStage<List<BranchId>> stillPrepared() {
        Set<BranchId> prepared = incomingCalls.prepared();
        List<CompletableFuture<List<InDoubtBranch>>> listings = prepared.stream()
                .map(BranchId::participant)
                .distinct()
                .map(participant ->
                        calls.inDoubt(participant, BranchesBelow.LOOKED_AT_MAX).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(listings.toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> {
                    List<BranchId> found = listings.stream()
                            .filter(listing -> !listing.isCompletedExceptionally())
                            .flatMap(listing -> listing.join().stream())
                            .map(InDoubtBranch::branch)
                            .filter(prepared::contains)
                            .toList();
                    if (failure != null && found.isEmpty()) {
                        throw failure instanceof CompletionException wrapped
                                ? wrapped
                                : new CompletionException(failure);
                    }
                    return found;
                });
    }

    /**
     * Releases the memory of the calls whose branches have ended, on any instance. Call it every few seconds after a call. It lists the
     * participants that those calls used, and is never exceptional.
     *
     * @return whether calls remain
     */
    public CompletionStage<Boolean> releaseFinishedCalls() {
        Map<TransactionId, List<BranchId>> votes = incomingCalls.branchesOfVotes();
        Map<String, CompletableFuture<Predicate<TransactionId>>> isUnfinished = new HashMap<>();
        votes.values().stream()
                .flatMap(List::stream)
                .forEach(branch -> isUnfinished.computeIfAbsent(branch.participant(), this::unfinishedIn));
        return CompletableFuture.allOf(isUnfinished.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(listed -> {
                    votes.forEach((transaction, branches) -> {
                        if (branches.stream()
                                .map(branch -> Objects.requireNonNull(isUnfinished.get(branch.participant())))
                                .noneMatch(listing -> listing.join().test(transaction))) {
                            incomingCalls.release(transaction, branches);
                        }
                    });
                    return incomingCalls.hasVotes();
                });
    }

    /** A listing that fails or is incomplete includes every transaction. */
    private CompletableFuture<Predicate<TransactionId>> unfinishedIn(String participant) {
        return calls.inDoubt(participant, BranchesBelow.LOOKED_AT_MAX)
                .toCompletableFuture()
                .handle((listed, failure) -> failure != null || listed.size() >= BranchesBelow.LOOKED_AT_MAX
                        ? any -> true
                        : listed.stream()
                                .map(doubt -> doubt.branch().transaction())
                                .collect(Collectors.toSet())::contains);
    }

    /**
     * Carries out an order, or answers a question. May be repeated. Never exceptional, and as slow as the participants may be.
     *
     * @param method of HTTP
     * @param path from {@code /txn/branches/} on, without query, as it was sent
     * @param commands all values of the header {@link RemoteHeaders#COMMAND}
     */
    public CompletionStage<ServeResult> serve(String method, String path, List<String> commands) {
        Verified<BranchCommand> read =
                BranchCommand.read(runtime.keys(), options, runtime.wallClock().instant(), method, path, commands);
        if (read instanceof Verified.Refused<BranchCommand> refused) {
            return CompletableFuture.completedFuture(new ServeResult.Refused(refused.refusal()));
        }
        BranchCommand command = ((Verified.Accepted<BranchCommand>) read).value();
        return orders.carryOut(command).thenApply(outcome -> {
            outcome.contradicting(command.kind()).ifPresent(heuristic -> report(command, heuristic));
            return new ServeResult.Answered(outcome.status, outcome.write(runtime.keys(), command.nonce()));
        });
    }

    private void report(BranchCommand command, HeuristicOutcome outcome) {
        heuristics.accept(new Heuristic(
                new BranchId(command.transaction(), command.branch(), RemoteParticipant.nameOf(options.service())),
                outcome,
                "The initiator sent " + command.kind(),
                runtime.wallClock().instant()));
    }
}
