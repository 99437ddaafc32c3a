package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.LockStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Acquires and releases several locks with one script. One server does it for any locks, a cluster only for those that happen to share a
 * slot: the locks of one family are meant to spread over all servers. Thread-safe.
 */
final class LocksTogether {

    private final LockStore store;
    private final RedisConnections connections;
    private final KeySpace keySpace;
    private final LockScripts scripts;
    private final RedisCalls calls;
    private final ReplicaWait replicas;

    /** @param store takes and releases the locks one by one where the server refuses to do it for all of them */
    LocksTogether(
            LockStore store,
            RedisConnections connections,
            KeySpace keySpace,
            LockScripts scripts,
            RedisCalls calls,
            ReplicaWait replicas) {
        this.store = store;
        this.connections = connections;
        this.keySpace = keySpace;
        this.scripts = scripts;
        this.calls = calls;
        this.replicas = replicas;
    }

    boolean arePossible(List<LockKey> keys) {
        return connections.isOneGroup(keys.stream().map(keySpace::record));
    }

    CompletionStage<List<AcquireResult>> acquire(List<AcquireCommand> commands) {
        return acquireAtOnce(commands)
                .exceptionallyCompose(failure -> wereRefused(
                                failure,
                                commands.stream().map(AcquireCommand::key).toList())
                        ? acquireOneByOne(commands, new ArrayList<>())
                        : CompletableFuture.failedFuture(failure));
    }

    CompletionStage<List<ReleaseOutcome>> release(List<GiveUp> giveUps) {
        return releaseAtOnce(giveUps)
                .exceptionallyCompose(failure ->
                        wereRefused(failure, giveUps.stream().map(GiveUp::key).toList())
                                ? releaseOneByOne(giveUps)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Whether the server refused locks of several slots: one address may lead to a cluster. From then on they are not possible. */
    private boolean wereRefused(Throwable failure, List<LockKey> keys) {
        if (!RedisFailures.isCrossSlot(failure)) {
            return false;
        }
        if (RedisFailures.isUnprobed(failure)) {
            return true;
        }
        connections.groupBySlot();
        return !arePossible(keys);
    }

    private CompletionStage<List<AcquireResult>> acquireAtOnce(List<AcquireCommand> commands) {
        CallName name = nameOf("acquire", commands.get(0).key(), commands.size());
        CompletableFuture<List<AcquireResult>> result = replicas.grant(
                name, scripts.acquireTogether(commands), answers -> answers.get(0) instanceof AcquireResult.Granted);
        if (!replicas.requiresReplicas()) {
            return result;
        }
        // grants that too few replicas have are not answered, so nobody would release them
        return result.whenComplete((answers, failure) -> {
            if (failure != null && !RedisFailures.isCrossSlot(failure)) {
                releaseAtOnce(commands.stream()
                        .map(command -> new GiveUp(command.key(), command.owner(), Duration.ZERO))
                        .toList());
            }
        });
    }

    private CompletionStage<List<ReleaseOutcome>> releaseAtOnce(List<GiveUp> giveUps) {
        return calls.run(nameOf("release", giveUps.get(0).key(), giveUps.size()), scripts.releaseTogether(giveUps));
    }

    /** Ends with the first lock that is busy, as {@link LockStore#acquireTogether} does. */
    private CompletionStage<List<AcquireResult>> acquireOneByOne(
            List<AcquireCommand> commands, List<AcquireResult> answers) {
        return store.acquire(commands.get(answers.size())).thenCompose(answer -> {
            answers.add(answer);
            boolean over = answer instanceof AcquireResult.Busy || answers.size() == commands.size();
            return over ? CompletableFuture.completedFuture(answers) : acquireOneByOne(commands, answers);
        });
    }

    private CompletionStage<List<ReleaseOutcome>> releaseOneByOne(List<GiveUp> giveUps) {
        return Stages.all(giveUps, giveUp -> store.release(giveUp.key(), giveUp.owner(), giveUp.keepFor()));
    }

    private static CallName nameOf(String action, LockKey first, int count) {
        return new CallName(action, "lock %s and %d more".formatted(first.id(), count - 1));
    }
}
