package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.lettuce.core.ConnectionFuture;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds connections to a server that the sentinels have replaced as master. The client asks the sentinels only when it connects, and after
 * a planned failover the former master accepts writes for about ten more seconds.
 *
 * <p>It subscribes to every sentinel, because the one that the client asks on reconnecting may be the last to learn of the failover.
 * The sentinel that announces a failover is then asked first, because another one may have failed together with the master. Without
 * sentinels it only connects. Thread-safe.
 */
final class SentinelWatch {

    private static final Logger log = LoggerFactory.getLogger(SentinelWatch.class);

    /** Payload: {@code <master name> <old host> <old port> <new host> <new port>}. */
    private static final String SWITCHED = "+switch-master";

    /**
     * Payload: {@code slave <name> <host> <port> @ <master name> <old host> <old port>}. The sentinel that leads a failover names the new
     * master from this event on, but publishes {@link #SWITCHED} only after it has reconfigured the other replicas.
     */
    private static final String PROMOTED = "+promoted-slave";

    private static final int LOOKUP_SECONDS_MAX = 5;

    private final RedisClient client;
    private volatile RedisURI uri; // only the order of its sentinels changes
    private final List<Subscription> subscriptions;
    private final Queue<Watched<?>> watched = new ConcurrentLinkedQueue<>(); // the store's connections and attempts
    private final AtomicBoolean started = new AtomicBoolean();

    SentinelWatch(RedisClient client, RedisURI uri) {
        this.client = client;
        this.uri = uri;
        this.subscriptions = uri.getSentinels().stream()
                .map(sentinel -> new Subscription(
                        client.getResources().timer(), List.of(PROMOTED, SWITCHED), new Events(sentinel)))
                .toList();
    }

    /**
     * Opens a connection and watches it. An attempt that a failover overtakes starts again, because the former master may never respond.
     * The first call subscribes to the sentinels.
     *
     * @param whenObsolete called at most once, if the open connection leads to another server than the master
     */
    <C extends StatefulConnection<String, String>> CompletableFuture<C> connect(
            Function<RedisURI, ConnectionFuture<C>> opener, Consumer<C> whenObsolete) {
        if (subscriptions.isEmpty()) {
            return opener.apply(uri).toCompletableFuture();
        }
        CompletableFuture<C> result = new CompletableFuture<>();
        attempt(opener, whenObsolete, result);
        if (started.compareAndSet(false, true)) {
            subscriptions.forEach(Subscription::open);
        }
        return result;
    }

    CompletableFuture<Void> close() {
        return CompletableFuture.allOf(
                subscriptions.stream().map(Subscription::close).toArray(CompletableFuture<?>[]::new));
    }

