package io.distlock.lock.redis;

import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Sends a script with a {@code WAIT} right behind it on the same connection, and waits until enough replicas have what it wrote. */
final class ReplicaWait {

    private static final CompletionStage<Long> NO_ACKS = CompletableFuture.completedFuture(0L);

    private final RedisConnections connections;
    private final RedisCalls calls;
    private final ReplicaPolicy policy;
    private final ReplicaCount count;

    ReplicaWait(RedisConnections connections, RedisCalls calls, ReplicaPolicy policy, LongSupplier nanoTime) {
        this.connections = connections;
        this.calls = calls;
        this.policy = policy;
        this.count = new ReplicaCount(policy, nanoTime);
    }

    boolean isOn() {
        return !(policy instanceof ReplicaPolicy.None);
    }

    /**
     * Runs one script, and waits for the replicas if the policy requires it. Their timeout extends that of the call.
     *
     * @param needsReplicas selects the replies that are returned only after enough replicas have the write
     */
    <R> CompletableFuture<R> run(CallName name, ScriptCall<R> script, Predicate<R> needsReplicas) {
        if (!isOn()) {
            return calls.run(name, script);
        }
        return calls.run(name, policy.timeout(), call -> sendToMaster(call, script)
                .thenCompose(confirmed -> needsReplicas.test(confirmed.reply())
                        ? confirmed.whenReplicated(name)
                        : CompletableFuture.completedFuture(confirmed.reply())));
    }

    private <R> CompletionStage<Confirmed<R>> sendToMaster(RedisCalls.Call<?> call, ScriptCall<R> script) {
        CompletionStage<Confirmed<R>> first = send(call, script);
        return first.exceptionallyCompose(failure -> RedisFailures.hasCode(failure, "MOVED")
                ? connections.refresh().thenCompose(done -> send(call, script))
                : CompletableFuture.failedFuture(failure));
    }

    private <R> CompletionStage<Confirmed<R>> send(RedisCalls.Call<?> call, ScriptCall<R> script) {
        return connections.masterOf(script.routingKey()).thenCompose(master -> count.needed(call, master)
                .thenCompose(needed -> {
                    // a script that is sent a second time needs a second WAIT: the first one asked for older writes
                    AtomicReference<CompletionStage<Long>> acks = new AtomicReference<>(NO_ACKS);
                    CompletionStage<R> reply = call.send(master, script, () -> acks.set(waitFor(call, master, needed)));
                    return reply.thenApply(answer -> new Confirmed<>(answer, needed, acks.get()));
                }));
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
