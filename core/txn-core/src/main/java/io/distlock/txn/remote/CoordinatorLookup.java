package io.distlock.txn.remote;

import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.OwnerListing;
import io.distlock.txn.remote.Refusal.Reason;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.Owner;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks in the log that the coordinator of a transaction lives, so that no work is done for one that is gone. Only a hint: the transaction
 * may still turn out to have aborted. Reads the log once for each call, and the list of coordinators every few seconds.
 *
 * <p>Thread-safe.
 */
public final class CoordinatorLookup {

    private static final Duration OWNERS_VALID = Duration.ofSeconds(5);

    private final DecisionLog log;
    private final LongSupplier nanoTime;
    private final Predicate<String> hasOwner;
    private volatile Owners known;

    private record Owners(Set<String> living, long nanos) {}

    /**
     * Reads a log, and also accepts transactions of other services' logs. It asks them nothing: the initiator may have no thread or
     * connection left.
     *
     * @param nanoTime monotonic clock, nanoseconds
     * @param hasOwner whether a configured service owns the log with an id
     */
    public CoordinatorLookup(DecisionLog log, LongSupplier nanoTime, Predicate<String> hasOwner) {
        this.hasOwner = hasOwner;
        this.log = log;
        this.nanoTime = nanoTime;
        this.known = new Owners(Set.of(), nanoTime.getAsLong());
    }

    /** Why no work must be done for the transaction, or empty. Never exceptional. */
    CompletionStage<Optional<Refusal>> refusal(TransactionId transaction) {
        return log.incarnation()
                .thenCompose(mine ->
                        mine.log().equals(transaction.log()) ? inThisLog(transaction) : inAnotherLog(transaction))
                .exceptionally(failure -> Optional.of(Refusal.of(Reason.LOG_UNREACHABLE, transaction)));
    }

    private CompletionStage<Optional<Refusal>> inAnotherLog(TransactionId transaction) {
        return hasOwner.test(transaction.log())
                ? CompletableFuture.completedFuture(Optional.empty())
                : refused(Refusal.of(Reason.OTHER_LOG, transaction));
    }

    private CompletionStage<Optional<Refusal>> inThisLog(TransactionId transaction) {
        return lives(transaction.incarnation())
                .thenCompose(lives -> lives
                        ? log.read(transaction)
                                .thenApply(found -> found.map(decided -> Refusal.of(Reason.FINISHED, transaction)))
                        : refused(Refusal.of(Reason.NO_COORDINATOR, transaction)));
    }

    private CompletionStage<Boolean> lives(String incarnation) {
        Owners owners = known;
        if (owners.living().contains(incarnation) && nanoTime.getAsLong() - owners.nanos() < OWNERS_VALID.toNanos()) {
            return CompletableFuture.completedFuture(true);
        }
        long asked = nanoTime.getAsLong();
        return OwnerListing.of(log).thenApply(all -> {
            Set<String> living =
                    all.stream().filter(Owner::alive).map(Owner::incarnation).collect(Collectors.toSet());
            known = new Owners(living, asked);
            return living.contains(incarnation);
        });
    }

    private static CompletionStage<Optional<Refusal>> refused(Refusal refusal) {
        return CompletableFuture.completedFuture(Optional.of(refusal));
    }
}
