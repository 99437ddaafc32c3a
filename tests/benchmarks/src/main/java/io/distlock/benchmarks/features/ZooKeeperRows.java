package io.distlock.benchmarks.features;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.lock.LockClient;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.devservers.ZooKeeperNode;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMultiLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;

/** Locks and the coordinator bean on one ZooKeeper. The server runs in this process, so its CPU time and allocation count for both sides. */
final class ZooKeeperRows {

    private static final String CURATOR = "Curator";
    private static final int PARTICIPANTS_MAX = 20;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Locked.class)
    static class Application {}

    /** Keeps its branches in memory, so that only the coordinator's cost is measured. Thread-safe. */
    private record Participant(String name, Set<BranchId> prepared, LongAdder commits)
            implements TransactionParticipant {

        Participant(String name) {
            this(name, ConcurrentHashMap.newKeySet(), new LongAdder());
        }

        @Override
        public Vote prepare(BranchId branch) {
            prepared.add(branch);
            return Vote.PREPARED;
        }

        @Override
        public void commit(BranchId branch) {
            if (prepared.remove(branch)) {
                commits.increment();
            }
        }

        @Override
        public void rollback(BranchId branch) {
            prepared.remove(branch);
        }

        @Override
        public BranchStatus status(BranchId branch) {
            return prepared.contains(branch) ? BranchStatus.PREPARED : BranchStatus.UNKNOWN;
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return List.of();
        }
    }

    private final List<Participant> participants = IntStream.range(0, PARTICIPANTS_MAX)
            .mapToObj(i -> new Participant("ledger-" + i))
            .toList();
    private final Locked locked;
    private final TransactionCoordinator coordinator;
    private final CuratorFramework curator;
    private final ZooKeeper zooKeeper;

    ZooKeeperRows(Resources resources) throws Exception {
        ZooKeeperNode server = resources.add(ZooKeeperNode.start());
        ConfigurableApplicationContext application = resources.run(
                Applications.without(Application.class, Applications.MODULITH, "org.springframework.boot.jdbc.")
                        .web(WebApplicationType.NONE)
                        .initializers((GenericApplicationContext context) -> participants.forEach(participant ->
                                context.registerBean(participant.name(), Participant.class, () -> participant))),
                "spring.application.name=features",
                "distlock.zookeeper.connect-string=" + server.connectString(),
                "distlock.txn.log.type=zookeeper",
                "distlock.txn.log.zookeeper.connect-string=" + server.connectString());
        this.locked = application.getBean(Locked.class);
        this.coordinator = application.getBean(TransactionCoordinator.class);
        this.curator = resources.add(CuratorFrameworkFactory.newClient(server.connectString(), new RetryNTimes(3, 50)));
        curator.start();
        curator.blockUntilConnected();
        this.zooKeeper = curator.getZookeeperClient().getZooKeeper();
    }

    static List<Row<ZooKeeperRows>> rows() {
        List<String> keys = Locked.keys(10);
        var exclusive = new LockRows<ZooKeeperRows>(
                "Exclusive lock on ZooKeeper",
                CURATOR,
                group -> holding(key -> new InterProcessMutex(group.curator, "/mutex/" + key)),
                group -> group.locked::exclusive);
        var read = new LockRows<ZooKeeperRows>(
                "Read lock on ZooKeeper",
                CURATOR,
                group -> holding(key -> new InterProcessReadWriteLock(group.curator, "/price/" + key).readLock()),
                group -> group.locked::read);
        var several = new LockRows<ZooKeeperRows>(
                "Lock with %d keys on ZooKeeper".formatted(keys.size()),
                CURATOR,
                group -> holding(key -> new InterProcessMultiLock(
                        group.curator,
                        keys.stream().map(item -> "/several/" + item).toList())),
                group -> (key, section) -> group.locked.several(keys, section));
        return List.of(
                exclusive.oneThread(),
                exclusive.oneKey(1),
                read.oneThread(),
                read.oneKey(LockRows.THREADS),
                several.oneThread(),
                coordinator(2),
                coordinator(PARTICIPANTS_MAX).withTarget(0.8));
    }

    private static Row<ZooKeeperRows> coordinator(int count) {
        return Row.of(
                "Coordinator bean with %d participants".formatted(count),
                "A create and a delete",
                ZooKeeperRows::bareDecisions,
                group -> group.transactions(count));
    }

    private static LockClient holding(Function<String, InterProcessLock> factory) {
        Map<String, InterProcessLock> locks = new ConcurrentHashMap<>();
        return (key, section) -> {
            InterProcessLock lock = locks.computeIfAbsent(key, factory);
            lock.acquire();
            try {
                section.run();
            } finally {
                lock.release();
            }
        };
    }

    private Measurement bareDecisions() {
        return Calls.onOwnKeys(1, (key, section) -> {
            String path = "/decision-" + UUID.randomUUID();
            zooKeeper.create(path, new byte[100], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            section.run();
            zooKeeper.delete(path, -1);
        });
    }

    private Measurement transactions(int count) {
        List<Participant> enlisted = participants.subList(0, count);
        TransactionOptions options = TransactionOptions.of("order");
        return new Calls(
                1,
                thread -> coordinator.run(options, () -> {
                    Transaction transaction = coordinator.current().orElseThrow();
                    enlisted.forEach(participant -> transaction.enlist(participant.name()));
                }),
                calls -> enlisted.forEach(
                        participant -> Calls.expect(calls, participant.commits().sumThenReset())));
    }
}
