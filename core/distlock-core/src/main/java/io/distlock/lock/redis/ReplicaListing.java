package io.distlock.lock.redis;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The response to {@code INFO replication}. Immutable.
 *
 * @param online the addresses of the replicas that the server lists as online
 * @param loaded those among them that have acknowledged an offset; Redis lists a replica as online while it still loads its snapshot
 * @param replicationId names the history in which the offsets count
 * @param written the offset of the server
 * @param acknowledged the highest offset of an online replica, or -1
 */
record ReplicaListing(
        boolean isMaster,
        List<String> online,
        List<String> loaded,
        String replicationId,
        long written,
        long acknowledged) {

    private static final Pattern REPLICA = Pattern.compile("^slave\\d+:(.*)$", Pattern.MULTILINE);

    static ReplicaListing parse(String info) {
        List<Map<String, String>> online = REPLICA.matcher(info)
                .results()
                .map(line -> fields(line.group(1)))
                .filter(replica -> "online".equals(replica.get("state")))
                .toList();
        return new ReplicaListing(
                info.lines().noneMatch("role:slave"::equals),
                online.stream().map(ReplicaListing::address).toList(),
                online.stream()
                        .filter(replica -> !"0".equals(replica.get("offset")))
                        .map(ReplicaListing::address)
                        .toList(),
                value(info, "master_replid:").orElse(""),
                value(info, "master_repl_offset:").map(Long::parseLong).orElse(Long.MAX_VALUE),
                online.stream()
                        .mapToLong(replica -> Long.parseLong(replica.getOrDefault("offset", "-1")))
                        .max()
                        .orElse(-1));
    }

    /** Whether an online replica has all that the server had written at an earlier listing. */
    boolean hasReplicated(ReplicaListing earlier) {
        return replicationId.equals(earlier.replicationId) && acknowledged >= earlier.written;
    }

    private static Optional<String> value(String info, String prefix) {
        return info.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst();
    }

    private static Map<String, String> fields(String line) {
        return Arrays.stream(line.split(",", -1))
                .map(field -> field.split("=", 2))
                .filter(field -> field.length == 2)
                .collect(Collectors.toMap(field -> field[0], field -> field[1], (first, second) -> first));
    }

    private static String address(Map<String, String> replica) {
        return replica.get("ip") + ":" + replica.get("port");
    }
}
