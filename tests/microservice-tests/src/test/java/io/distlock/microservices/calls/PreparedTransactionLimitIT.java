package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.microservices.Cluster;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** An initiator that holds no connection, against a PostgreSQL server with room for few prepared transactions. */
@ExtendWith(OutputCaptureExtension.class)
class PreparedTransactionLimitIT {

    private static final int FREE_SLOTS = 4;

    private static Cluster cluster;
    private static Checkout checkout;
    private static URI stock;

    private final ExecutorService callers = Executors.newCachedThreadPool();

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("order", "stock");
        cluster.jdbc("stock").sql("CREATE TABLE sale (n INT)").update();
        stock = Cluster.address(cluster.start("stock", Stock.class));
        ConfigurableApplicationContext order =
                cluster.start("order", Order.class, "distlock.txn.completion-timeout=2m");
        checkout = order.getBean(Checkout.class);
        Cluster.eventually(() ->
                assertThat(order.getBean(TargetInstances.class).of("stock")).contains(stock));

        int slots = cluster.jdbc("other")
                .sql("SHOW max_prepared_transactions")
                .query(Integer.class)
                .single();
        IntStream.range(FREE_SLOTS, slots).forEach(slot -> cluster.jdbc("other")
                .sql("BEGIN; PREPARE TRANSACTION 'other-%d'".formatted(slot))
                .update());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void stopCallers() {
        callers.shutdown();
    }

    @Test
    void errorNamesTheSettingAndTheConcurrencyLimit(CapturedOutput output) throws Exception {
        AtomicInteger prepared = new AtomicInteger();
        CompletableFuture<Void> mayCommit = new CompletableFuture<>();
        List<Future<?>> open = IntStream.range(0, FREE_SLOTS)
                .<Future<?>>mapToObj(i -> callers.submit(() -> checkout.place(() -> {
                    prepared.incrementAndGet();
                    mayCommit.join();
                })))
                .toList();
        try {
            Cluster.eventually(() -> assertThat(prepared).hasValue(FREE_SLOTS));

            assertThatException().isThrownBy(() -> checkout.place(() -> {}));
        } finally {
            mayCommit.complete(null);
        }

        for (Future<?> order : open) {
            order.get();
        }
        assertThat(output)
                .contains(
                        "Set max_prepared_transactions", "@ConcurrencyLimit", DatabaseProblem.TOO_MANY_PREPARED.tag());
    }

    @Test
    void concurrencyLimitQueuesTheOtherOrders() throws Exception {
        int before = sales();
        Callable<Object> order = Executors.callable(checkout::placeWithLimit);

        for (Future<?> placed : callers.invokeAll(Collections.nCopies(50, order))) {
            placed.get();
        }

        assertThat(sales()).isEqualTo(before + 50);
    }

    private static int sales() {
        return cluster.jdbc("stock")
                .sql("SELECT count(*) FROM sale")
                .query(Integer.class)
                .single();
    }

    static class Checkout {

        private final RestClient http;

        Checkout(RestClient.Builder http) {
            this.http = http.build();
        }

        @DistributedTransaction(timeout = "10m")
        public void place(Runnable afterCall) {
            sell();
            afterCall.run();
        }

        @ConcurrencyLimit(FREE_SLOTS)
        @DistributedTransaction(timeout = "10m")
        public void placeWithLimit() {
            sell();
        }

        private void sell() {
            http.post().uri(stock + "/sales").retrieve().toBodilessEntity();
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @EnableResilientMethods
    @Import(Checkout.class)
    static class Order {}

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @RestController
    static class Stock {

        private final JdbcTemplate jdbc;

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/sales")
        void sell() {
            jdbc.update("INSERT INTO sale VALUES (1)");
        }
    }
}
