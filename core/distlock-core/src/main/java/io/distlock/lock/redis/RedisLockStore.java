package io.distlock.lock.redis;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.lock.spi.VersionStore;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Locks on Redis 6.2 or later: one server, a master behind sentinels, or a cluster. An uncontended lock costs two commands,
 * one to take it and one to release it; a release reserves the lock for the first waiter, which claims it with one more command.
 * Except in a cluster, concurrent acquires and releases share commands; see {@link RedisLockStoreOptions#batching()}.
 *
 * <p>By default, a grant {@linkplain ReplicaPolicy#connected waits for one replica} while its master lists one as online. A failover after
 * a long partition, or to another replica, can still lose it and admit a second holder. That holder has the larger fencing token, as long
 * as the clocks of the servers differ by less than the token margin; the resource has to check it.
 *
 * <p>Opens two connections of its own on first use, and one to each sentinel to follow failovers. The client has to reconnect
 * by itself, and to reject commands while it is
 * disconnected, as {@link LockClients} sets it: one that sends them again may answer a release that was carried out twice with
 * {@code NOT_HELD}. The server must not evict the keys, which needs {@code maxmemory-policy noeviction}: all of them have a time to live, so
 * that beside a cache they are the first to go. {@link #warnings()} tells.
 *
 * <p>Thread-safe; no method blocks.
 *
 * <pre>{@code
 * LockStore store = RedisLockStore.create(client, RedisURI.create("redis://localhost"), RedisLockStoreOptions.defaults());
 * }</pre>
 *
 * @see LockClients
 */
public final class RedisLockStore implements LockStore {

    private static final Duration CLOSE_MAX = Duration.ofSeconds(1);

    private static final int RENEWAL_BATCH_MAX = 200;
    private static final int PAGE_MAX = 1000;
    private static final long TOKEN_MAX = 1L << 53; // where Lua's numbers cease to be exact

    private final RedisConnections connections;
    private final KeySpace keySpace;
    private final LockScripts scripts;
    private final RedisCalls calls;
    private final ReplicaWait replicas;
    private final LocksTogether together;
    private final Renewals renewals;
    private final LockListing listing;
    private final RedisVersionStore versions;
    private final ServerWarnings warnings;
    private final List<HintSubscription> subscriptions = new CopyOnWriteArrayList<>();

    /** Creates a store whose offers last for the given time, which tests lengthen. */
    RedisLockStore(RedisConnections connections, RedisLockStoreOptions options, Duration offer) {
        this(connections, options, offer, System::nanoTime);
    }

    /** Creates a store whose knowledge of replicas expires by the given clock. */
    RedisLockStore(RedisConnections connections, RedisLockStoreOptions options, Duration offer, LongSupplier nanoTime) {
        this.connections = connections;
        this.keySpace = new KeySpace(options.keyPrefix());
        this.calls = new RedisCalls(connections, options.commandTimeout());
        this.replicas = new ReplicaWait(connections, calls, options.replicaPolicy(), nanoTime);
        this.scripts = new LockScripts(keySpace, options.tokenMargin(), offer);
        this.together = new LocksTogether(this, connections, keySpace, scripts, calls, replicas);
        this.renewals = new Renewals(connections, keySpace, scripts, replicas);
        this.listing = new LockListing(connections, keySpace, scripts);
        this.versions = new RedisVersionStore(calls, new VersionScripts(keySpace, options.tokenMargin()), replicas);
        this.warnings = new ServerWarnings(connections, calls, scripts);
    }

    /**
     * A store on one server, or on the master that the sentinels of the URI name. Opens nothing yet.
     *
     * @param client stays the caller's, who closes it after the store
     */
    public static RedisLockStore create(RedisClient client, RedisURI uri, RedisLockStoreOptions options) {
        return new RedisLockStore(
                new StandaloneConnections(client, uri, options, System::nanoTime), options, LuaScript.OFFER);
    }

    /**
     * A store on a cluster. Opens nothing yet.
     *
     * @param client stays the caller's, who closes it after the store
     */
    public static RedisLockStore create(RedisClusterClient client, RedisLockStoreOptions options) {
        return new RedisLockStore(new ClusterConnections(client), options, LuaScript.OFFER);
    }

    /**
     * Replaces the default actions of problems with those of an application. Internal.
     *
     * @hidden
     */
    public void reportTo(Problems application) {
        warnings.reportTo(application);
        replicas.reportTo(application);
        if (connections instanceof StandaloneConnections standalone) {
            standalone.movedName().reportTo(application);
        }
    }

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public Set<LockCapability> capabilities() {
        return Set.of(
                LockCapability.FAIR,
                LockCapability.HINTS,
                LockCapability.LISTING,
                LockCapability.SEVERAL_KEYS,
                LockCapability.READ_WRITE,
                LockCapability.RECALL);
    }

    @Override
    public void listen(String process, LockStoreListener listener) {
        HintSubscription subscription =
                new HintSubscription(connections, keySpace.channel(process), listener, warnings::lookInBackground);
        subscriptions.add(subscription);
        subscription.open();
    }

    @Override
    public CompletionStage<AcquireResult> acquire(AcquireCommand command) {
        return warnings.unlessRejected(() -> acquireOne(command));
    }

    private CompletionStage<AcquireResult> acquireOne(AcquireCommand command) {
        CallName name = CallName.of("acquire", command.key());
        CompletableFuture<AcquireResult> result = replicas.grant(
                name,
                scripts.acquire(command),
                answer -> answer instanceof AcquireResult.Granted,
                scripts.repeatable(command));
        if (!replicas.requiresReplicas()) {
            return result;
        }
        // a grant that too few replicas have is not answered, so nobody would release it
        return result.whenComplete((answer, failure) -> {
            if (failure != null) {
                release(command.key(), command.owner(), Duration.ZERO);
            }
        });
    }

    @Override
    public boolean takesTogether(List<LockKey> keys) {
        return together.arePossible(keys);
    }

    @Override
    public CompletionStage<List<AcquireResult>> acquireTogether(List<AcquireCommand> commands) {
        return warnings.unlessRejected(() -> together.acquire(commands));
    }

    @Override
    public CompletionStage<List<ReleaseOutcome>> releaseTogether(List<GiveUp> giveUps) {
        return together.release(giveUps);
    }

    @Override
    public CompletionStage<List<RenewalResult>> renew(List<Renewal> batch) {
        if (batch.size() > RENEWAL_BATCH_MAX) {
            throw new IllegalArgumentException(
                    "%d renewals in one call, at most %d are allowed".formatted(batch.size(), RENEWAL_BATCH_MAX));
        }
        return renewals.run(batch);
    }

    @Override
    public int renewalBatchMax() {
        return RENEWAL_BATCH_MAX;
    }

    @Override
    public CompletionStage<ReleaseOutcome> release(LockKey key, Owner owner, Duration keepFor) {
        return calls.run(CallName.of("release", key), scripts.release(key, owner, keepFor));
    }

    @Override
    public CompletionStage<Optional<LockRecord>> inspect(LockKey key) {
        return calls.run(CallName.of("inspection", key), scripts.inspect(key));
    }

    @Override
    public CompletionStage<LockPage> list(Optional<String> cursor, int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("limit is %d, must be 1 to %d".formatted(limit, PAGE_MAX));
        }
        Optional<ListCursor> from = cursor.map(ListCursor::parse);
        return calls.run(new CallName("listing", "locks"), call -> listing.page(call, from, limit));
    }

    @Override
    public CompletionStage<ReleaseOutcome> forceRelease(LockKey key, long expectedToken) {
        if (expectedToken < 1 || expectedToken >= TOKEN_MAX) {
            return CompletableFuture.completedFuture(ReleaseOutcome.NOT_HELD);
        }
        return calls.run(CallName.of("forced release", key), scripts.forceRelease(key, expectedToken));
    }

    @Override
    public CompletionStage<Void> ping() {
        return calls.run(new CallName("ping", "the server"), call -> connections
                .masters()
                .thenCompose(masters -> CompletableFuture.allOf(
                        masters.stream().map(master -> ping(call, master)).toArray(CompletableFuture[]::new))));
    }

    private CompletableFuture<String> ping(RedisCalls.Call<?> call, String master) {
        return connections.master(master).thenCompose(node -> {
            call.requireTime();
            return call.track(node, node.commands().ping());
        });
    }

    @Override
    public CompletionStage<List<String>> warnings() {
        return warnings.look().thenApply(found -> Stream.concat(
                        found.stream(), subscriptions.stream().flatMap(one -> one.warning().stream()))
                .toList());
    }

    @Override
    public Optional<VersionStore> versions() {
        return Optional.of(versions);
    }

    @Override
    public void close() {
        calls.close();
        Stream<CompletableFuture<Void>> closing =
                Stream.concat(subscriptions.stream().map(HintSubscription::close), Stream.of(connections.close()));
        // a client that is shut down while they close would complain about each of them
        CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> null)
                .join();
    }
}
