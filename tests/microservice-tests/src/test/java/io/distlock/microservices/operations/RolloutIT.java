package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ForwardingService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Introduces distlock into three services while customers place orders. A deployment starts the new instance, serves orders with both, and
 * then drains the old one. {@code -Drollout.all=true} runs all six orders of deployment.
 */
@ExtendWith(OutputCaptureExtension.class)
class RolloutIT {

    private static final int CUSTOMERS = 3;
    private static final String REMAINS = "The changes of this call remain";

    @AutoClose
    private final Cluster cluster = Cluster.joining("order", "stock", "account");

    private final Map<String, ConfigurableApplicationContext> instances = new ConcurrentHashMap<>();
    private final ReadWriteLock draining = new ReentrantReadWriteLock(true);
    private final ScheduledExecutorService customers = Executors.newScheduledThreadPool(CUSTOMERS);
    private final AtomicInteger ids = new AtomicInteger();
    private final Set<String> placed = ConcurrentHashMap.newKeySet();
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    static Stream<List<String>> deployments() {
        return Stream.of(
                        List.of("order", "stock", "account"),
                        List.of("order", "account", "stock"),
                        List.of("stock", "order", "account"),
                        List.of("account", "order", "stock"),
                        List.of("stock", "account", "order"),
                        List.of("account", "stock", "order"))
                .limit(Boolean.getBoolean("rollout.all") ? 6 : 1);
    }

    @AfterEach
    void stopCustomers() throws InterruptedException {
        customers.shutdown();
        assertThat(customers.awaitTermination(TestTimeout.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("deployments")
    void rolloutLosesNothingAndRevertingItReportsEachChange(List<String> services, CapturedOutput output)
            throws InterruptedException {
        services.forEach(service -> instances.put(service, start(service, false)));
        for (int i = 0; i < CUSTOMERS; i++) {
            var unused = customers.scheduleWithFixedDelay(this::placeOrder, 0, 100, TimeUnit.MILLISECONDS);
        }
        awaitMore(placed::size);

        services.forEach(service -> deploy(service, true));
        awaitMore(placed::size);

        assertThat(failures.values()).allMatch(message -> message.contains("was not sent"));
        assertThat(failures.isEmpty()).isEqualTo(services.get(2).equals("order"));
        assertThat(output).doesNotContain(REMAINS);

        deploy("stock", false);
        awaitMore(() -> failedWith("was not sent").size());
        stopCustomers();
        cluster.awaitNothingPrepared();

        List<String> reported = failedWith(REMAINS);
        assertThat(ForwardingService.ids(cluster, "order")).containsExactlyInAnyOrderElementsOf(placed);
        assertThat(ForwardingService.ids(cluster, "account")).containsExactlyInAnyOrderElementsOf(placed);
        assertThat(ForwardingService.ids(cluster, "stock"))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(placed.stream(), reported.stream()).toList());
        assertThat(reported).isNotEmpty().allSatisfy(id -> assertThat(output)
                .containsPattern("WARN.*" + REMAINS + ".*POST /calls/" + id + "\\)"));
    }

    private ConfigurableApplicationContext start(String service, boolean distlock) {
        return cluster.start(
                service,
                ForwardingService.class,
                "callees=" + (service.equals("order") ? "stock,account" : ""),
                "distlock.txn.enabled=" + distlock,
                "distlock.txn.http.targets.stock.order-timeout=" + TestTimeout.LIMIT,
                "distlock.txn.http.targets.account.order-timeout=" + TestTimeout.LIMIT,
                "distlock.txn.shutdown-timeout=100ms");
    }

    private void deploy(String service, boolean distlock) {
        ConfigurableApplicationContext old = Objects.requireNonNull(instances.put(service, start(service, distlock)));
        awaitMore(ids::get);
        draining.writeLock().lock();
        try {
            cluster.awaitNothingPrepared();
            old.close();
        } finally {
            draining.writeLock().unlock();
        }
        awaitMore(ids::get);
    }

    private void placeOrder() {
        String id = Integer.toString(ids.incrementAndGet());
        draining.readLock().lock();
        try {
            Objects.requireNonNull(instances.get("order"))
                    .getBean(ForwardingService.Calls.class)
                    .place(id);
            placed.add(id);
        } catch (RuntimeException e) {
            failures.put(id, e.toString());
        } finally {
            draining.readLock().unlock();
        }
    }

    private List<String> failedWith(String text) {
        return failures.entrySet().stream()
                .filter(failure -> failure.getValue().contains(text))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void awaitMore(IntSupplier orders) {
        int before = orders.getAsInt();
        Cluster.eventually(() -> assertThat(orders.getAsInt()).isGreaterThan(before + 3 * CUSTOMERS));
    }
}
