package io.distlock.lock.redis;

import io.distlock.lock.LockKey;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.spi.MarkResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.PublishResult;
import io.distlock.lock.spi.VersionReading;
import io.distlock.lock.spi.VersionStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Versions on the connection of a lock store: a number that is advanced with {@code INCR}, and a mark beside it whose time to
 * live is its lease, both in one hash slot. Each call is one script. Thread-safe.
 */
final class RedisVersionStore implements VersionStore {

    private final RedisCalls calls;
    private final VersionScripts scripts;
    private final ReplicaWait replicas;

    RedisVersionStore(RedisCalls calls, VersionScripts scripts, ReplicaWait replicas) {
        this.calls = calls;
        this.scripts = scripts;
        this.replicas = replicas;
    }

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public CompletionStage<VersionReading> read(LockKey key, Duration keepFor) {
        return calls.run(nameOf("reading", key), scripts.read(key, keepFor));
    }

    /** Where replicas are to confirm a grant, they are to confirm a mark too: a lost one lets a second committer in. */
    @Override
    public CompletionStage<MarkResult> mark(LockKey key, long expected, Owner owner, Duration lease) {
        ScriptCall<MarkResult> script =
                scripts.mark(key, expected, owner, lease); // only renews a mark that the owner has
        return replicas.grant(
                nameOf("mark", key),
                script,
                result -> result instanceof MarkResult.Marked,
                new RepeatableGrant<>(
                        new RepeatableGrant.Claim(key, owner), expected, first -> script.map(Optional::of)));
    }

    @Override
    public CompletionStage<PublishResult> publish(LockKey key, Owner owner) {
        return calls.run(nameOf("publication", key), scripts.publish(key, owner));
    }

    private static CallName nameOf(String action, LockKey key) {
        return new CallName(action, "version " + key.id());
    }
}
