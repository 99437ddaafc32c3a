package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/** Stock never responds, and only calls to it time out. A caller that waited for their rollback would never return. */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
class UnavailableServiceIT {

    private static final int BACKLOG = 1000;

    private static Cluster cluster;
    private static ServerSocket stock;
    private static ConfigurableApplicationContext account;
    private static ConfigurableApplicationContext order;

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.joining("order");
        stock = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        account = start("account", "spring.jpa.open-in-view=false");
        order = start("order", "distlock.txn.http.targets.account.url=" + Cluster.address(account));
    }

    @AfterAll
    static void stop() throws IOException {
        stock.close();
        cluster.close();
    }

    @Test
    void callerContinuesWhileAfterCompletionWaits() {
        CompletableFuture<Integer> status = new CompletableFuture<>();

        failOrder(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int outcome) {
                status.complete(outcome);
            }
        }));

        assertThat(status).isNotDone();
    }

    @Test
    void calledServiceRespondsWithoutWaitingForItsOwnCall() {
        assertThatThrownBy(() -> Cluster.inTransaction(
                        order, () -> order.getBean(Calls.class).post(Cluster.address(account) + "/stock")))
                .isInstanceOf(HttpServerErrorException.class);
    }

    @Test
    void sessionThatIsOpenInViewJoinsTheNextTransaction() {
        EntityManagerFactory factory = order.getBean(EntityManagerFactory.class);
        EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);

        try (EntityManager openInView = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(openInView));
            failOrder(() -> entities.persist(item("ordered")));
            new TransactionTemplate(order.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(status -> entities.persist(item("failure recorded")));
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }

        assertThat(cluster.jdbc("order")
                        .sql("SELECT sku FROM item")
                        .query(String.class)
                        .list())
                .containsExactly("failure recorded");
    }

    private static ConfigurableApplicationContext start(String service, String property) {
        return cluster.start(
                service,
                Application.class,
                property,
                "spring.jpa.hibernate.ddl-auto=create",
                "distlock.txn.http.targets.stock.url=" + stockUrl(),
                "distlock.txn.http.targets.stock.read-timeout=100ms",
                "distlock.txn.http.targets.stock.order-timeout=" + TestTimeout.NEVER,
                "distlock.txn.participants.timeout=" + TestTimeout.NEVER,
                "distlock.txn.completion-timeout=" + TestTimeout.NEVER,
                "distlock.txn.shutdown-timeout=100ms");
    }

    private static String stockUrl() {
        return "http://127.0.0.1:" + stock.getLocalPort();
    }

    private static void failOrder(Runnable before) {
        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> {
                    before.run();
                    order.getBean(Calls.class).callStock();
                }))
                .isInstanceOf(ResourceAccessException.class);
    }

    private static StockService.Item item(String sku) {
        StockService.Item item = new StockService.Item();
        item.sku = sku;
        return item;
    }

    @EnableAutoConfiguration
    @Import(Calls.class)
    static class Application {}

    @RestController
    static class Calls {

        private final RestClient client;

        Calls(RestClient.Builder builder) {
            this.client = builder.build();
        }

        @PostMapping("/stock")
        void callStock() {
            post(stockUrl() + "/calls/1");
        }

        void post(String url) {
            client.post().uri(url).retrieve().toBodilessEntity();
        }
    }
}
