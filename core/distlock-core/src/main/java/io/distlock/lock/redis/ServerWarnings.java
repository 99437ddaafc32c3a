package io.distlock.lock.redis;

import static io.distlock.diagnostics.catalog.LockProblem.EVICTING_REDIS;

import io.distlock.concurrent.Stages;
import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.RedisCalls.CallName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the configuration of the servers for what endangers locks or slows them down, and logs each finding once, and which servers they
 * are. Thread-safe.
 */
final class ServerWarnings {

    private static final Logger log = LoggerFactory.getLogger(ServerWarnings.class);
    private static final CallName NAME = new CallName("check", "the set-up");
    private static final Pattern INFO_LINE = Pattern.compile("^(\\w+):(.*?)\\r?$", Pattern.MULTILINE);

    /** Before Redis 5, a script cannot write after it has called {@code TIME}. */
    private static final Pattern TOO_OLD = Pattern.compile("[0-4]\\..*");

    private final RedisConnections connections;
    private final RedisCalls calls;
    private final LockScripts scripts;
    private final Set<String> logged = ConcurrentHashMap.newKeySet(); // as many as there are texts below
    private final Set<String> servers = ConcurrentHashMap.newKeySet(); // as many as there are versions
    private volatile Problems problems = Problems.withDefaults();
    private volatile Optional<String> evictionPolicy = Optional.empty();
    private volatile Optional<RuntimeException> rejection = Optional.empty();

    ServerWarnings(RedisConnections connections, RedisCalls calls, LockScripts scripts) {
        this.connections = connections;
        this.calls = calls;
        this.scripts = scripts;
    }

    void reportTo(Problems application) {
        problems = application;
    }

    /** Fails an acquisition if the last check has rejected the eviction policy, and then checks again, to detect its correction. */
    <T> CompletionStage<T> unlessRejected(Supplier<CompletionStage<T>> acquisition) {
        RuntimeException cause = rejection.orElse(null);
        if (cause == null) {
            return acquisition.get();
        }
        lookInBackground();
        return CompletableFuture.failedFuture(new LockStoreException(String.valueOf(cause.getMessage()), cause));
    }

    /** Checks the settings of the servers. A server that rejects {@code INFO} is not checked. */
    void lookInBackground() {
        calls.<List<String>>run(NAME, this::ofServers).whenComplete((found, failure) -> {
            if (failure != null) {
                log.debug("The set-up of Redis was not checked", failure);
            } else {
                logNew(found);
            }
        });
    }

    /** What is found now, hints included. */
    CompletionStage<List<String>> look() {
        return calls.<List<String>>run(NAME, call -> ofServers(call)
                        .thenCombine(ofHints(call), (servers, hints) -> Stream.concat(servers.stream(), hints.stream())
                                .toList()))
                .thenApply(found -> {
                    logNew(found);
                    return Stream.concat(found.stream(), evictionPolicy.map(EVICTING_REDIS::message).stream())
                            .toList();
                });
    }

    private CompletionStage<List<String>> ofServers(RedisCalls.Call<?> call) {
        return connections.masters().thenCompose(masters -> Stages.all(masters, master -> info(call, master))
                .thenApply(this::check));
    }

    private CompletionStage<Map<String, String>> info(RedisCalls.Call<?> call, String master) {
        return connections.master(master).thenCompose(node -> {
            call.requireTime();
            return call.track(node, node.commands().info()).thenApply(ServerWarnings::parse);
        });
    }

    private static Map<String, String> parse(String info) {
        return INFO_LINE
                .matcher(info)
                .results()
                .collect(Collectors.toMap(line -> line.group(1), line -> line.group(2), (first, second) -> first));
    }

    private List<String> check(List<Map<String, String>> infos) {
        evictionPolicy = infos.stream()
                .filter(values -> !"0".equals(values.get("maxmemory"))) // a managed service can omit its limit
                .map(values -> values.getOrDefault("maxmemory_policy", "noeviction"))
                .filter(policy -> !policy.equals("noeviction"))
                .findFirst();
        rejection = evictionPolicy.flatMap(policy -> problems.rejectionFor(EVICTING_REDIS, policy));
        return infos.stream().flatMap(values -> in(values).stream()).distinct().toList();
    }

    private List<String> in(Map<String, String> values) {
        product(values).filter(servers::add).ifPresent(server -> log.info("Locks are on {}", server));
        List<String> found = new ArrayList<>();
        String version = values.getOrDefault("redis_version", "");
        if (TOO_OLD.matcher(version).matches()) {
            found.add("Redis %s is too old for the Lua scripts of locks: use Redis 6.2 or later".formatted(version));
        }
        if (values.getOrDefault("role", "master").equals("slave")) {
            found.add("Redis is a replica and rejects locks: connect to the master, or through sentinels");
        }
        String mode =
                values.getOrDefault("redis_mode", values.getOrDefault("server_mode", "")); // the latter is Valkey's
        if (mode.equals("cluster") && !connections.isCluster()) {
            connections.groupBySlot();
            found.add("Redis is a cluster and is used as one server: locks on any other shard than this one fail, so"
                    + " connect to it as a cluster");
        }
        return found;
    }

    /** Valkey tells a version of Redis, too. */
    private static Optional<String> product(Map<String, String> values) {
        return Optional.ofNullable(values.get("valkey_version"))
                .map("Valkey "::concat)
                .or(() -> Optional.ofNullable(values.get("redis_version")).map("Redis "::concat));
    }

    /** A script that may not publish goes on without. */
    private CompletionStage<List<String>> ofHints(RedisCalls.Call<?> call) {
        return call.send(scripts.tryHint())
                .thenApply(refusal -> refusal.isEmpty()
                        ? List.of()
                        : List.of(
                                "Redis rejects wake-up notifications, so waiting processes detect a released lock only at their"
                                        + " next poll: " + refusal));
    }

    private void logNew(List<String> found) {
        found.stream().filter(logged::add).forEach(log::warn);
    }
}
