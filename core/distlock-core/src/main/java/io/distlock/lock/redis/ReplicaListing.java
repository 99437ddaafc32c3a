package io.distlock.lock.redis;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The response to {@code INFO replication}. Immutable.
 *
 * @param online the addresses of the replicas that the server lists as online
 * @param loaded those among them that have acknowledged an offset; Redis lists a replica as online while it still loads its snapshot
 */
record ReplicaListing(boolean isMaster, List<String> online, List<String> loaded) {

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
                        .toList());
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
