package io.distlock.lock.zookeeper;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import io.distlock.zookeeper.RootNodes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.zookeeper.data.ACL;

/**
 * Creates the containers above the nodes of locks. All nodes get the ACL of the root, which is read again whenever the root was missing.
 * The server removes a container once it is empty, also between two steps of the creation, which then starts again. Thread-safe.
 */
final class Containers {

    /** Each time but the first, the root was missing, or the server has removed a container before something was put into it. */
    private static final int ROUNDS_MAX = 20;

    /** The default of {@code znode.container.maxPerMinute}: how many empty containers the server removes in a minute. */
    private static final int RECENT_MAX = 10_000;

    private final Set<String> recent = new LinkedHashSet<>(); // guarded by this; least recently used first
    private final ZooKeeperConnection connection;
    private final LockPaths paths;
    private final Executor executor;
    private volatile Optional<List<ACL>> acl = Optional.empty();

    /** Takes an executor for the little that may block. */
    Containers(ZooKeeperConnection connection, LockPaths paths, Executor executor) {
        this.connection = connection;
        this.paths = paths;
        this.executor = executor;
    }

    /** The access list for nodes below the root, which is made if it is missing. */
    CompletionStage<List<ACL>> acl(Session session) {
        Optional<List<ACL>> known = acl;
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        return belowRoot(session, () -> session.acl(paths.root()), ROUNDS_MAX).thenApply(this::remember);
    }

    /** Makes the containers of one lock. */
    CompletionStage<String> create(Session session, LockKey key) {
        return belowRoot(session, () -> acl(session).thenCompose(list -> createAtOnce(session, key, list)), ROUNDS_MAX);
    }

    /**
     * Records the use of a container, and deletes the least recently used one if there are too many: with a new key for each call, a
     * process creates containers faster than the server removes them. The server rejects the deletion of a container that is in use.
     */
    void used(Session session, String path) {
        evictFor(path).ifPresent(eldest -> session.delete(eldest, -1));
    }

    private synchronized Optional<String> evictFor(String path) {
        recent.remove(path);
        recent.add(path);
        if (recent.size() <= RECENT_MAX) {
            return Optional.empty();
        }
        String eldest = recent.iterator().next();
        recent.remove(eldest);
        return Optional.of(eldest);
    }

    private CompletionStage<String> createAtOnce(Session session, LockKey key, List<ACL> list) {
        CompletableFuture<String> name = session.createContainer(paths.name(key), list);
        CompletableFuture<String> bucket = session.createContainer(paths.bucket(key), list);
        CompletableFuture<String> queue = session.createContainer(paths.node(key), list);
        return name.thenCompose(made -> bucket).thenCompose(made -> queue); // fails as the first of them
    }

    /** Sends what needs the root, and makes that if it is missing. */
    private <T> CompletionStage<T> belowRoot(Session session, Supplier<CompletionStage<T>> request, int rounds) {
        return ZooKeeperFailures.thenOrIfMissing(request.get(), CompletableFuture::completedStage, () -> {
            if (rounds == 0) {
                throw new LockStoreException("The containers below '%s' were removed %d times while they were made"
                        .formatted(paths.root(), ROUNDS_MAX));
            }
            return makeRoot(session).thenCompose(made -> belowRoot(session, request, rounds - 1));
        });
    }

    /** Lacks a node for good only if that is the chroot; any other one has just been removed, and is made in the next round. */
    private CompletionStage<?> makeRoot(Session session) {
        acl = Optional.empty();
        return ZooKeeperFailures.thenOrIfMissing(
                connection.createRoot(paths.root(), executor),
                CompletableFuture::completedStage,
                () -> session.stat("/").thenApply(top -> paths.root()));
    }

    private List<ACL> remember(List<ACL> list) {
        if (RootNodes.isMasked(list)) {
            throw new LockStoreException(
                    "ZooKeeper hides the access list of '%s' from this client: give its identity the permission ADMIN there"
                            .formatted(paths.root()));
        }
        connection.checkRoot(paths.root(), list);
        acl = Optional.of(List.copyOf(list));
        return list;
    }
}
