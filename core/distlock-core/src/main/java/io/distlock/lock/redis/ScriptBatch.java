package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.ScriptOutputType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Acquires and releases of different locks that travel in one command, {@code batch.lua}. Each call receives its own result or error. If
 * one call times out, the command is cancelled, and the outcome of all its calls is unknown. Immutable.
 */
final class ScriptBatch {

    /** The positions of queue, record, readers, token and beat in {@link KeySpace#keys}. */
    private static final int[] KEY_GROUPS = {2, 0, 4, 1, 3};

    private final NodeConnection node;
    private final List<QueuedScript> members; // acquires first
    private final int acquires;
    private final Consumer<Throwable> whenRejected;

    /**
     * Creates a batch of the calls that have not timed out.
     *
     * @param whenRejected called if the server does not accept these keys in one script; the calls are then sent separately
     */
    ScriptBatch(NodeConnection node, List<QueuedScript> scripts, Consumer<Throwable> whenRejected) {
        this.node = node;
        this.whenRejected = whenRejected;
        this.members = new ArrayList<>(scripts.size());
        int count = 0;
        for (QueuedScript queued : scripts) {
            if (!queued.call().isOver()) {
                members.add(isAcquire(queued.script()) ? count++ : members.size(), queued);
            }
        }
        this.acquires = count;
    }

    static boolean accepts(ScriptCall<?> script) {
        return isAcquire(script) || script.script().name().equals(LuaScript.RELEASE.name());
    }

    private static boolean isAcquire(ScriptCall<?> script) {
        return script.script().name().equals(LuaScript.ACQUIRE.name());
    }

    /** Sends the batch. The stage completes once nothing of it will be sent again, and exceptionally unless the server ran it. */
    CompletionStage<?> send() {
        return send(false);
    }

    private CompletionStage<Void> send(boolean withText) {
        if (members.isEmpty()) {
            return CompletableFuture.failedFuture(new CancellationException("All calls of the batch have timed out"));
        }
        CompletionStage<Void> delivered;
        try {
            delivered = write(withText).thenAccept(this::deliver);
        } catch (RuntimeException e) {
            delivered = CompletableFuture.failedFuture(e);
        }
        return delivered.exceptionallyCompose(failure -> recover(Stages.cause(failure), withText));
    }

    private RedisFuture<List<Object>> write(boolean withText) {
        String[] keys = keys();
        String[] args = arguments();
        LuaScript batch =
                LuaScript.BATCH.withOffer(members.get(0).script().script().offer());
        RedisFuture<List<Object>> command = withText
                ? node.commands().eval(batch.text(), ScriptOutputType.MULTI, keys, args)
                : node.commands().evalsha(batch.sha(), ScriptOutputType.MULTI, keys, args);
        for (QueuedScript member : members) {
            member.call().track(node, command);
            member.behind().run();
        }
        return command;
    }

    private String[] keys() {
        String[] keys = new String[KEY_GROUPS.length * members.size()];
        int next = 0;
        for (int position : KEY_GROUPS) {
            for (QueuedScript member : members) {
                keys[next++] = member.script().keys()[position];
            }
        }
        return keys;
    }

    /** Rearranges the arguments of {@code acquire.lua} and {@code release.lua}, as the first lines of {@code batch.lua} describe. */
    private String[] arguments() {
        int holders = 2 + 2 * members.size();
        String[] args = new String[holders + acquires];
        args[0] = members.get(0).script().args()[0];
        args[1] = Integer.toString(acquires);
        for (int i = 0; i < members.size(); i++) {
            String[] own = members.get(i).script().args();
            args[2 + 2 * i] = own[1];
            if (i < acquires) {
                args[3 + 2 * i] = own[2] + ' ' + own[3] + ' ' + own[4] + ' ' + own[5];
                args[holders + i] = own[6];
            } else {
                args[3 + 2 * i] = own[2];
            }
        }
        return args;
    }

    private void deliver(List<Object> replies) {
        if (replies.size() != members.size()) {
            throw new LockStoreException(
                    "Redis returned %d results for a batch of %d calls".formatted(replies.size(), members.size()));
        }
        for (int i = 0; i < replies.size(); i++) {
            Object reply = replies.get(i);
            CompletableFuture<Object> result = members.get(i).reply();
            if (reply instanceof String error) {
                RedisCommandExecutionException failure = new RedisCommandExecutionException(error);
                if (RedisFailures.isReadOnly(failure)) {
                    node.reconnect().run();
                }
                result.completeExceptionally(failure);
            } else {
                // the client wraps the single number that acquire.lua returns for a free lock
                result.complete(i < acquires && reply instanceof Long ? List.of(reply) : reply);
            }
        }
    }

    /** Only a command that certainly did not run is sent again: a repeated release would report that the lock was not held. */
    private CompletionStage<Void> recover(Throwable failure, boolean hadText) {
        if (failure instanceof RedisNoScriptException && !hadText) {
            return new ScriptBatch(node, members, whenRejected).send(true);
        }
        if (RedisFailures.isCrossSlot(failure) || RedisFailures.isForbidden(failure)) {
            whenRejected.accept(failure);
            CompletableFuture<?>[] replies =
                    members.stream().map(member -> member.sendAlone(node)).toArray(CompletableFuture<?>[]::new);
            return CompletableFuture.allOf(replies).thenCompose(done -> CompletableFuture.failedFuture(failure));
        }
        for (QueuedScript member : members) {
            member.reply()
                    .completeExceptionally(failure instanceof CancellationException ? abandoned(member) : failure);
        }
        return CompletableFuture.failedFuture(failure);
    }

    private static LockStoreException abandoned(QueuedScript member) {
        return new LockStoreException("Redis did not respond to %s in time; whether it took effect is unknown"
                .formatted(member.call().name()));
    }
}
