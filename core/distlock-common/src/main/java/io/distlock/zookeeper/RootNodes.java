package io.distlock.zookeeper;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateRequest;
import org.jspecify.annotations.Nullable;

/**
 * Creates the root nodes of a feature, and reports those that are open. A new root gets the ACL that the application chose. Without one,
 * it is closed if the client has a login that instances share. Its parents, which other logins may share, get the ACL of the client's provider.
 *
 * <p>Thread-safe. Paths include the client's namespace.
 *
 * @param whenOpen the problem of an open root, whose arguments are the servers and the path
 */
public record RootNodes(CuratorFramework client, Problems problems, Problem whenOpen) {

    /** Prepends the client's namespace to a path. */
    public String absolute(String path) {
        return ZKPaths.makePath(client.getNamespace(), path);
    }

    /**
     * Creates a root and its parents, and completes with false if the root exists.
     *
     * @param wanted an ACL that takes precedence over the client's provider, or empty
     * @param executor sends the requests, which can block while the client reconnects
     */
    public CompletionStage<Boolean> create(
            String path, byte[] data, CreateMode mode, List<ACL> wanted, Executor executor) {
        CompletionStage<Boolean> closes = wanted.isEmpty() && !isAclChosen(path)
                ? hasLogin(path, mode, executor)
                : CompletableFuture.completedStage(false);
        return closes.thenCompose(closed -> {
                    List<ACL> acl = closed ? Ids.CREATOR_ALL_ACL : wanted.isEmpty() ? null : wanted;
                    return creation(path, data, mode, acl, mode).send(executor, Code.NODEEXISTS);
                })
                .thenApply(event -> event.getResultCode() == Code.OK.intValue());
    }

    /** Reports a root with this ACL if it is open and the application did not choose that. Throws if the problem is rejected. */
    public void check(String path, List<ACL> acl) {
        if (acl.containsAll(Ids.OPEN_ACL_UNSAFE)
                && !(isAclChosen(path) && providedAcl(path).containsAll(Ids.OPEN_ACL_UNSAFE))) {
            String servers = client.getZookeeperClient().getCurrentConnectionString();
            problems.report(whenOpen, servers.split("\\?", 2)[0], new Detail(path)); // a query can contain a password
        }
    }

    /** Whether the client's provider returns another list than the instance that Curator's default provider returns. */
    @SuppressWarnings("ReferenceEquality") // an equal copy is the choice of open nodes
    public boolean isAclChosen(String path) {
        return providedAcl(path) != Ids.OPEN_ACL_UNSAFE;
    }

    /** Whether the server has masked a digest, as it does for clients without the permission ADMIN. Such an ACL cannot be copied. */
    public static boolean isMasked(List<ACL> acl) {
        return acl.stream()
                .map(ACL::getId)
                .anyMatch(id -> id.getScheme().equals("digest") && id.getId().endsWith(":x"));
    }

    /** Curator exposes its provider only through the requests that it builds. This one is not sent. */
    private List<ACL> providedAcl(String path) {
        try {
            CuratorOp creation = plain().transactionOp().create().forPath(path);
            return ((CreateRequest) creation.get().toRequestRecord()).getAcl();
        } catch (Exception e) { // Curator declares it
            throw new IllegalStateException("Curator provides no ACL for '%s'".formatted(path), e);
        }
    }

    /**
     * Lets the server write the client's identities into the ACL of a temporary node, because {@code whoAmI} needs ZooKeeper 3.7. The
     * server rejects that node if the client has no identity. If the parent forbids its deletion, it ends with the session.
     */
    private CompletionStage<Boolean> hasLogin(String root, CreateMode rootMode, Executor executor) {
        BackgroundRequest probe =
                creation(root + ".login-", new byte[0], CreateMode.EPHEMERAL_SEQUENTIAL, Ids.CREATOR_ALL_ACL, rootMode);
        return probe.send(executor, Code.INVALIDACL).thenCompose(created -> {
            if (created.getResultCode() != Code.OK.intValue()) {
                return CompletableFuture.completedStage(false);
            }
            String node = created.getName();
            BackgroundRequest read =
                    callback -> plain().getACL().inBackground(callback).forPath(node);
            BackgroundRequest delete =
                    callback -> plain().delete().inBackground(callback).forPath(node);
            return read.send(executor)
                    .thenCompose(found ->
                            delete.send(executor, Code.NONODE, Code.NOAUTH).thenApply(done -> found.getACLList()))
                    .thenApply(acl -> acl.stream().map(ACL::getId).anyMatch(RootNodes::isSharedLogin));
        });
    }

    /**
     * Each instance usually has its own certificate, or its own Kerberos principal {@code service/host@REALM}. The server compares whole
     * names, and keeps the host in them unless {@code kerberos.removeHostFromPrincipal} is set.
     */
    private static boolean isSharedLogin(Id id) {
        return id.getScheme().equals("digest")
                || (id.getScheme().equals("sasl") && !id.getId().contains("/"));
    }

    /** @param acl null for that of the client's provider */
    private BackgroundRequest creation(
            String path, byte[] data, CreateMode mode, @Nullable List<ACL> acl, CreateMode parents) {
        return callback -> (parents.isContainer()
                        ? plain().create().creatingParentContainersIfNeeded()
                        : plain().create().creatingParentsIfNeeded())
                .withMode(mode)
                .withACL(acl)
                .inBackground(callback)
                .forPath(path, data);
    }

    private CuratorFramework plain() {
        return client.usingNamespace(null);
    }
}
