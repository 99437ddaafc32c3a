package io.distlock.devservers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A Redis Cluster of masters without replicas, three if nothing else is said, the 16384 slots spread evenly. Thread-safe as {@link RedisNode} is; move one
 * slot at a time.
 *
 * <pre>{@code
 * try (RedisCluster redis = RedisCluster.start()) {
 *     int slot = redis.slotOf("distlock:{stock}:4711");
 *     redis.beginMove(slot, redis.nodes().get(1));    // clients now meet ASK
 *     redis.finishMove(slot, redis.nodes().get(1));   // clients now meet MOVED
 * }
 * }</pre>
 */
public final class RedisCluster implements AutoCloseable {

    private static final int MASTERS = 3;
    private static final int SLOTS = 16_384;
    private static final int MOVE_ROUNDS_MAX = 1_000;
    private static final Duration READY_LIMIT = Duration.ofSeconds(60);

    private final RedisServers masters;
    private final RedisOptions options;
    private final OwnedServers replicas = new OwnedServers();

    private RedisCluster(RedisServers masters, RedisOptions options) {
        this.masters = masters;
        this.options = options;
    }

    /** Starts the masters, joins them and returns when every one says {@code cluster_state:ok}, which takes about 2 s. */
    public static RedisCluster start() {
        return start(RedisOptions.defaults());
    }

    /** As {@link #start()}, all masters with the same options. */
    public static RedisCluster start(RedisOptions options) {
        return start(MASTERS, options);
    }

    /** As {@link #start()}, with another number of masters: one is a cluster that looks like a server. */
    public static RedisCluster start(int count, RedisOptions options) {
        RedisServers masters = RedisServers.start(count, RedisMode.CLUSTER, options);
        try {
            RedisCluster cluster = new RedisCluster(masters, options);
            cluster.join();
            return cluster;
        } catch (RuntimeException e) {
            masters.close();
            throw e;
        }
    }

    /** The masters. */
    public List<RedisNode> nodes() {
        return masters.nodes();
    }

    /** {@code host:port} of the masters, separated by commas, as {@code spring.data.redis.cluster.nodes} takes it. */
    public String addresses() {
        return masters.addresses();
    }

    /** Slot of a key, by its hash tag where it has one. */
    public int slotOf(String key) {
        return Integer.parseInt(masters.node(0).command("CLUSTER", "KEYSLOT", key));
    }

    /** The running master that believes it serves {@code slot}. */
    public RedisNode ownerOf(int slot) {
        return nodes().stream()
                .filter(RedisNode::isRunning)
                .filter(node -> serves(node, slot))
                .findFirst()
                .orElseThrow(() -> new DevServerException("Nobody serves slot " + slot));
    }

    /** Moves a slot with its keys to another master, both halves at once. */
    public void moveSlot(int slot, RedisNode target) {
        beginMove(slot, target);
        finishMove(slot, target);
    }

    /** Marks a slot as migrating and importing; until {@link #finishMove} clients get ASK for keys that are not at the owner. */
    public void beginMove(int slot, RedisNode target) {
        RedisNode source = ownerOf(slot);
        if (source.equals(target)) {
            throw new IllegalArgumentException(target.address() + " serves slot " + slot + " already");
        }
        target.command("CLUSTER", "SETSLOT", Integer.toString(slot), "IMPORTING", idOf(source));
        source.command("CLUSTER", "SETSLOT", Integer.toString(slot), "MIGRATING", idOf(target));
    }

    /** Moves the keys of the slot and makes {@code target} its owner; returns when all masters know. */
    public void finishMove(int slot, RedisNode target) {
        RedisNode source = ownerOf(slot);
        moveKeys(slot, source, target);
        target.command("CLUSTER", "SETSLOT", Integer.toString(slot), "NODE", idOf(target));
        for (RedisNode node : nodes()) {
            if (!node.equals(target)) {
                node.command("CLUSTER", "SETSLOT", Integer.toString(slot), "NODE", idOf(target));
            }
        }
    }

