package io.distlock.txn.log.zookeeper;

import io.distlock.txn.DecisionLogException;
import io.distlock.zookeeper.RootNodes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.ACL;

/**
 * Creates the nodes that all others of the log are below, once, and reads the identity of the log and the access list. Unless the options
 * name an ACL, all nodes get that of the base, which {@link RootNodes} creates. Thread-safe.
 */
final class LogRoot {

    /** What is known once the log is there. */
    record Ready(String log, List<ACL> acl) {}

    private final RootNodes roots;
    private final LogPaths paths;
    private final List<ACL> wanted;
    private final Supplier<String> newIdentity;
    private final Executor executor;
    private volatile Optional<Ready> ready = Optional.empty();

    /**
     * @param wanted access list of all nodes; empty for that of the client
     * @param executor for the little that may block
     */
    LogRoot(RootNodes roots, LogPaths paths, List<ACL> wanted, Supplier<String> newIdentity, Executor executor) {
        this.roots = roots;
        this.paths = paths;
        this.wanted = wanted;
        this.newIdentity = newIdentity;
        this.executor = executor;
    }

    /** Costs requests only the first time. */
    CompletionStage<Ready> ready(Session session) {
        Optional<Ready> known = ready;
        if (known.isPresent()) {
            return CompletableFuture.completedStage(known.get());
        }
        return acl(session).thenCompose(acl -> identity(session, acl).thenApply(log -> remember(new Ready(log, acl))));
    }

    private CompletionStage<List<ACL>> acl(Session session) {
        return session.acl(paths.base())
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found)
                        : roots.create(paths.base(), new byte[0], CreateMode.PERSISTENT, wanted, executor)
                                .thenCompose(made -> session.acl(paths.base())))
                .thenApply(found -> wanted.isEmpty()
                        ? checked(found.orElseThrow(() -> new DecisionLogException(
                                "ZooKeeper has made '%s' but does not show it".formatted(paths.base()))))
                        : wanted);
    }

    /** The identity is made last: whoever sees it sees the rest. */
    private CompletionStage<String> identity(Session session, List<ACL> acl) {
        return session.data(paths.id())
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found)
                        : create(session, paths.owners(), new byte[0], acl)
                                .thenCompose(owners -> create(session, paths.directories(), new byte[0], acl))
                                .thenCompose(directories -> create(session, paths.id(), utf8(newIdentity.get()), acl))
                                .thenCompose(id -> session.data(paths.id())))
                .thenApply(found -> found.map(data -> new String(data.bytes(), StandardCharsets.UTF_8))
                        .filter(LogPaths::isId)
                        .orElseThrow(() -> new DecisionLogException(
                                "'%s' does not hold the identity of a decision log".formatted(paths.id()))));
    }

    private static CompletionStage<Code> create(Session session, String path, byte[] data, List<ACL> acl) {
        return session.create(path, data, acl).thenCompose(code -> switch (code) {
            case OK, NODEEXISTS -> CompletableFuture.completedStage(code);
            default -> CompletableFuture.failedStage(KeeperException.create(code, path));
        });
    }

    private List<ACL> checked(List<ACL> acl) {
        if (RootNodes.isMasked(acl)) {
            throw new DecisionLogException(
                    "ZooKeeper hides the access list of '%s' from this client: set the list, or give its identity the permission ADMIN there"
                            .formatted(paths.base()));
        }
        roots.check(paths.base(), acl);
        return List.copyOf(acl);
    }

    private Ready remember(Ready value) {
        ready = Optional.of(value);
        return value;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
