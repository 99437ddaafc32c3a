package io.distlock.lock.redis;

import static io.distlock.diagnostics.catalog.LockProblem.NO_REPLICA_WAIT;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.api.StatefulConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Runs scripts under {@link ReplicaPolicy#connected}, with one {@link ReplicaConfirmation} for each connection to a master. Thread-safe.
 */
final class ConnectedReplicas {

    private final RedisConnections connections;
    private final RedisCalls calls;
    private final Duration timeout;
    private final LongSupplier nanoTime;
    private final Map<StatefulConnection<?, ?>, ReplicaConfirmation> confirmations = new ConcurrentHashMap<>();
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
        return calls.<Written<R>>run(
                        name, call -> connections.onMasterOf(script.routingKey(), master -> send(call, master, script)))
                .thenCompose(written -> needsReplica.test(written.reply())
                        ? written.whenConfirmed(name)
                        : CompletableFuture.completedFuture(written.reply()));
    }

    private <R> CompletionStage<Written<R>> send(RedisCalls.Call<?> call, NodeConnection master, ScriptCall<R> script) {
        call.requireTime();
        ReplicaConfirmation confirmation = confirmationOf(master);
        CompletionStage<Void> listed = confirmation.listIfDue(); // ahead of the script, so it adds no round trip
        return call.send(master, script, () -> {}).thenApply(reply -> new Written<>(reply, listed, confirmation));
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

    /** The reply of a script that only the master is known to have run. */
    private record Written<R>(R reply, CompletionStage<Void> listed, ReplicaConfirmation confirmation) {

        CompletionStage<R> whenConfirmed(CallName name) {
            return listed.thenCompose(done -> confirmation.confirm(name)).thenApply(done -> reply);
        }
    }
}
