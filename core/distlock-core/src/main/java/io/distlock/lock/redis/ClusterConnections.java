package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.protocol.DefaultEndpoint;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.netty.util.Timer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Connections to a cluster. The client has one to each node, and reopens it when it is lost. A silent connection is closed here, without
 * affecting the others. Calls for an unreachable master go to its successor as soon as {@link FailoverWatch} has found one.
 */
final class ClusterConnections implements RedisConnections {

    /** The connection to a node, and how many answers came from it. */
    private record Node(LazyConnection<StatefulRedisConnection<String, String>> connection, AtomicLong heard) {}

    private static final Pattern MOVED = Pattern.compile("MOVED \\d+ (.*):(\\d{1,5})");

    private final RedisClusterClient client;
    private final LazyConnection<StatefulRedisClusterConnection<String, String>> connection;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>(); // by address
    private final FailoverWatch failovers;

    ClusterConnections(RedisClusterClient client) {
        this.client = client;
        this.connection = new LazyConnection<>(
                () -> client.refreshPartitionsAsync()
                        .thenCompose(done ->
                                client.connectAsync(TextCodec.UTF_8).exceptionallyCompose(this::nameAnnouncedNodes))
                        .thenApply(this::connectToMasters),
                open -> true,
                client.getResources().eventExecutorGroup());
        this.failovers = new FailoverWatch(
                client, this::isConnected, node -> connection.get().thenCompose(cluster -> connect(cluster, node)));
    }

    /** The cluster's own connection follows a key that has moved, and from Lettuce 7.8 on rejects what is for a node without connection. */
    @Override
    public CompletableFuture<NodeConnection> commands(String key) {
        int slot = SlotHash.getSlot(key);
        return connection.get().thenCompose(cluster -> {
            RedisClusterNode node = cluster.getPartitions().getPartitionBySlot(slot);
            if (node == null) { // the client refreshes the topology, and reports it if no node has the slot
                return CompletableFuture.completedFuture(
                        new NodeConnection(cluster, cluster.async(), new AtomicLong(), () -> {}));
            }
            RedisClusterNode serving = serving(cluster, node);
            return connect(cluster, serving)
                    .thenApply(master -> serving == node
                            ? new NodeConnection(cluster, cluster.async(), master.heard(), master.reconnect())
                            : master);
        });
    }

    @Override
    public <T> CompletionStage<T> onMasterOf(String key, Function<NodeConnection, CompletionStage<T>> action) {
        return follow(masterOf(key), key, action, ClusterClientOptions.DEFAULT_MAX_REDIRECTS);
    }

    @Override
    public CompletableFuture<List<String>> masters() {
        return connection.get().thenApply(cluster -> cluster.getPartitions().stream()
                .filter(ClusterConnections::isMaster)
                .map(RedisClusterNode::getNodeId)
                .sorted()
                .toList());
    }

    @Override
    public CompletableFuture<NodeConnection> master(String name) {
        return connection.get().thenCompose(cluster -> {
            RedisClusterNode node = cluster.getPartitions().getPartitionByNodeId(name);
            if (node == null) {
                throw new RedisException("Node %s has left the cluster".formatted(name));
            }
            return connect(cluster, serving(cluster, node));
        });
    }

    @Override
    public boolean isCluster() {
        return true;
    }

    @Override
    public Object groupOf(String key) {
        return SlotHash.getSlot(key);
    }

    @Override
    public void groupBySlot() {}

    @Override
    public CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> openPubSub(Runnable whenObsolete) {
        return client.refreshPartitionsAsync().thenCompose(done -> client.connectPubSubAsync(TextCodec.UTF_8));
    }

    @Override
    public Timer timer() {
        return client.getResources().timer();
    }

    @Override
    public CompletableFuture<Void> close() {
        failovers.close();
        // The cluster's connection closes those of the nodes, but calls may still wait for an attempt.
        return connection.close().whenComplete((done, failure) -> {
            refreshOptions().ifPresent(options -> options.forget(this));
            nodes.values().forEach(node -> node.connection().close());
        });
    }

    private CompletableFuture<NodeConnection> masterOf(String key) {
        int slot = SlotHash.getSlot(key);
        return connection.get().thenCompose(cluster -> {
            RedisClusterNode node = cluster.getPartitions().getPartitionBySlot(slot);
            if (node == null) {
                throw new RedisException("CLUSTERDOWN no node serves slot %d of %s".formatted(slot, key));
            }
            return connect(cluster, serving(cluster, node));
        });
    }

    /** Does not follow {@code ASK}: the importing node rejects a script unless all of its keys exist. */
    private <T> CompletionStage<T> follow(
            CompletionStage<NodeConnection> master,
            String key,
            Function<NodeConnection, CompletionStage<T>> action,
            int redirectsLeft) {
        return master.thenCompose(action).exceptionallyCompose(failure -> {
            Matcher moved = MOVED.matcher(String.valueOf(Stages.cause(failure).getMessage()));
            if (redirectsLeft == 0 || !moved.matches()) {
                return CompletableFuture.failedFuture(failure);
            }
            return follow(
                    masterAt(moved.group(1), Integer.parseInt(moved.group(2)), key), key, action, redirectsLeft - 1);
        });
    }

