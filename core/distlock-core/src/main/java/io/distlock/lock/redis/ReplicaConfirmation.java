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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Confirms the writes of one connection with one replica, until that connection is lost.
 *
 * <p>{@code WAIT} covers all earlier writes of its connection, and blocks the later commands, so only one is in flight. Responses arrive
 * in order: a write whose response has arrived while a {@code WAIT} has none yet ran before that {@code WAIT}, and shares it.
 *
 * <p>Thread-safe; never blocks.
 */
final class ReplicaConfirmation {

    private static final CallName LISTING = new CallName("listing", "replicas");
    private static final CallName WAITING = new CallName("replication", "a grant");
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final CompletableFuture<List<String>> NONE_SILENT = CompletableFuture.completedFuture(List.of());

    private final NodeConnection master;
    private final RedisCalls calls;
    private final Duration timeout;
    private final ReplicaState state;
    private final AtomicReference<CompletableFuture<Void>> latestListing = new AtomicReference<>(DONE);
    private final AtomicReference<Wait> latestWait =
            new AtomicReference<>(new Wait(CompletableFuture.completedFuture(() -> true), NONE_SILENT));
    private volatile boolean disconnected;

    ReplicaConfirmation(NodeConnection master, RedisCalls calls, Duration timeout, ReplicaState state) {
        this.master = master;
        this.calls = calls;
        this.timeout = timeout;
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
     * @return fails with {@link UnconfirmedGrantException} if the replicas are online and silent
     */
    CompletionStage<Void> confirm(CallName name) {
        if (!state.waits()) {
            return DONE;
        }
        return silentReplicas().thenAccept(silent -> {
            if (!silent.isEmpty()) {
                throw new UnconfirmedGrantException(
                        ("No Redis replica has confirmed %s within %s, although the master lists %s as online; check the"
                                        + " replication, or see distlock.redis.wait-for-replicas")
                                .formatted(name, ReadableDuration.of(timeout), String.join(" and ", silent)));
            }
        });
    }

    void disconnected() {
        disconnected = true;
    }

    private CompletionStage<List<String>> silentReplicas() {
        Wait last = latestWait.get();
        if (!last.command().isDone()) { // another thread is sending it
            return last.command().thenCompose(sent -> silentReplicas());
        }
        if (!last.command().join().getAsBoolean()) {
            return last.silent();
        }
        Wait next = new Wait(new CompletableFuture<>(), new CompletableFuture<>());
        if (!latestWait.compareAndSet(last, next)) {
            return silentReplicas();
        }
        var unused = calls.<List<String>>run(WAITING, timeout, call -> unlessRejected(send(call, next), NONE_SILENT)
                        .thenApply(this::requireSameConnection))
                .whenComplete(Stages.completing(next.silent()));
        next.command().complete(() -> true); // if it could not be sent
        return next.silent();
    }

    private CompletionStage<List<String>> send(Call<?> call, Wait wait) {
        boolean joining = state.isJoining();
        RedisFuture<Long> command = master.commands().waitForReplication(1, timeout.toMillis());
        CompletionStage<List<String>> silent = call.track(master, command).thenCompose(replicas -> {
            if (replicas > 0) {
                state.confirmed();
                return NONE_SILENT;
            }
            return list(call).thenApply(listing -> afterTimeout(listing, joining));
        });
        wait.command().complete(command::isDone);
        return silent;
    }

    /** A replica that has disconnected, or that is still synchronizing, fails no grant. */
    private List<String> afterTimeout(ReplicaListing listing, boolean joining) {
        if (!listing.isMaster()) {
            throw new LockStoreException("Redis became a replica before a grant was replicated");
        }
        state.listedAfterTimeout(listing);
        return joining ? List.of() : listing.loaded();
    }

    /** The client sends commands again after it has reconnected, where they say nothing about the writes of the lost connection. */
    private List<String> requireSameConnection(List<String> silent) {
        if (disconnected) {
            throw new LockStoreException("The connection to Redis was lost before a grant was replicated");
        }
        return silent;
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
     * @param silent completes with the addresses of the online replicas if none of them has confirmed, and otherwise with an empty list
     */
    private record Wait(CompletableFuture<BooleanSupplier> command, CompletableFuture<List<String>> silent) {}
}
