package io.distlock.lock.zookeeper;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.ThreadPools;
import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.lock.spi.VersionStore;
import io.distlock.lock.zookeeper.ZooKeeperCalls.CallName;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Locks on ZooKeeper 3.5.3 or later. An uncontended lock costs two writes, and the first times a read that is sent together with the
 * first of them; while others wait, a change of hands costs the same few requests however many they are.
 *
 * <p>A grant is an ephemeral node, confirmed by a majority; it survives the loss of any minority of the servers. It lasts as long as
 * the session of the client, whatever lease is asked for: the lease that is answered is two thirds of the session's time-out, and a
 * process that dies frees its locks when the time-out is over, up to a tick of the server later. Fencing tokens grow for ever
 * within one ensemble, 1024 at a time; moving to another ensemble may lower them.
 *
 * <p>The nodes are below {@code /<namespace>/<rootNode>/locks} and {@code versions}, in containers that the server removes once they are empty. They have
 * the ACL of that node. A new one gets the ACL of the client's {@code ACLProvider}; without a provider, a digest or SASL login closes it to
 * other logins.
 *
 * <p>Uses the connection of a client that stays the caller's, who starts it before and closes it after the store. Stages complete
 * on the event thread of ZooKeeper, which must not be blocked, not by anything else that uses the client either. One daemon thread
 * waits for time-outs. Thread-safe; no method blocks.
 *
 * <pre>{@code
 * LockStore store = ZooKeeperLockStore.create(curator, ZooKeeperLockStoreOptions.defaults());
 * }</pre>
 */
public final class ZooKeeperLockStore implements LockStore {

    private static final int RENEWAL_BATCH_MAX = 200;
    private static final int PAGE_MAX = 1000;

    /** An operator's request does not wait for a long command timeout. */
    private static final Duration PAGE_TIME_MAX = Duration.ofSeconds(5);

    /** They take up to 400 KB of what a session can end with, beside {@link SessionSizeLimit}. */
    private static final int REMEMBERED_VERSIONS_MAX = 2000;

    /** The default duration of an offer. Only tests use another one. */
    static final Duration OFFER = Duration.ofSeconds(1);

    private final Hints hints = new Hints();
    private final LockNodes nodes;
    private final ScheduledExecutorService timer;
    private final ZooKeeperConnection connection;
    private final LockPaths paths;
    private final ZooKeeperContext context;
    private final ZooKeeperCalls calls;
    private final Renewals renewals;
    private final Heartbeat heartbeat;
    private final ZooKeeperVersionStore versions;

    /** Takes the way to the servers, a timer that ends with the store, what is known of its sessions, and a monotonic clock. */
    ZooKeeperLockStore(
            Function<ZooKeeperConnection.Listener, ZooKeeperConnection> connect,
            ZooKeeperLockStoreOptions options,
            Duration offer,
            ScheduledExecutorService timer,
            SignsOfLife signs,
            LongSupplier nanoTime) {
        this.timer = timer;
        this.nodes = new LockNodes(hints, signs);
        this.renewals = new Renewals(nodes, signs, nanoTime);
        this.connection = connect.apply(nodes);
        this.paths = LockPaths.ofLocks(connection.absolute(options.rootNode()));
        this.heartbeat = new Heartbeat(connection, paths.root(), signs, timer, nanoTime);
        this.context = new ZooKeeperContext(
                connection,
                paths,
                new Containers(connection, paths, timer),
                timer,
                nanoTime,
                signs,
                new DelayedChecks(timer),
                new UncontendedQueues(),
                hints,
                offer);
        this.calls = new ZooKeeperCalls(timer, nanoTime, options.commandTimeout(), connection::isConnected);
        this.versions = newVersions(
                connection,
                LockPaths.ofVersions(connection.absolute(options.rootNode())),
                calls,
                new CleanupRetries(timer, nanoTime),
                signs);
        heartbeat.beat();
    }

    /**
     * A store on the session of this client, which it keeps alive by a read six times in the time-out.
     *
     * @param client is neither started nor closed here
     */
    public static ZooKeeperLockStore create(CuratorFramework client, ZooKeeperLockStoreOptions options) {
        return create(client, options, Problems.withDefaults());
    }

    /** Creates a store that reports problems with an application's actions instead of the default ones. */
    public static ZooKeeperLockStore create(
            CuratorFramework client, ZooKeeperLockStoreOptions options, Problems problems) {
        return create(client, options, problems, OFFER);
    }

    /** Creates a store whose offers last for the given time, which tests lengthen. */
    static ZooKeeperLockStore create(
            CuratorFramework client, ZooKeeperLockStoreOptions options, Problems problems, Duration offer) {
        ScheduledExecutorService timer = ThreadPools.timer(1, DaemonThreads.named("distlock-zookeeper-timer"));
        return new ZooKeeperLockStore(
                nodes -> new CuratorConnection(client, problems, nodes),
                options,
                offer,
                timer,
                new SignsOfLife(System::nanoTime),
                System::nanoTime);
    }

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public Set<LockCapability> capabilities() {
        return Set.of(
                LockCapability.FAIR,
                LockCapability.HINTS,
                LockCapability.LISTING,
                LockCapability.READ_WRITE,
                LockCapability.RECALL);
    }