    private <C extends StatefulConnection<String, String>> void attempt(
            Function<RedisURI, ConnectionFuture<C>> opener, Consumer<C> whenObsolete, CompletableFuture<C> result) {
        ConnectionFuture<C> opening = opener.apply(uri);
        AtomicBoolean settled = new AtomicBoolean(); // by the end of the attempt, or by its replacement
        Runnable restart = () -> {
            if (settled.compareAndSet(false, true)) {
                attempt(opener, whenObsolete, result);
            }
        };
        watched.removeIf(Watched::hasEnded);
        watched.add(new Watched<>(opening, restart, open -> {
            var unused = result.thenAccept(used -> {
                if (used.equals(open)) {
                    whenObsolete.accept(open);
                }
            });
        }));
        var unused = opening.whenComplete((open, failure) -> {
            if (!settled.compareAndSet(false, true)) {
                Optional.ofNullable(open).ifPresent(SentinelWatch::close);
            } else if (failure == null) {
                result.complete(open);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private void onAnnounced(RedisURI sentinel, String host, int port) {
        RedisURI reordered = RedisURI.builder(uri).withSentinel(new RedisURI()).build();
        reordered.setSentinelMasterId(uri.getSentinelMasterId());
        List<RedisURI> order =
                reordered.getSentinels(); // filled directly, because the builder overwrites their settings
        order.set(0, sentinel);
        uri.getSentinels().stream().filter(other -> !other.equals(sentinel)).forEach(order::add);
        uri = reordered;
        follow(host, port, true);
    }

    /**
     * Leaves every server but this master.
     *
     * @param announced whether the master is new, so that an attempt that still waits for a sentinel may get the former one
     */
    private void follow(String host, int port, boolean announced) {
        // as the client resolves it, which may map the announced address to another one
        SocketAddress master = client.getResources().socketAddressResolver().resolve(RedisURI.create(host, port));
        for (Watched<?> connection : List.copyOf(watched)) {
            SocketAddress server = connection.opening().getRemoteAddress();
            if (server == null ? announced : !server.equals(master)) {
                connection.restart().run();
            }
            dropUnlessAt(master, connection);
        }
    }

    private <C extends StatefulConnection<String, String>> void dropUnlessAt(
            SocketAddress master, Watched<C> connection) {
        var unused = connection.opening().thenAccept(open -> {
            SocketAddress server = connection.opening().getRemoteAddress();
            if (!master.equals(server) && watched.remove(connection) && !LazyConnection.isClosed(open)) {
                log.info(
                        "Redis master {} moved from {} to {}; reconnecting", uri.getSentinelMasterId(), server, master);
                connection.whenObsolete().accept(open);
            }
        });
    }

    /** Finds a failover that happened while there was no subscription. */
    private void lookUpMaster() {
        var unused = client.connectSentinelAsync(TextCodec.UTF_8, uri)
                .thenCompose(sentinel -> sentinel.async()
                        .getMasterAddrByName(uri.getSentinelMasterId())
                        .toCompletableFuture()
                        .orTimeout(LOOKUP_SECONDS_MAX, TimeUnit.SECONDS)
                        .whenComplete((address, failure) -> close(sentinel)))
                .whenComplete((address, failure) -> {
                    if (address instanceof InetSocketAddress master) {
                        follow(master.getHostString(), master.getPort(), false);
                    } else { // new connections fail for the same reason, and report it
                        log.debug("The sentinels did not name master {}", uri.getSentinelMasterId(), failure);
                    }
                });
    }

    private static void close(StatefulConnection<?, ?> connection) {
        var unused = connection.closeAsync();
    }

    private record Watched<C extends StatefulConnection<String, String>>(
            ConnectionFuture<C> opening, Runnable restart, Consumer<C> whenObsolete) {

        boolean hasEnded() {
            CompletableFuture<C> outcome = opening.toCompletableFuture();
            return outcome.isCompletedExceptionally() || (outcome.isDone() && LazyConnection.isClosed(outcome.join()));
        }
    }

    /** The events of one sentinel. */
    private final class Events implements Subscription.Subscriber {

        private final RedisURI sentinel;

        Events(RedisURI sentinel) {
            this.sentinel = sentinel;
        }

        @Override
        public CompletionStage<StatefulRedisPubSubConnection<String, String>> connect(Runnable whenObsolete) {
            return client.connectPubSubAsync(TextCodec.UTF_8, sentinel);
        }

        @Override
        public void onSubscribed(String channel) {
            if (channel.equals(SWITCHED)) {
                lookUpMaster();
            }
        }

        @Override
        public void onMessage(String channel, String text) {
            String[] words = text.split(" ", -1);
            String name = uri.getSentinelMasterId();
            if (channel.equals(SWITCHED) && words.length == 5 && words[0].equals(name)) {
                onAnnounced(sentinel, words[3], Integer.parseInt(words[4]));
            } else if (channel.equals(PROMOTED) && words.length == 8 && words[5].equals(name)) {
                onAnnounced(sentinel, words[2], Integer.parseInt(words[3]));
            }
        }

        @Override
        public void onUnavailable(Throwable failure, boolean isFirst) {
            if (!isFirst) {
                return;
            }
            Throwable cause = Stages.cause(failure);
            log.warn(
                    "Cannot subscribe to Redis sentinel {}:{}, so locks may stay on a former master for about ten"
                            + " seconds after a failover. {}. Retrying after: {}",
                    sentinel.getHost(),
                    sentinel.getPort(),
                    cause instanceof RedisConnectionException
                            ? "Check its address and credentials"
                            : "Its user needs the ACL rules +subscribe &%s &%s".formatted(PROMOTED, SWITCHED),
                    cause.toString());
        }
    }
}
