package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.messaging.DiscardingBroker;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.transport.CommandSender;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Dashboards and alerts that were made for the last release find their meters. */
class ReleasedNamesTests {

    /** Registered on other threads, possibly after the transaction has returned. */
    private static final List<String> LATE_METERS =
            List.of("distlock.transaction", "distlock.transaction.phase", "distlock.transaction.branch");

    private static List<String> meters;

    @BeforeAll
    static void runApplication() {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withPropertyValues(
                        "spring.application.name=shop",
                        "distlock.store=memory",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true",
                        "distlock.txn.messages.enabled=true",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.services=shop",
                        "distlock.txn.http.clock-skew=0s",
                        "distlock.txn.http.secret=a-secret-for-tests-of-32-bytes-or-more")
                .run(context -> {
                    Orders orders = context.getBean(Orders.class);
                    orders.order();
                    orders.count();
                    assertThat(context.getBean(ServiceBranches.class)
                                    .handle("any", List.of("malformed"), List.of(), () -> true)
                                    .vote())
                            .isEmpty();

                    MeterRegistry registry = context.getBean(MeterRegistry.class);
                    await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(registry.getMeters())
                            .extracting(meter -> meter.getId().getName())
                            .containsAll(LATE_METERS));
                    meters = meters(registry);
                });
    }

    @Test
    void metersAreKept() {
        Released.METERS.isKeptBy(meters);
    }

    private static List<String> meters(MeterRegistry registry) {
        return registry.getMeters().stream()
                .map(Meter::getId)
                .filter(id -> id.getName().startsWith("distlock."))
                .map(id -> id.getName() + id.getTags().stream().map(Tag::getKey).toList())
                .distinct()
                .sorted()
                .toList();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({CommandsToSelf.class, DiscardingBroker.class})
    static class Application {

        @Bean
        MeterRegistry meterRegistry() {
            return new SimpleMeterRegistry();
        }

        @Bean
        Orders orders(ServiceBranches branches, TransactionalMessages messages) {
            return new Orders(branches, messages);
        }
    }

    record CommandsToSelf(ObjectProvider<ServiceBranches> branches) implements CommandSender {

        @Override
        public boolean reaches(String service) {
            return true;
        }

        @Override
        public RemoteCalls.Answer send(String service, RemoteCalls.Order command, Duration timeout) {
            return branches.getObject().execute(command);
        }
    }

    static class Orders {

        private final ServiceBranches branches;
        private final TransactionalMessages messages;

        Orders(ServiceBranches branches, TransactionalMessages messages) {
            this.branches = branches;
            this.messages = messages;
        }

        /** Calls its own service, which sends a message. */
        @DistributedLock("orders")
        @DistributedTransaction("order")
        public void order() {
            OutgoingBranch call = branches.open("shop", "announce", false).orElseThrow();
            ServiceBranches.Handled handled = CompletableFuture.supplyAsync(() -> branches.handle(
                            "announce",
                            List.of(call.context()),
                            call.writes().stream().toList(),
                            this::announce))
                    .join();
            call.responded(
                    handled.failure().isEmpty(),
                    "done",
                    handled.vote().stream().toList(),
                    handled.writes().stream().toList());
        }

        private boolean announce() {
            return !messages.send(KafkaMessage.of("orders", "placed")).isEmpty();
        }

        @DistributedLock(name = "counter", mode = LockMode.OPTIMISTIC)
        public void count() {}
    }
}