    /** A known node needs no new topology. The client refreshes that, at a limited rate, when it redirects the release. */
    private CompletionStage<NodeConnection> masterAt(String host, int port, String key) {
        return connection.get().thenCompose(cluster -> {
            RedisClusterNode node = cluster.getPartitions().getPartition(host, port);
            return node != null
                    ? connect(cluster, node)
                    : client.refreshPartitionsAsync().thenCompose(done -> masterOf(key));
        });
    }

    /** A node has just returned the topology, so the failure concerns the addresses in it, which may not be the configured ones. */
    private <T> CompletableFuture<T> nameAnnouncedNodes(Throwable failure) {
        List<String> announced = client.getPartitions().stream()
                .map(ClusterConnections::addressOf)
                .toList();
        return CompletableFuture.failedFuture(
                Stages.cause(failure) instanceof RedisConnectionException cause
                        ? new RedisConnectionException(RedisFailures.ANNOUNCED_NODES + " " + announced, cause)
                        : failure);
    }

    /** In the background, so that a command can follow its key to a node that was not used before. */
    private StatefulRedisClusterConnection<String, String> connectToMasters(
            StatefulRedisClusterConnection<String, String> cluster) {
        cluster.getPartitions().stream()
                .filter(ClusterConnections::isMaster)
                .forEach(master -> connect(cluster, master));
        refreshOptions().ifPresent(options -> options.watch(this, () -> missesMaster(cluster)));
        return cluster;
    }

    private Optional<FailoverRefreshOptions> refreshOptions() {
        return client.getOptions() instanceof ClusterClientOptions options
                        && options.getTopologyRefreshOptions() instanceof FailoverRefreshOptions own
                ? Optional.of(own)
                : Optional.empty();
    }

    /**
     * Whether a slot has no master, or an unreachable one. A node that has just joined can report slots without a master. Also connects to a
     * promoted replica that no call has needed yet, so that the next check notices if it has failed too.
     */
    private boolean missesMaster(StatefulRedisClusterConnection<String, String> cluster) {
        boolean isMissing = false;
        int assignedSlots = 0;
        for (RedisClusterNode node : cluster.getPartitions()) {
            if (!isMaster(node)) {
                continue;
            }
            assignedSlots += node.getSlots().size();
            if (nodes.containsKey(addressOf(node))) {
                isMissing |= !isConnected(node);
            } else {
                var unused = connect(cluster, node);
            }
        }
        return isMissing || assignedSlots < SlotHash.SLOT_COUNT;
    }

    private static boolean isMaster(RedisClusterNode node) {
        return node.getRole().isUpstream() && !node.getSlots().isEmpty();
    }

    private RedisClusterNode serving(StatefulRedisClusterConnection<String, String> cluster, RedisClusterNode master) {
        return isConnected(master) ? master : failovers.successorOf(master, cluster.getPartitions());
    }

    private boolean isConnected(RedisClusterNode master) {
        Node node = nodes.get(addressOf(master));
        return node != null && node.connection().isOpen();
    }

    private CompletableFuture<NodeConnection> connect(
            StatefulRedisClusterConnection<String, String> cluster, RedisClusterNode master) {
        String address = addressOf(master);
        Node known = nodes.get(address);
        Node node = known == null ? add(cluster, master) : known;
        return node.connection()
                .get()
                .thenApply(
                        open -> new NodeConnection(open, open.async(), node.heard(), () -> reconnect(cluster, open)));
    }

    /** By address, which gives the connection that commands on keys take. */
    private Node add(StatefulRedisClusterConnection<String, String> cluster, RedisClusterNode master) {
        nodes.keySet()
                .retainAll(cluster.getPartitions().stream()
                        .map(ClusterConnections::addressOf)
                        .toList());
        RedisURI uri = master.getUri();
        return nodes.computeIfAbsent(
                addressOf(master),
                address -> new Node(
                        new LazyConnection<>(
                                () -> connection
                                        .get()
                                        .thenCompose(open -> open.getConnectionAsync(uri.getHost(), uri.getPort())),
                                open -> !LazyConnection.isClosed(open),
                                client.getResources().eventExecutorGroup()),
                        new AtomicLong()));
    }

    private void reconnect(
            StatefulRedisClusterConnection<String, String> cluster, StatefulRedisConnection<String, String> useless) {
        if (useless instanceof RedisChannelHandler<?, ?> handler
                && handler.getChannelWriter() instanceof DefaultEndpoint endpoint) {
            endpoint.disconnect(); // the client connects it again
        } else { // wrapped, which the client does with other options than those of LockClients
            connection.drop(cluster);
        }
    }

    private static String addressOf(RedisClusterNode node) {
        return node.getUri().getHost() + ":" + node.getUri().getPort();
    }
}
