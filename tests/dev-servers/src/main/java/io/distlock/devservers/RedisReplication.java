package io.distlock.devservers;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Redis master with replicas, without anybody who would fail over. Thread-safe as {@link RedisNode} is.
 *
 * <pre>{@code
 * try (RedisReplication redis = RedisReplication.start(2)) {
 *     redis.replicas().get(0).pause();
 * }
 * }</pre>
 */
public final class RedisReplication implements AutoCloseable {

    private static final Duration LINK_LIMIT = Duration.ofSeconds(60);
    private static final Pattern OFFSET = Pattern.compile("offset=(\\d+)");

    private final RedisNode master;
    private final RedisServers replicas;

    private RedisReplication(RedisNode master, RedisServers replicas) {
        this.master = master;
        this.replicas = replicas;
    }

    /** Starts a master and {@code replicas} replicas and returns when all are linked. */
    public static RedisReplication start(int replicas) {
        return start(replicas, RedisOptions.defaults());
    }

    /** As {@link #start(int)}, all servers with the same options. */
    public static RedisReplication start(int replicas, RedisOptions options) {
        OwnedServers owned = new OwnedServers();
        try {
            RedisNode master = owned.own(RedisNode.start(options));
            RedisServers copies = owned.own(RedisServers.start(replicas, options.replicaOf(master)));
            RedisReplication replication = new RedisReplication(master, copies);
            replication.awaitLinks();
            return replication;
        } catch (RuntimeException e) {
            owned.close();
            throw e;
        }
    }

    /** The server that takes writes. */
    public RedisNode master() {
        return master;
    }

    /** The servers that copy the master. */
    public List<RedisNode> replicas() {
        return replicas.nodes();
    }

    /** Waits, up to a minute, until every replica is linked to the master and has what the master has written so far. */
    public void awaitLinks() {
        Await.until("the replicas of " + master.address() + " are in line", LINK_LIMIT, () -> {
            long written = Long.parseLong(InfoText.of(master, "replication").get("master_repl_offset"));
            return replicas().stream()
                    .map(replica -> InfoText.of(replica, "replication"))
                    .allMatch(info -> info.get("master_link_status").equals("up")
                            && Long.parseLong(info.get("slave_repl_offset")) >= written);
        });
    }

    /**
     * Empties the database of any master, and waits until its first replica has acknowledged that. The stream to a replica can start a
     * second after its link is up.
     */
    public static void awaitAcknowledgement(RedisNode master) {
        Await.until("a replica of " + master.address() + " is online", LINK_LIMIT, () -> firstReplica(master)
                .contains("state=online"));
        master.command("FLUSHDB"); // replicated by every version, also in a cluster, and even without keys
        long written = Long.parseLong(InfoText.of(master, "replication").get("master_repl_offset"));
        Await.until("a replica of " + master.address() + " acknowledges", LINK_LIMIT, () -> {
            Matcher offset = OFFSET.matcher(firstReplica(master));
            return offset.find() && Long.parseLong(offset.group(1)) >= written;
        });
    }

    private static String firstReplica(RedisNode master) {
        return master.command("INFO", "replication")
                .lines()
                .filter(line -> line.startsWith("slave0:"))
                .findFirst()
                .orElse("");
    }

    /** Ends all servers and removes their directories; may be repeated. */
    @Override
    public void close() {
        replicas.close();
        master.close();
    }
}