    /** Starts a replica of a master, and returns it once it has the master's data, knows the slots, and every master would vote for it. */
    public RedisNode addReplicaOf(RedisNode master) {
        RedisNode replica = replicas.own(RedisNode.start(RedisMode.CLUSTER, options));
        nodes().forEach(node -> meet(node, replica));
        String masterId = idOf(master);
        String id = idOf(replica);
        Await.until("the replica knows its master", READY_LIMIT, () -> replica.command("CLUSTER", "REPLICATE", masterId)
                .equals("OK"));
        Await.until(
                "the replica is linked and known",
                READY_LIMIT,
                () -> InfoText.of(replica, "replication")
                                .get("master_link_status")
                                .equals("up")
                        && nodes().stream().allMatch(node -> node.command("CLUSTER", "REPLICAS", masterId)
                                .contains(id)));
        // Slots arrive on the cluster bus, later than the data. A replica whose master seems to have none never starts
        // a failover.
        Await.until("the replica knows the slots", READY_LIMIT, () -> assignedSlots(replica)
                .equals(assignedSlots(master)));
        return replica;
    }

    /** Waits, up to a minute, until every running master says {@code cluster_state:ok}. */
    public void awaitOk() {
        Await.until("cluster_state is ok", READY_LIMIT, () -> nodes().stream()
                .filter(RedisNode::isRunning)
                .map(node -> InfoText.ofLines(node.command("CLUSTER", "INFO")))
                .allMatch(info -> info.get("cluster_state").equals("ok")
                        && info.get("cluster_slots_ok").equals(Integer.toString(SLOTS))));
    }

    /** Ends all servers and removes their directories; may be repeated. */
    @Override
    public void close() {
        replicas.close();
        masters.close();
    }

    private void join() {
        int count = nodes().size();
        for (int i = 0; i < count; i++) {
            String first = Integer.toString(SLOTS * i / count);
            String last = Integer.toString(SLOTS * (i + 1) / count - 1);
            RedisNode node = masters.node(i);
            node.command("CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
            node.command("CLUSTER", "ADDSLOTSRANGE", first, last);
        }
        nodes().subList(1, count).forEach(node -> meet(masters.node(0), node));
        awaitOk();
    }

    private static void meet(RedisNode member, RedisNode node) {
        String busPort = InfoText.ofAlternating(node.command("CONFIG", "GET", "cluster-port"))
                .get("cluster-port");
        member.command("CLUSTER", "MEET", node.host(), Integer.toString(node.port()), busPort);
    }

    private void moveKeys(int slot, RedisNode source, RedisNode target) {
        for (int round = 0; round < MOVE_ROUNDS_MAX; round++) {
            String keys = source.command("CLUSTER", "GETKEYSINSLOT", Integer.toString(slot), "100");
            if (keys.isEmpty()) {
                return;
            }
            List<String> migrate = new ArrayList<>(
                    List.of("MIGRATE", target.host(), Integer.toString(target.port()), "", "0", "5000"));
            options.password().ifPresent(password -> migrate.addAll(List.of("AUTH", password)));
            migrate.add("KEYS");
            migrate.addAll(Arrays.asList(keys.split("\n")));
            source.command(migrate.toArray(String[]::new));
        }
        throw new DevServerException("Slot " + slot + " still has keys after " + MOVE_ROUNDS_MAX + " rounds");
    }

    private static String assignedSlots(RedisNode node) {
        return InfoText.ofLines(node.command("CLUSTER", "INFO")).get("cluster_slots_assigned");
    }

    private static String idOf(RedisNode node) {
        return node.command("CLUSTER", "MYID");
    }

    /** A line of CLUSTER NODES names from its ninth word on single slots, ranges and, in brackets, slots on the move. */
    private static boolean serves(RedisNode node, int slot) {
        return node.command("CLUSTER", "NODES")
                .lines()
                .filter(line -> line.contains("myself"))
                .flatMap(line -> Arrays.stream(line.split(" ")).skip(8))
                .filter(range -> !range.startsWith("["))
                .map(range -> range.split("-"))
                .anyMatch(range ->
                        Integer.parseInt(range[0]) <= slot && slot <= Integer.parseInt(range[range.length - 1]));
    }
}
