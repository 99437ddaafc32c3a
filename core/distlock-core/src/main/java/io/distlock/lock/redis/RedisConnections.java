package io.distlock.lock.redis;

import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.netty.util.Timer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The way to one server, a server behind sentinels, or a cluster: connections that are opened on first use and again on the
 * next one after a failure. Nothing here blocks. Thread-safe.
 */
interface RedisConnections {

    /** Commands on a key, sent to wherever it is and redirected if it has moved. */
    CompletableFuture<NodeConnection> commands(String key);

    /**
     * Runs an action on the one connection to the master that serves a key, which keeps its commands in order. If the action fails because
     * the key has moved, it runs again on the new master.
     */
    <T> CompletionStage<T> onMasterOf(String key, Function<NodeConnection, CompletionStage<T>> action);

    /** Names of all masters, sorted. */
    CompletableFuture<List<String>> masters();

    /** Commands on one of {@link #masters()}. */
    CompletableFuture<NodeConnection> master(String name);

    /** Whether it knows all masters of a cluster. */
    boolean isCluster();

    /** Keys with equal groups may go into one command. */
    Object groupOf(String key);

    /** Whether all of these keys may go into one command. */
    default boolean isOneGroup(Stream<String> keys) {
        return keys.map(this::groupOf).distinct().count() == 1;
    }

    /** From now on keys are of one group only if they share a slot: a server behind the connections insists on it. */
    void groupBySlot();

    /**
     * A new connection for hints, which the caller closes.
     *
     * @param whenObsolete called if its server is no longer the master, and therefore receives no more hints
     */
    CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> openPubSub(Runnable whenObsolete);

    /** Timer of the client. */
    Timer timer();

    CompletableFuture<Void> close();

    /**
     * The connection to one server.
     *
     * @param connection carries the commands
     * @param heard counts what the server has answered, and new connections; one number for each server
     * @param reconnect drops this connection, and no later one; the next use opens one
     * @param queue orders and batches the scripts; null to send each one directly, as in a cluster, where a script covers one slot
     */
    record NodeConnection(
            StatefulConnection<String, String> connection,
            RedisClusterAsyncCommands<String, String> commands,
            AtomicLong heard,
            Runnable reconnect,
            @Nullable ScriptQueue queue) {

        NodeConnection(
                StatefulConnection<String, String> connection,
                RedisClusterAsyncCommands<String, String> commands,
                AtomicLong heard,
                Runnable reconnect) {
            this(connection, commands, heard, reconnect, null);
        }

        NodeConnection withQueue(ScriptQueue queue) {
            return new NodeConnection(connection, commands, heard, reconnect, queue);
        }

        /** Opens the connection anew if no answer has come since, once for all calls that ask for it at the same time. */
        void endIfSilentSince(long heardBefore) {
            if (heard.compareAndSet(heardBefore, heardBefore + 1)) {
                reconnect.run();
            }
        }
    }
}
