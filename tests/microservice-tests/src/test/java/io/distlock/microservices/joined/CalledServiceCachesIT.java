package io.distlock.microservices.joined;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.RestClient;

/** Cache code of a called service keeps its results inside a distributed transaction. */
class CalledServiceCachesIT {

    private static Cluster cluster;
    private static ConfigurableApplicationContext caller;
    private static ConfigurableApplicationContext service;
    private static CachingService.Stock stock;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        service = start("stock", "distlock.txn.recovery.interval=1h");
        caller = start("order", "distlock.txn.http.targets.stock.url=" + Cluster.address(service));
        stock = service.getBean(CachingService.Stock.class);
        // Stores serialized copies, as Redis does.
        service.getBean("plain", ConcurrentMapCacheManager.class).setStoreByValue(true);
    }

    private static ConfigurableApplicationContext start(String name, String setting) {
        cluster.jdbc(name)
                .sql("CREATE TABLE item (id INT PRIMARY KEY, free INT)")
                .update();
        for (int id = 1; id < 10; id++) {
            cluster.jdbc(name).sql("INSERT INTO item VALUES (?, 100)").param(id).update();
        }
        return cluster.start(
                name,
                CachingService.class,
                ServiceMode.JOINED.configuration(),
                "spring.datasource.url=" + cluster.url(name),
                setting);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void valueWithABidirectionalAssociationCanBeCached() throws Exception {
        Order order = new Order();
        order.lines.add(new Line(order));
        List<String> failures = new ArrayList<>();

        call(() -> {
            try {
                cache("plain").put("order", order);
            } catch (StackOverflowError e) {
                failures.add(e.toString());
            }
        });

        assertThat(failures).isEmpty();
    }

    @Test
    void entrySurvivesALaterChangeOfTheOriginalObject() throws Exception {
        call(() -> {
            stock.takeWithoutEviction(1);
            List<String> session = new ArrayList<>(List.of("user", "secret"));
            cache("plain").put("session", session);
            session.remove("secret");
        });

        assertThat(cache("plain").get("session")).isNotNull();
    }

    @Test
    void independentEvictionDiscardsAPostponedLookup() throws Exception {
        TransactionTemplate independent = new TransactionTemplate(service.getBean(PlatformTransactionManager.class));
        independent.setPropagationBehavior(Propagation.REQUIRES_NEW.value());
        List<Integer> seen = new ArrayList<>();

        call(() -> {
            stock.locally(() -> seen.add(stock.freeAware(2)));
            independent.executeWithoutResult(status -> stock.takeAware(2));
            stock.locally(() -> seen.add(stock.freeAware(2)));
        });
        seen.add(stock.freeAware(2));

        assertThat(seen).containsExactly(100, 99, 99);
    }

    @Test
    void evictionOfAnotherRequestDiscardsAPostponedLookup() throws Exception {
        List<Integer> seen = new ArrayList<>();

        call(() -> {
            stock.locally(() -> seen.add(stock.freeAware(3)));
            CompletableFuture.runAsync(() -> stock.takeAware(3)).join();
            stock.locally(() -> seen.add(stock.freeAware(3)));
        });
        seen.add(stock.freeAware(3));

        assertThat(seen).containsExactly(100, 99, 99);
    }

    @Test
    void readOnlyCallDoesNotCacheARowThatChangedBeforeTheOutcome() throws Exception {
        call(() -> {
            stock.locally(() -> stock.freeAware(4));
            CompletableFuture.runAsync(() -> stock.takeAware(4)).join();
        });

        assertThat(stock.freeAware(4)).isEqualTo(99);
    }

    @Test
    void evictionInAnAfterCommitCallbackIsApplied() throws Exception {
        cache("plain").put(6, 100);

        call(() -> {
            stock.takeWithoutEviction(6);
            afterCommit(() -> cache("plain").evict(6));
        });

        assertThat(cache("plain").get(6)).isNull();
    }

    @Test
    void putAfterAPostponedPutWins() throws Exception {
        call(() -> {
            stock.locally(() -> cache("aware").put("state", "first"));
            cache("aware").put("state", "second");
        });

        assertThat(cache("aware").get("state", String.class)).isEqualTo("second");
    }

    private static Cache cache(String manager) {
        return Objects.requireNonNull(
                service.getBean(manager, CacheManager.class).getCache("stock"));
    }

    private static void afterCommit(Runnable action) {
        stock.locally(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                action.run();
            }
        }));
    }

    /** Commits, and waits for the callbacks of the called service. */
    private static void call(Runnable work) throws Exception {
        CompletableFuture<Boolean> completed = new CompletableFuture<>();
        service.getBean(CachingService.Handler.class).work = () -> {
            work.run();
            afterCommit(() -> completed.complete(true));
        };
        caller.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), () -> caller.getBean(
                                RestClient.Builder.class)
                        .build()
                        .post()
                        .uri(Cluster.address(service) + "/work")
                        .retrieve()
                        .toBodilessEntity());
        Cluster.eventually(() -> assertThat(completed).isDone());
    }

    /** Compares all fields, as Lombok's {@code @Data} does. */
    private static final class Order implements Serializable {

        private static final long serialVersionUID = 1L;

        final ArrayList<Line> lines = new ArrayList<>();

        @Override
        public boolean equals(Object other) {
            return this == other || (other instanceof Order order && lines.equals(order.lines));
        }

        @Override
        public int hashCode() {
            return lines.size();
        }
    }

    private record Line(Order order) implements Serializable {}
}
