package io.distlock.browser;

import io.distlock.txn.DistributedTransaction;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Runs as the order service or the payment service. The transaction of an order stays open until a request approves the order. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ReviewedOrders.OrderController.class, ReviewedOrders.OrderService.class, ReviewedOrders.PaymentController.class
})
class ReviewedOrders {

    static final String STARTED = "The service has started";

    public static void main(String[] arguments) {
        SpringApplication.run(ReviewedOrders.class, arguments)
                .getBean(JdbcClient.class)
                .sql("CREATE TABLE orders (id VARCHAR(20))")
                .update();
        System.out.println(STARTED);
    }

    @RestController
    static class OrderController {

        private final Map<String, CompletableFuture<Void>> approvals = new ConcurrentHashMap<>();
        private final OrderService orders;

        OrderController(OrderService orders) {
            this.orders = orders;
        }

        @PostMapping("/orders/{id}")
        void place(@PathVariable String id) {
            new SimpleAsyncTaskExecutor().execute(() -> orders.placeWithReview(id, approval(id)));
        }

        @PostMapping("/orders/{id}/approval")
        void approve(@PathVariable String id) {
            approval(id).complete(null);
        }

        private CompletableFuture<Void> approval(String id) {
            return approvals.computeIfAbsent(id, key -> new CompletableFuture<>());
        }
    }

    static class OrderService {

        private final JdbcClient jdbc;
        private final RestClient payment;

        OrderService(
                JdbcClient jdbc,
                RestClient.Builder builder,
                @Value("${distlock.txn.http.targets.payment.url}") String url) {
            this.jdbc = jdbc;
            this.payment = builder.baseUrl(url).build();
        }

        @DistributedTransaction(timeout = "10m")
        @Transactional
        public void placeWithReview(String id, CompletableFuture<Void> approval) {
            jdbc.sql("INSERT INTO orders VALUES (?)").param(id).update();
            payment.post().uri("/payments/{id}", id).retrieve().toBodilessEntity();
            System.out.println(id + " awaits approval");
            approval.join();
        }
    }

    @RestController
    static class PaymentController {

        private final JdbcClient jdbc;

        PaymentController(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/payments/{id}")
        @Transactional
        public void pay(@PathVariable String id) {
            jdbc.sql("INSERT INTO orders VALUES (?)").param(id).update();
        }
    }
}