    @Override
    public void listen(String process, LockStoreListener listener) {
        hints.listen(process, listener);
    }

    @Override
    public CompletionStage<AcquireResult> acquire(AcquireCommand command) {
        return calls.run(CallName.of("acquire", command.key()), call -> nodes.acquire(context, command, call));
    }

    @Override
    public CompletionStage<List<RenewalResult>> renew(List<Renewal> batch) {
        if (batch.size() > RENEWAL_BATCH_MAX) {
            throw new IllegalArgumentException(
                    "%d renewals in one call, at most %d are allowed".formatted(batch.size(), RENEWAL_BATCH_MAX));
        }
        return calls.run(
                new CallName("renewal", batch.size() + " locks"),
                call -> connection.session(call).thenCompose(session -> renewals.run(session, batch)));
    }

    @Override
    public int renewalBatchMax() {
        return RENEWAL_BATCH_MAX;
    }

    /**
     * {@inheritDoc}
     *
     * <p>A lock that is kept is freed by a timer of this process, or with its session.
     */
    @Override
    public CompletionStage<ReleaseOutcome> release(LockKey key, Owner owner, Duration keepFor) {
        return calls.run(CallName.of("release", key), call -> nodes.release(key, owner, keepFor, call));
    }

    /**
     * {@inheritDoc}
     *
     * <p>A lock on its way to the next holder counts as taken by it.
     */
    @Override
    public CompletionStage<Optional<LockRecord>> inspect(LockKey key) {
        return calls.run(CallName.of("inspection", key), call -> connection
                .session(call)
                .thenCompose(session -> HolderLookup.newestHead(session, paths.node(key)))
                .thenApply(head -> head.map(taken -> taken.toRecord(key))));
    }

    @Override
    public CompletionStage<LockPage> list(Optional<String> cursor, int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("limit is %d, must be 1 to %d".formatted(limit, PAGE_MAX));
        }
        Optional<ListCursor> from = cursor.map(ListCursor::parse);
        BooleanSupplier isSpent = calls.halfTime(PAGE_TIME_MAX);
        return calls.run(new CallName("listing", "locks"), call -> connection
                .session(call)
                .thenCompose(session ->
                        new LockListing(session, paths, from, limit, new LockListing.Budget(call, isSpent)).page()));
    }

    @Override
    public CompletionStage<ReleaseOutcome> forceRelease(LockKey key, long expectedToken) {
        return calls.run(CallName.of("forced release", key), call -> connection
                .session(call)
                .thenCompose(session -> HolderLookup.evict(session, paths.node(key), expectedToken)));
    }

    @Override
    public CompletionStage<Void> ping() {
        return calls.run(new CallName("ping", "the server"), call -> connection
                .session(call)
                .thenCompose(session -> session.stat(paths.root()).handle((stat, failure) -> {
                    return failure == null || ZooKeeperFailures.is(failure, Code.NONODE)
                            ? CompletableFuture.<Void>completedStage(null)
                            : CompletableFuture.<Void>failedStage(failure);
                }))
                .thenCompose(stage -> stage));
    }

    /**
     * {@inheritDoc}
     *
     * <p>A mark lasts no longer than the session of the client surely does, two thirds of its time-out, whatever lease is asked for.
     */
    @Override
    public Optional<VersionStore> versions() {
        return Optional.of(versions);
    }

    /**
     * {@inheritDoc}
     *
     * <p>Locks that are held stay held with the session of the client, and those that are kept for a time are freed when it is over.
     * Places in queues are given up.
     */
    @Override
    public void close() {
        calls.close();
        heartbeat.stop();
        hints.close();
        nodes.onClose();
        versions.close();
        connection.close();
        timer.shutdown();
    }

    /** How many nodes this store has, or may have, in ZooKeeper. */
    int nodes() {
        return nodes.size();
    }

    private static ZooKeeperVersionStore newVersions(
            ZooKeeperConnection connection,
            LockPaths paths,
            ZooKeeperCalls calls,
            CleanupRetries retries,
            SignsOfLife signs) {
        Containers containers = new Containers(connection, paths, retries.executor());
        ReaderNodes readers = new ReaderNodes(
                paths, retries, Long.toHexString(new SecureRandom().nextLong()), REMEMBERED_VERSIONS_MAX);
        VersionMarks marks = new VersionMarks(paths, containers, readers, new OwnMarks(retries));
        return new ZooKeeperVersionStore(
                connection, calls, new VersionReads(paths, containers, readers, marks), marks, signs);
    }
}
