package io.distlock.lock.redis;

import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Renews many grants: with one script on one server, with one for each slot in a cluster, all sent at once. Thread-safe. */
final class Renewals {

    private final RedisConnections connections;
    private final KeySpace keySpace;
    private final LockScripts scripts;
    private final ReplicaWait replicas;

    Renewals(RedisConnections connections, KeySpace keySpace, LockScripts scripts, ReplicaWait replicas) {
        this.connections = connections;
        this.keySpace = keySpace;
        this.scripts = scripts;
        this.replicas = replicas;
    }

    CompletionStage<List<RenewalResult>> run(List<Renewal> batch) {
        Map<Object, List<Integer>> placesByGroup = new LinkedHashMap<>();
        for (int i = 0; i < batch.size(); i++) {
            Object group = connections.groupOf(keySpace.record(batch.get(i).key()));
            placesByGroup.computeIfAbsent(group, ignored -> new ArrayList<>()).add(i);
        }
        if (placesByGroup.size() == 1) {
            return renew(batch);
        }
        RenewalResult[] results = new RenewalResult[batch.size()];
        Arrays.fill(results, RenewalResult.UNKNOWN);
        CompletableFuture<?>[] sent = placesByGroup.values().stream()
                .map(places -> renew(places.stream().map(batch::get).toList())
                        .thenAccept(answers -> place(answers, places, results))
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new);
        // one server that fails must not cost the locks on the others
        return CompletableFuture.allOf(sent)
                .exceptionallyCompose(failure -> {
                    boolean noneAnswered = Arrays.stream(results).allMatch(result -> result == RenewalResult.UNKNOWN);
                    return noneAnswered
                            ? CompletableFuture.failedFuture(failure)
                            : CompletableFuture.completedFuture(null);
                })
                .thenApply(done -> List.of(results));
    }

    private CompletionStage<List<RenewalResult>> renew(List<Renewal> group) {
        CallName name = new CallName("renewal", group.size() + " locks");
        CompletableFuture<List<RenewalResult>> renewed = replicas.renew(name, scripts.renew(group));
        return renewed.exceptionallyCompose(failure -> RedisFailures.isCrossSlot(failure) && fallsApart(group)
                ? run(group)
                : CompletableFuture.failedFuture(failure));
    }

    private boolean fallsApart(List<Renewal> group) {
        connections.groupBySlot();
        return !connections.isOneGroup(group.stream().map(renewal -> keySpace.record(renewal.key())));
    }

    private static void place(List<RenewalResult> answers, List<Integer> places, RenewalResult[] results) {
        for (int i = 0; i < answers.size(); i++) {
            results[places.get(i)] = answers.get(i);
        }
    }
}
