package io.distlock.lock.redis;

import static io.distlock.diagnostics.catalog.LockProblem.NO_REPLICA_WAIT;

import io.distlock.concurrent.Stages;
import io.distlock.diagnostics.Problems;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.distlock.lock.redis.RepeatableGrant.Claim;
import io.distlock.lock.redis.ReplicaConfirmation.Position;
import io.distlock.lock.spi.UnconfirmedGrantException;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.api.StatefulConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts under {@link ReplicaPolicy#connected}, with one {@link ReplicaConfirmation} for each connection to a master.
 *
 * <p>The retry of an unconfirmed grant renews it on the same connection, and goes on waiting for the first write. A lagging replica would
 * never have the latest of a series of new grants. Thread-safe.
 */
final class ConnectedReplicas {

    /** How long an unconfirmed grant is remembered. A later retry writes a new one. */
    private static final long RETRY_SECONDS = 10;

    private final RedisConnections connections;
    private final RedisCalls calls;
    private final Duration timeout;
    private final LongSupplier nanoTime;
    private final Map<StatefulConnection<?, ?>, ReplicaConfirmation> confirmations = new ConcurrentHashMap<>();
    private final Map<Claim, Attempt<?>> latestAttempts = new ConcurrentHashMap<>();
    private volatile Problems problems = Problems.withDefaults();

    ConnectedReplicas(RedisConnections connections, RedisCalls calls, Duration timeout, LongSupplier nanoTime) {
        this.connections = connections;
        this.calls = calls;
        this.timeout = timeout;
        this.nanoTime = nanoTime;
    }

    void reportTo(Problems application) {
        problems = application;
    }

    /** Runs a script within the command timeout. The confirmation of its reply has a timeout of its own. */
    <R> CompletableFuture<R> run(CallName name, ScriptCall<R> script, Predicate<R> needsReplica) {
        return run(name, script, needsReplica, new Attempt<>(null), null);
    }

    /** Runs a script likewise, unless the previous attempt of its owner has left an unconfirmed grant to continue. */
    <R> CompletableFuture<R> run(
            CallName name, ScriptCall<R> script, Predicate<R> needsReplica, RepeatableGrant<R> grant) {
        Attempt<R> attempt = new Attempt<>(grant);
        Attempt<?> previous = latestAttempts.put(grant.claim(), attempt);
        return run(name, script, needsReplica, attempt, previous).whenComplete((reply, failure) -> {
            if (failure != null && Stages.cause(failure) instanceof UnconfirmedGrantException) {
                attempt.unconfirmed = true;
                connections
                        .timer()
                        .newTimeout(
                                expired -> latestAttempts.remove(grant.claim(), attempt),
                                RETRY_SECONDS,
                                TimeUnit.SECONDS);
            } else {
                latestAttempts.remove(grant.claim(), attempt);
            }
        });
    }

    private <R> CompletableFuture<R> run(
            CallName name,
            ScriptCall<R> script,
            Predicate<R> needsReplica,
            Attempt<R> attempt,
            @Nullable Attempt<?> previous) {
        Written<R> earlier = attempt.continues(previous);
        return calls.<Written<R>>run(
                        name,
                        call -> connections.onMasterOf(
                                script.routingKey(), master -> send(call, master, script, attempt.grant, earlier)))
                .thenCompose(written -> {
                    attempt.written = written;
                    return needsReplica.test(written.reply())
                            ? written.whenConfirmed(name)
                            : CompletableFuture.completedFuture(written.reply());
                });
    }

    private <R> CompletionStage<Written<R>> send(
            RedisCalls.Call<?> call,
            NodeConnection master,
            ScriptCall<R> script,
            @Nullable RepeatableGrant<R> grant,
            @Nullable Written<R> earlier) {
        call.requireTime();
        ReplicaConfirmation confirmation = confirmationOf(master);
        CompletionStage<Void> listed = confirmation.listIfDue(); // ahead of the script, so it adds no round trip
        if (grant == null || earlier == null || earlier.confirmation() != confirmation) {
            return call.send(master, script, () -> {})
                    .thenApply(reply -> new Written<>(reply, listed, confirmation, new Position()));
        }
        return call.send(master, grant.renewal().apply(earlier.reply()), () -> {})
                .thenCompose(renewed -> renewed.isPresent()
                        ? CompletableFuture.completedFuture(
                                new Written<>(renewed.get(), listed, confirmation, earlier.position()))
                        : send(call, master, script, null, null));
    }

    private ReplicaConfirmation confirmationOf(NodeConnection master) {
        ReplicaConfirmation known = confirmations.get(master.connection());
        if (known != null) {
            return known;
        }
        confirmations.keySet().removeIf(LazyConnection::isClosed);
        return confirmations.computeIfAbsent(master.connection(), connection -> create(master));
    }

    /** The client's own reconnection keeps the connection object, although it can lead to another server. */
    private ReplicaConfirmation create(NodeConnection master) {
        ReplicaConfirmation confirmation = new ReplicaConfirmation(
                master,
                calls,
                timeout,
                new ReplicaState(nanoTime, rejection -> problems.warn(NO_REPLICA_WAIT, rejection)));
        master.connection().addListener(new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> handler) {
                confirmation.disconnected();
                confirmations.remove(master.connection(), confirmation);
                master.connection().removeListener(this);
            }
        });
        return confirmation;
    }

    /** One call of the store. Only the latest of an owner is continued, so that no token is returned after a higher one. */
    private static final class Attempt<R> {

        private final @Nullable RepeatableGrant<R> grant;
        private volatile @Nullable Written<R> written;
        private volatile boolean unconfirmed;

        Attempt(@Nullable RepeatableGrant<R> grant) {
            this.grant = grant;
        }

        /** The unconfirmed write of the previous attempt, if that asked for the same. */
        @SuppressWarnings("unchecked") // equal terms have the same type of reply
        @Nullable
        Written<R> continues(@Nullable Attempt<?> previous) {
            if (grant == null || previous == null || previous.grant == null || !previous.unconfirmed) {
                return null;
            }
            return grant.terms().equals(previous.grant.terms()) ? (Written<R>) previous.written : null;
        }
    }

    /** The reply of a script that only the master is known to have run. */
    private record Written<R>(
            R reply, CompletionStage<Void> listed, ReplicaConfirmation confirmation, Position position) {

        CompletionStage<R> whenConfirmed(CallName name) {
            return listed.thenCompose(done -> confirmation.confirm(name, position))
                    .thenApply(done -> reply);
        }
    }
}
