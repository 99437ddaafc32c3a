package io.distlock.benchmarks.lock;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/** The same key on each server at once, held where a majority says so. For keys that nobody else wants. */
public final class RedlockStyle implements LockClient {

    private static final String RELEASE =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) else return 0 end";

    private final List<StatefulRedisConnection<String, String>> connections;
    private final String release;

    public RedlockStyle(RedisClient client, List<String> uris) {
        this.connections =
                uris.stream().map(uri -> client.connect(RedisURI.create(uri))).toList();
        this.release = connections.stream()
                .map(connection -> connection.sync().scriptLoad(RELEASE))
                .reduce((one, same) -> same)
                .orElseThrow();
    }

    @Override
    public void run(String key, Runnable section) {
        String name = "redlock:" + key;
        String owner = UUID.randomUUID().toString();
        SetArgs arguments = SetArgs.Builder.nx().px(LockComparison.LEASE);
        onMajority(connection -> connection.async().set(name, owner, arguments), "OK"::equals);
        section.run();
        onMajority(
                connection ->
                        connection.async().<Long>evalsha(release, ScriptOutputType.INTEGER, new String[] {name}, owner),
                Long.valueOf(1)::equals);
    }

    private <T> void onMajority(
            Function<StatefulRedisConnection<String, String>, CompletionStage<T>> command, Predicate<T> agreed) {
        CompletableFuture<Void> majority = new CompletableFuture<>();
        AtomicInteger count = new AtomicInteger();
        for (StatefulRedisConnection<String, String> connection : connections) {
            command.apply(connection).thenAccept(answer -> {
                if (agreed.test(answer) && count.incrementAndGet() == connections.size() / 2 + 1) {
                    majority.complete(null);
                }
            });
        }
        majority.join();
    }

    @Override
    public void close() {
        connections.forEach(StatefulRedisConnection::close);
    }
}
