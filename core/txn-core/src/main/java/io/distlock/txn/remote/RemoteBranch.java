package io.distlock.txn.remote;

import io.distlock.txn.Transaction;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.conflict.Failure;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The work for one call of another service. Thread-safe. */
public final class RemoteBranch {

    private static final int NAME_LENGTH_MAX = 128;

    private final SubordinateTransaction transaction;
    private final CallContext context;
    private final RemoteKeys keys;
    private final IncomingCalls incomingCalls;

    private final LongSupplier nanoTime;

    RemoteBranch(
            SubordinateTransaction transaction,
            CallContext context,
            RemoteKeys keys,
            IncomingCalls incomingCalls,
            LongSupplier nanoTime) {
        this.transaction = transaction;
        this.context = context;
        this.keys = keys;
        this.incomingCalls = incomingCalls;

        this.nanoTime = nanoTime;
    }

    /** To be bound to the thread that works, so that its participants join. It cannot be ended here. */
    public Transaction transaction() {
        return transaction;
    }

    /** The same transaction, with its branches in this service. */
    public SubordinateTransaction subordinate() {
        return transaction;
    }

    /** Whether the caller knows that no earlier call of the transaction has reached this service. */
    public boolean isFirst() {
        return context.isFirst();
    }

    /** Whether nothing has been enlisted for the call, in this service or others. */
    public boolean isUntouched() {
        return transaction.isUntouched();
    }

    /**
     * Starts checking the call against earlier writes of its transaction, and names it after its handler.
     *
     * @param writes all values of the header {@link RemoteHeaders#WRITES}
     * @param handler see {@link DatabaseWrites#receive}
     * @return whether the caller has described those writes
     */
    public boolean checkWrites(DatabaseWrites.Policy policy, List<String> writes, Supplier<String> handler) {
        Optional<DatabaseWrites.Summary> request = WritesHeader.REQUEST.read(keys, context, writes);
        transaction.writes().receive(policy, request, handler);
        transaction.rename(() -> nameOf(handler.get()));
        return request.isPresent();
    }

    /** The path cannot replace an unknown handler: warnings are logged once per name, and paths contain IDs. */
    private static String nameOf(String handler) {
        return handler.isBlank()
                ? "incoming call, in a filter or an unnamed handler"
                : handler.substring(0, Math.min(handler.length(), NAME_LENGTH_MAX));
    }

    /**
     * Value of the header {@link RemoteHeaders#WRITES} for the response, after {@link #finish}.
     *
     * @param cause of a failure, which the callers may see; empty if the call succeeded
     */
    public Optional<String> writesHeader(String cause) {
        Optional<Failure> failure = cause.isEmpty()
                ? Optional.empty()
                : transaction
                        .details()
                        .failedCall(transaction.rollbackCause())
                        // The handler may have tolerated that call's error, and failed for its own reason.
                        .map(call -> new Failure(
                                call.service(),
                                call.handler(),
                                "%s; then %s failed with %s".formatted(call.cause(), context.audience(), cause)))
                        .or(() -> Optional.of(new Failure(
                                context.audience(), transaction.options().name(), cause)));
        return transaction
                .writes()
                .forResponse(failure)
                .map(summary -> WritesHeader.RESPONSE.write(keys, context, summary));
    }

    /** The work failed: the vote will be no. */
    public void failed(Throwable cause) {
        transaction.setRollbackOnly(cause);
    }

    /**
     * Prepares or rolls back what the work has done; before the response leaves, once. Never exceptional, and as slow as the participants
     * may be.
     *
     * @return value of the header {@link RemoteHeaders#ANSWER}
     */
    public CompletionStage<String> finish() {
        String name = transaction.options().name();
        transaction.rename(() -> name); // the server recycles the request that knows the handler
        return transaction.finish().thenApply(votes -> {
            if (VotedBranch.areReadOnly(votes)) {
                // No command follows, and a transaction can make any number of these calls.
                incomingCalls.end(transaction);
            } else {
                incomingCalls.end(
                        transaction,
                        nanoTime.getAsLong() + transaction.remaining().toNanos(),
                        votes.get(0).vote() == Vote.ROLLBACK ? List.of() : transaction.ownBranches());
            }
            return new CallAnswer(context.nonce(), votes).write(keys);
        });
    }
}
