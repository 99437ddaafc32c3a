package io.distlock.benchmarks.aged;

import io.distlock.devservers.Await;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperNode;
import io.distlock.lock.zookeeper.ZooKeeperLockStore;
import io.distlock.lock.zookeeper.ZooKeeperLockStoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;

/** A listing of ZooKeeper's locks among the containers that a key per order leaves. It must return a page, and then send nothing. Stateless. */
final class EmptyContainers implements Callable<Result> {

    private static final String NAME_NODE = "/distlock/locks/orders";
    private static final int CONTAINERS = 120_000;
    private static final int BUCKETS = 256;
    private static final int PAGE_SIZE = 100;
    private static final Duration WATCHED_AFTERWARDS = Duration.ofSeconds(2);

    /** The number of a client's last request. The client's pings have none. */
    private static final Pattern LAST_REQUEST = Pattern.compile("lcxid=0x([0-9a-f]+)");

    private record Listing(String text, boolean meetsTarget) {}

    @Override
    public Result call() throws Exception {
        try (ZooKeeperNode server = ZooKeeperNode.start();
                CuratorFramework client =
                        CuratorFrameworkFactory.newClient(server.connectString(), new RetryNTimes(3, 50))) {
            client.start();
            client.create().creatingParentsIfNeeded().forPath(NAME_NODE);
            try (ZooKeeperLockStore store = ZooKeeperLockStore.create(client, ZooKeeperLockStoreOptions.defaults())) {
                var unusedWarmUp = list(server, store);
                Listing empty = list(server, store);
                fill(client);
                Listing aged = list(server, store);
                return new Result(empty.text(), aged.text(), empty.meetsTarget() && aged.meetsTarget());
            }
        }
    }

    /** By default, the server keeps a container that has never had a child. */
    private static void fill(CuratorFramework client) throws Exception {
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            String path = "%s/%02x".formatted(NAME_NODE, bucket);
            List<CuratorOp> nodes = new ArrayList<>(List.of(container(client, path)));
            for (int key = bucket; key < CONTAINERS; key += BUCKETS) {
                nodes.add(container(client, path + "/=" + key));
            }
            client.transaction().forOperations(nodes);
        }
    }

    private static CuratorOp container(CuratorFramework client, String path) throws Exception {
        return client.transactionOp().create().withMode(CreateMode.CONTAINER).forPath(path, new byte[0]);
    }

    private static Listing list(ZooKeeperNode server, ZooKeeperLockStore store) throws Exception {
        long before = awaitHeartbeat(server);
        long start = System.nanoTime();
        boolean hasPage = store.list(Optional.empty(), PAGE_SIZE)
                .handle((page, failure) -> failure == null)
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        long answered = requests(server);
        Thread.sleep(WATCHED_AFTERWARDS.toMillis());
        long late = requests(server) - answered;
        return new Listing(
                String.format(
                        Locale.ROOT,
                        "%s after %,d ms and %,d requests, then %,d requests",
                        hasPage ? "a page" : "a failure",
                        millis,
                        answered - before,
                        late),
                hasPage && late == 0);
    }

    /** The store reads a node every ten seconds, which must not count as a request of the listing. Returns the requests so far. */
    private static long awaitHeartbeat(ZooKeeperNode server) {
        long before = requests(server);
        Await.until("the store sends a heartbeat", TestTimeout.LIMIT, () -> requests(server) > before);
        return requests(server);
    }

    private static long requests(ZooKeeperNode server) {
        try (Socket socket = new Socket(server.host(), server.port())) {
            socket.getOutputStream().write("cons".getBytes(StandardCharsets.US_ASCII));
            String connections = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return Long.parseLong(
                    LAST_REQUEST
                            .matcher(connections)
                            .results()
                            .findFirst()
                            .orElseThrow()
                            .group(1),
                    16);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
