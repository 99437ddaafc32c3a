package io.distlock.lock.redis;

import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The connection to one server, or to the master that sentinels name, which it follows through failovers. */
final class StandaloneConnections implements RedisConnections {

    private static final String ONLY_MASTER = "master";

    /**
     * For each server that is asked, sentinels included. The client's own bound is that of its commands, a minute by default: too long
     * where another server has taken over.
     */
    private static final int CONNECT_SECONDS_MAX = 5;

    private final RedisClient client;
    private final RedisURI uri;
    private final LazyConnection<StatefulRedisConnection<String, String>> connection;
    private final SentinelWatch sentinels;
    private final KeySpaceProbe probe;
    private final MovedNameCheck movedName;
    private final LongSupplier nanoTime;
    private final AtomicLong heard = new AtomicLong();

    /** The connections for wake-up notifications, each with the action that replaces it. */
    private final Map<StatefulConnection<?, ?>, Runnable> subscribers = new ConcurrentHashMap<>();

    /** The latest connection with its queue, set before {@link #connection} returns it. */
    private volatile @Nullable NodeConnection latest;

    /** One address may lead to a cluster of one master, or to a proxy before many: these take no keys of several slots. */
    private final KeyGroups groups = new KeyGroups();

    StandaloneConnections(RedisClient client, RedisURI uri, RedisLockStoreOptions options, LongSupplier nanoTime) {
        this.client = client;
        this.uri = uri;
        this.sentinels = new SentinelWatch(client, uri);
        this.probe = new KeySpaceProbe(new KeySpace(options.keyPrefix()));
        this.movedName = new MovedNameCheck(client, uri, new KeySpace(options.keyPrefix()), heard::get, this::leave);
        this.nanoTime = nanoTime;
        if (!options.batching()) {
            groups.splitByLock();
        }
        // a new connection asks the sentinels and does not wait for the back-off of the client's own reconnection
        this.connection = new LazyConnection<>(
                () -> connect().thenApply(this::use),
                StatefulConnection::isOpen,
                client.getResources().eventExecutorGroup());
    }

    @Override
    public CompletableFuture<NodeConnection> commands(String key) {
        return connection.get().thenApply(open -> Objects.requireNonNull(latest));
    }

    @Override
    public <T> CompletionStage<T> onMasterOf(String key, Function<NodeConnection, CompletionStage<T>> action) {
        return commands(key).thenCompose(action);
    }

    @Override
    public CompletableFuture<List<String>> masters() {
        return CompletableFuture.completedFuture(List.of(ONLY_MASTER));
    }

    @Override
    public CompletableFuture<NodeConnection> master(String name) {
        return commands("");
    }

    @Override
    public boolean isCluster() {
        return false;
    }

    @Override
    public Object groupOf(String key) {
        return groups.of(key);
    }

    @Override
    public void groupBySlot() {
        groups.splitBySlot();
    }

    @Override
    public CompletionStage<StatefulRedisPubSubConnection<String, String>> openPubSub(Runnable whenObsolete) {
        return sentinels
                .connect(address -> client.connectPubSubAsync(TextCodec.UTF_8, address), open -> whenObsolete.run())
                .thenApply(open -> {
                    subscribers.keySet().removeIf(LazyConnection::isClosed);
                    subscribers.put(open, whenObsolete);
                    return open;
                });
    }

    @Override
    public Timer timer() {
        return client.getResources().timer();
    }

    MovedNameCheck movedName() {
        return movedName;
    }

    @Override
    public CompletableFuture<Void> close() {
        movedName.close();
        NodeConnection node = latest;
        ScriptQueue queue = node == null ? null : node.queue();
        CompletableFuture<Void> closed =
                queue == null ? connection.close() : queue.whenDrained().thenCompose(done -> connection.close());
        return CompletableFuture.allOf(sentinels.close(), closed);
    }

    /** Replaces the connections to a server that the host name no longer leads to. */
    private void leave(StatefulRedisConnection<String, String> former) {
        connection.drop(former);
        List.copyOf(subscribers.values()).forEach(Runnable::run);
    }

    private StatefulRedisConnection<String, String> use(StatefulRedisConnection<String, String> open) {
        movedName.watch(open);
        NodeConnection direct = new NodeConnection(open, open.async(), heard, () -> connection.drop(open));
        ProbeResult probed = new ProbeResult(nanoTime);
        // the client's own reconnection keeps this connection object
        open.addListener(new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> handler) {
                probed.connectionChanged();
            }
        });
        latest = direct.withQueue(
                new ScriptQueue(direct, client.getResources().eventExecutorGroup(), probe, groups, probed));
        return open;
    }

    /**
     * A paused server accepts connections and answers no handshake, so the attempt has a time-out; a connection that opens later is closed.
     */
    private CompletableFuture<StatefulRedisConnection<String, String>> connect() {
        CompletableFuture<StatefulRedisConnection<String, String>> bounded = new CompletableFuture<>();
        int secondsMax = CONNECT_SECONDS_MAX * (1 + uri.getSentinels().size());
        String late =
                "Redis did not respond on a new connection within %d s: it is unresponsive, or TLS is enabled on only one side"
                        .formatted(secondsMax);
        // begun first: the classes of the client may take seconds where a process has little of a processor
        CompletableFuture<StatefulRedisConnection<String, String>> opening = sentinels.connect(
                address -> client.connectAsync(TextCodec.UTF_8, address),
                StatefulConnection::closeAsync); // the next call replaces a closed connection
        Timeout alarm = timer().newTimeout(
                        ignored -> bounded.completeExceptionally(new LockStoreException(late)),
                        secondsMax,
                        TimeUnit.SECONDS);
        opening.whenComplete((connection, failure) -> {
            alarm.cancel();
            if (failure != null) {
                bounded.completeExceptionally(failure);
            } else if (!bounded.complete(connection)) {
                connection.closeAsync();
            }
        });
        return bounded;
    }
}
