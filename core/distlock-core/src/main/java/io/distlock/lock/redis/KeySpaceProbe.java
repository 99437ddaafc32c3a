package io.distlock.lock.redis;

import io.distlock.lock.redis.RedisCalls.Call;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.lettuce.core.ScriptOutputType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Tests whether one script can serve the keys of different locks. A cluster rejects such a script, but a sharding proxy may run it on the
 * shard of its first key, where a batch would grant locks that are held on other shards. The probe therefore writes keys with one script,
 * and checks that separate commands find them. Thread-safe.
 */
record KeySpaceProbe(KeySpace keySpace) {

    /** With two shards, the chance that all keys share one is 2^-31. */
    private static final int KEYS = 32;

    /**
     * Completes after one round trip with whether all keys are on one server.
     *
     * @param call whose timeout bounds the probe
     */
    CompletionStage<Boolean> isOneServer(Call<?> call, NodeConnection node) {
        String[] keys = IntStream.range(0, KEYS)
                .mapToObj(i -> keySpace.probe(ThreadLocalRandom.current().nextLong()))
                .toArray(String[]::new);
        CompletionStage<Long> written =
                call.track(node, node.commands().eval(LuaScript.PROBE.text(), ScriptOutputType.INTEGER, keys));
        CompletionStage<Long> deleted = CompletableFuture.completedFuture(0L);
        for (String key : keys) {
            deleted = deleted.thenCombine(call.track(node, node.commands().del(key)), Long::sum);
        }
        return written.thenCombine(deleted, (done, count) -> count == KEYS);
    }
}
