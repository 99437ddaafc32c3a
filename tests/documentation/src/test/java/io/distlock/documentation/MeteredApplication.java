package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.consensus.Register;
import io.distlock.consensus.RegisterKey;
import io.distlock.consensus.autoconfigure.AcceptorNodeFactory;
import io.distlock.consensus.autoconfigure.ConsensusConnectionDetails;
import io.distlock.consensus.memory.MemoryAcceptorNode;
import io.distlock.consensus.spi.AcceptorNode;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.test.FaultyLockStore;
import io.distlock.lock.test.autoconfigure.TestLocksAutoConfiguration;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.HeuristicOutcomeException;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.ServiceReachability;
import io.distlock.txn.autoconfigure.messaging.DiscardingBroker;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** An application with all starters, to which everything happens that is worth an alert; in memory. */
final class MeteredApplication {

    private static final LockKey STOCK = LockKey.of("stock", "lamp");
    private static final LockRequest REQUEST = LockRequest.of("stock", "lamp").withWaitTime(Duration.ZERO);

    private MeteredApplication() {}

    /** What Prometheus reads from it. */
    static String scrape() {
        String[] scraped = new String[1];
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withConfiguration(AutoConfigurations.of(TestLocksAutoConfiguration.class))
                .withPropertyValues(
                        "distlock.store=memory",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true",
                        "distlock.txn.messages.enabled=true",
                        "distlock.consensus.nodes.a.url=memory://a",
                        "distlock.consensus.nodes.b.url=memory://b",
                        "distlock.consensus.nodes.c.url=memory://c",
                        "distlock.consensus.bootstrap=true",
                        // for a machine with other work
                        "distlock.consensus.round-timeout=5s",
                        "distlock.consensus.command-timeout=10s",
                        "distlock.consensus.timeout=30s")
                .run(context -> {
                    PrometheusMeterRegistry registry = context.getBean(PrometheusMeterRegistry.class);
                    lockIsLostAndTheStoreAway(context);
                    participantActsAgainstTheDecision(context);
                    context.getBean(TransactionCoordinator.class)
                            .begin(TransactionOptions.of("declined"))
                            .rollback();
                    nodeForgets(context);
                    Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> everythingIsMetered(registry));
                    scraped[0] = registry.scrape();
                });
        return scraped[0];
    }

    /** What happens on other threads may be metered after the calls have returned. */
    private static boolean everythingIsMetered(MeterRegistry registry) {
        return Stream.of("distlock.lost", "distlock.transaction", "distlock.transaction.heuristic")
                        .allMatch(name -> registry.find(name).meter() != null)
                && registry.get("distlock.consensus.round.trip")
                                .tags("node", "c", "outcome", "refused")
                                .timer()
                                .count()
                        > 0;
    }

    private static void lockIsLostAndTheStoreAway(ApplicationContext context) {
        LockManager locks = context.getBean(LockManager.class);
        FaultyLockStore store = context.getBean(FaultyLockStore.class);
        try (LockHandle lock = locks.acquire(REQUEST)) {
            assertThat(locks.tryAcquire(REQUEST)).isEmpty();
            store.revokeNow(STOCK);
            Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> !lock.isValid());
        }
        store.goAway();
        assertThatExceptionOfType(LockStoreException.class).isThrownBy(() -> locks.acquire(REQUEST));
        store.comeBack();
    }

    private static void participantActsAgainstTheDecision(ApplicationContext context) {
        TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);
        assertThatExceptionOfType(HeuristicOutcomeException.class)
                .isThrownBy(() -> coordinator.execute(
                        TransactionOptions.of("order"),
                        () -> coordinator.current().orElseThrow().enlist("stock")));
    }

    private static void nodeForgets(ApplicationContext context) {
        context.getBean(MemoryNodes.class).nodes.get("c").wipe();
        context.getBean(Register.class)
                .decide(RegisterKey.of("order-4711"), "COMMIT")
                .toCompletableFuture()
                .orTimeout(TestTimeout.SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(DiscardingBroker.class)
    static class Application {

        @Bean
        MemoryNodes memoryNodes() {
            return new MemoryNodes();
        }

        @Bean
        ServiceReachability unreachableAccount() {
            return new ServiceReachability() {
                @Override
                public Set<String> services() {
                    return Set.of("account");
                }

                @Override
                public Optional<Boolean> isReachable(String service) {
                    return Optional.of(false);
                }
            };
        }

        @Bean
        Stock stock() {
            return new Stock();
        }
    }

    static final class MemoryNodes implements AcceptorNodeFactory {

        private final Map<String, MemoryAcceptorNode> nodes = new ConcurrentHashMap<>();

        @Override
        public boolean supports(String scheme) {
            return scheme.equals("memory");
        }

        @Override
        public void validate(String name, ConsensusConnectionDetails.Node node) {}

        @Override
        public AcceptorNode create(ConsensusConnectionDetails.Node node) {
            String name = node.url().substring("memory://".length());
            return nodes.computeIfAbsent(name, own -> new MemoryAcceptorNode(own, ForkJoinPool.commonPool()));
        }
    }

    /** A participant that does not know what it has committed. */
    static final class Stock implements TransactionParticipant {

        @Override
        public String name() {
            return "stock";
        }

        @Override
        public Vote prepare(BranchId branch) {
            return Vote.PREPARED;
        }

        @Override
        public void commit(BranchId branch) {
            throw new HeuristicException(HeuristicOutcome.HAZARD, "somebody has ended it");
        }

        @Override
        public void rollback(BranchId branch) {}

        @Override
        public BranchStatus status(BranchId branch) {
            return BranchStatus.UNKNOWN;
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return List.of();
        }
    }
}
