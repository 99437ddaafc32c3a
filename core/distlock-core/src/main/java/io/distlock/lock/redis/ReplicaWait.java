package io.distlock.lock.redis;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Runs scripts under a {@link ReplicaPolicy}. Where that requires a number of replicas, each script has a {@code WAIT} right behind it on
 * the same connection. Thread-safe.
 */
final class ReplicaWait {

    private static final CompletionStage<Long> NO_ACKS = CompletableFuture.completedFuture(0L);

    private final RedisConnections connections;
    private final RedisCalls calls;
    private final ReplicaPolicy policy;
    private final ReplicaCount count;
    private final ConnectedReplicas connected;

    ReplicaWait(RedisConnections connections, RedisCalls calls, ReplicaPolicy policy, LongSupplier nanoTime) {
        this.connections = connections;
        this.calls = calls;
        this.policy = policy;
        this.count = new ReplicaCount(policy, nanoTime);
        this.connected = new ConnectedReplicas(connections, calls, policy.timeout(), nanoTime);
    }

    void reportTo(Problems application) {
        connected.reportTo(application);
    }

    /** Whether the policy requires a number of replicas, even if the master has fewer. */
    boolean requiresReplicas() {
        return policy instanceof ReplicaPolicy.AtLeast || policy instanceof ReplicaPolicy.Majority;
    }

    /**
     * Runs a script that can grant a lock or set a mark. The timeout for replicas is added to that of the call.
     *
     * @param isGrant selects the replies that are returned only after the replicas have the write
     */
    <R> CompletableFuture<R> grant(CallName name, ScriptCall<R> script, Predicate<R> isGrant) {
        return policy instanceof ReplicaPolicy.Connected
                ? connected.run(name, script, isGrant)
                : run(name, script, isGrant);
    }

    /** Runs such a script for one key, whose retry can continue an unconfirmed grant. */
    <R> CompletableFuture<R> grant(
            CallName name, ScriptCall<R> script, Predicate<R> isGrant, RepeatableGrant<R> repeatable) {
        return policy instanceof ReplicaPolicy.Connected
                ? connected.run(name, script, isGrant, repeatable)
                : run(name, script, isGrant);
    }

    /** Runs a script that renews grants, which waits only if the policy {@linkplain #requiresReplicas requires replicas}. */
    <R> CompletableFuture<R> renew(CallName name, ScriptCall<R> script) {
        return run(name, script, reply -> true);
    }

    private <R> CompletableFuture<R> run(CallName name, ScriptCall<R> script, Predicate<R> needsReplicas) {
        if (!requiresReplicas()) {
            return calls.run(name, script);
        }
        return calls.run(name, policy.timeout(), call -> connections
                .onMasterOf(script.routingKey(), master -> send(call, master, script))
                .thenCompose(confirmed -> needsReplicas.test(confirmed.reply())
                        ? confirmed.whenReplicated(name)
                        : CompletableFuture.completedFuture(confirmed.reply())));
    }

    private <R> CompletionStage<Confirmed<R>> send(
            RedisCalls.Call<?> call, NodeConnection master, ScriptCall<R> script) {
        return count.needed(call, master).thenCompose(needed -> {
            // a script that is sent a second time needs a second WAIT: the first one asked for older writes
            AtomicReference<CompletionStage<Long>> acks = new AtomicReference<>(NO_ACKS);
            CompletionStage<R> reply = call.send(master, script, () -> acks.set(waitFor(call, master, needed)));
            return reply.thenApply(answer -> new Confirmed<>(answer, needed, acks.get()));
        });
    }

    private CompletionStage<Long> waitFor(RedisCalls.Call<?> call, NodeConnection master, int needed) {
        return call.track(
                master,
                master.commands().waitForReplication(needed, policy.timeout().toMillis()));
    }

    /**
     * Reply of a script, and the number of replicas that have what it wrote.
     *
     * @param acks completes later than the reply
     */
    private record Confirmed<R>(R reply, int needed, CompletionStage<Long> acks) {

        /** The reply, once enough replicas have it. */
        CompletionStage<R> whenReplicated(CallName name) {
            return acks.thenApply(count -> {
                if (count < needed) {
                    throw new LockStoreException("Only %d of %d replicas have acknowledged %s; check the replication"
                            .formatted(count, needed, name));
                }
                return reply;
            });
        }
    }
}
