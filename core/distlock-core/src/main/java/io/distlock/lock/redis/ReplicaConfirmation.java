package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.diagnostics.ReadableDuration;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.RedisCalls.Call;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.distlock.lock.spi.UnconfirmedGrantException;
import io.lettuce.core.RedisFuture;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms the writes of one connection with one replica, until that connection is lost.
 *
 * <p>{@code WAIT} covers all earlier writes of its connection, and blocks the later commands, so only one is in flight. Responses arrive
 * in order: a write whose response has arrived while a {@code WAIT} has none yet ran before that {@code WAIT}, and shares it.
 *
 * <p>The timeout is spent in short slices, between which renewals and releases run. Each slice also waits for the writes since the last
 * one, which a lagging replica never has. A write therefore also counts as confirmed once a replica has reached the offset that the master
 * listed after its first slice.
 *
 * <p>Thread-safe; never blocks.
 */
final class ReplicaConfirmation {

    private static final CallName LISTING = new CallName("listing", "replicas");
    private static final CallName WAITING = new CallName("replication", "a grant");
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final CompletableFuture<Optional<ReplicaListing>> NOT_BEHIND =
            CompletableFuture.completedFuture(Optional.empty());
    private static final long SLICES = 10;
    private static final long SLICE_MILLIS_MIN = 50;

    private final NodeConnection master;
    private final RedisCalls calls;
    private final Duration timeout;
    private final Duration slice;
    private final ReplicaState state;
    private final AtomicReference<CompletableFuture<Void>> latestListing = new AtomicReference<>(DONE);
    private final AtomicReference<Wait> latestWait =
            new AtomicReference<>(new Wait(CompletableFuture.completedFuture(() -> true), NOT_BEHIND));
    private volatile boolean disconnected;

    ReplicaConfirmation(NodeConnection master, RedisCalls calls, Duration timeout, ReplicaState state) {
        this.master = master;
        this.calls = calls;
        this.timeout = timeout;
        long millis = timeout.toMillis();
        this.slice = Duration.ofMillis(Math.min(millis, Math.max(SLICE_MILLIS_MIN, millis / SLICES)));
        this.state = state;
    }

    /** Asks the master for its replicas, unless a recent listing exists or one is in flight. Completes when they are known. */
    CompletionStage<Void> listIfDue() {
        CompletableFuture<Void> last = latestListing.get();
        if (!last.isDone()) {
            return last;
        }
        if (!state.isListingDue()) {
            return DONE;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        CompletableFuture<Void> winner = latestListing.compareAndExchange(last, next);
        if (winner != last) {
            return winner;
        }
        var unused = calls.<Void>run(LISTING, call -> unlessRejected(list(call).thenAccept(state::listed), DONE))
                .whenComplete(Stages.completing(next));
        return next;
    }

    /**
     * Completes when a replica has a write whose response has arrived, or when there is no replica to wait for.
     *
     * @param name the call that has written
     * @param position the same for all attempts to confirm one write
     * @return fails with {@link UnconfirmedGrantException} if the replicas are online and do not have the write within the timeout
     */
    CompletionStage<Void> confirm(CallName name, Position position) {
        return state.waits() ? confirm(name, position, System.nanoTime(), state.isJoining()) : DONE;
    }

    void disconnected() {
        disconnected = true;
    }

    /** A replica that has disconnected, or that is still synchronizing, fails no grant. */
    private CompletionStage<Void> confirm(CallName name, Position position, long startNanos, boolean joining) {
        return nextSlice().thenCompose(behind -> {
            if (behind.isEmpty()) {
                return DONE;
            }
            ReplicaListing listing = behind.get();
            if (!listing.isMaster()) {
                throw new LockStoreException("Redis became a replica before a grant was replicated");
            }
            if (!listing.loaded().isEmpty() && position.isReplicated(listing)) {
                state.confirmed();
                return DONE;
            }
            if (!listing.online().isEmpty()
                    && Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) < 0) {
                return confirm(name, position, startNanos, joining);
            }
            state.listedAfterTimeout(listing);
            if (joining || listing.loaded().isEmpty()) {
                return DONE;
            }
            throw new UnconfirmedGrantException(
                    ("No Redis replica has confirmed %s within %s, although the master lists %s as online; check the"
                                    + " replication, or see distlock.redis.wait-for-replicas")
                            .formatted(name, ReadableDuration.of(timeout), String.join(" and ", listing.loaded())));
        });
    }

    private CompletionStage<Optional<ReplicaListing>> nextSlice() {
        Wait last = latestWait.get();
        if (!last.command().isDone()) { // another thread is sending it
            return last.command().thenCompose(sent -> nextSlice());
        }
        if (!last.command().join().getAsBoolean()) {
            return last.behind();
        }
        Wait next = new Wait(new CompletableFuture<>(), new CompletableFuture<>());
        if (!latestWait.compareAndSet(last, next)) {
            return nextSlice();
        }
        var unused = calls.<Optional<ReplicaListing>>run(
                        WAITING, slice, call -> unlessRejected(send(call, next), NOT_BEHIND)
                                .thenApply(this::requireSameConnection))
                .whenComplete(Stages.completing(next.behind()));
        next.command().complete(() -> true); // if it could not be sent
        return next.behind();
    }

    private CompletionStage<Optional<ReplicaListing>> send(Call<?> call, Wait wait) {
        RedisFuture<Long> command = master.commands().waitForReplication(1, slice.toMillis());
        CompletionStage<Optional<ReplicaListing>> behind = call.track(master, command)
                .thenCompose(replicas -> {
                    if (replicas > 0) {
                        state.confirmed();
                        return NOT_BEHIND;
                    }
                    return list(call).thenApply(Optional::of);
                });
        wait.command().complete(command::isDone);
        return behind;
    }

    /** The client sends commands again after it has reconnected, where they say nothing about the writes of the lost connection. */
    private <T> T requireSameConnection(T response) {
        if (disconnected) {
            throw new LockStoreException("The connection to Redis was lost before a grant was replicated");
        }
        return response;
    }

    private CompletionStage<ReplicaListing> list(Call<?> call) {
        call.requireTime();
        return call.track(master, master.commands().info("replication")).thenApply(ReplicaListing::parse);
    }

    private <T> CompletionStage<T> unlessRejected(CompletionStage<T> response, CompletionStage<T> otherwise) {
        return response.exceptionallyCompose(failure -> {
            if (!RedisFailures.isNotOffered(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            state.rejected(String.valueOf(Stages.cause(failure).getMessage()));
            return otherwise;
        });
    }

    /**
     * One {@code WAIT}.
     *
     * @param command completes when the command was sent, with a test of whether its response has arrived
     * @param behind completes with the listing that follows if no replica has confirmed, and is otherwise empty
     */
    private record Wait(
            CompletableFuture<BooleanSupplier> command, CompletableFuture<Optional<ReplicaListing>> behind) {}

    /** The place of one write in the replication stream, known from the first listing after it. Used by one attempt at a time. */
    static final class Position {

        private volatile @Nullable ReplicaListing first;

        private boolean isReplicated(ReplicaListing listing) {
            ReplicaListing known = first;
            if (known == null) {
                known = listing;
                first = listing;
            }
            return listing.hasReplicated(known);
        }
    }
}
