package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisCalls.Call;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import java.util.concurrent.CompletableFuture;

/**
 * A script that waits to be sent, alone or in a batch.
 *
 * @param behind runs right after each command that carries the script
 * @param reply completes with what Redis returns for this script alone
 */
record QueuedScript(Call<?> call, ScriptCall<?> script, Runnable behind, CompletableFuture<Object> reply) {

    /** Sends the script in a command of its own, unless its call has timed out, and returns {@link #reply()}. */
    CompletableFuture<Object> sendAlone(NodeConnection node) {
        try {
            call.sendNow(node, script, behind).whenComplete(Stages.completing(reply));
        } catch (RuntimeException e) {
            reply.completeExceptionally(e);
        }
        return reply;
    }
}
