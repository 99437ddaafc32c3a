package io.distlock.benchmarks.faults;

import io.distlock.benchmarks.application.Applications;
import io.distlock.devservers.WorkerEvent;
import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import java.io.IOException;
import java.io.OutputStream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** One instance of the order or stock service. It also runs on the classes of a release, so it may use only released API. */
final class ServiceMain {

    static final String ORDERS = "orders";
    static final String STOCK = "stock";

    /** The header in which an order instance sends its port, so that a fault can select the instance. */
    static final String CALLER_PORT = "Caller-Port";

    private ServiceMain() {}

    /** Takes the name of the service, followed by Spring Boot arguments. */
    public static void main(String... arguments) throws IOException {
        String service = arguments[0];
        Applications.withRedis(service.equals(ORDERS) ? Orders.class : Stock.class)
                .web(WebApplicationType.SERVLET)
                .properties(
                        "spring.application.name=" + service,
                        "distlock.store=redis",
                        "distlock.txn.services=orders,stock",
                        "distlock.txn.secret=one that all services of this benchmark share")
                .run(arguments);
        WorkerEvent.tell(System.out, "ready");

        System.in.transferTo(OutputStream.nullOutputStream()); // returns if the benchmark dies
        Runtime.getRuntime().halt(1);
    }

    @EnableAutoConfiguration
    @RestController
    static class Orders {

        private final JdbcTemplate jdbc;
        private final RestClient stock;

        Orders(JdbcTemplate jdbc, RestClient.Builder http, Environment environment) {
            this.jdbc = jdbc;
            this.stock = http.baseUrl(environment.getRequiredProperty("distlock.txn.http.targets.stock.url"))
                    .defaultHeader(CALLER_PORT, environment.getRequiredProperty("server.port"))
                    .build();
        }

        /** Returns the time of the sale, from the monotonic clock that the processes of one machine share. */
        @PostMapping("/orders/{id}")
        @DistributedLock(name = "item")
        @DistributedTransaction
        public long place(@PathVariable String id) {
            long soldAtNanos = System.nanoTime();
            jdbc.update("INSERT INTO sale VALUES (?)", id);
            stock.post().uri("/sales/{id}", id).retrieve().toBodilessEntity();
            return soldAtNanos;
        }
    }

    @EnableAutoConfiguration
    @RestController
    static class Stock {

        private final JdbcTemplate jdbc;

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        /** Reads the count before writing it, which loses an update if the caller's lock ends before the commit. */
        @PostMapping("/sales/{id}")
        @Transactional
        public void sell(@PathVariable String id) {
            jdbc.update("UPDATE item SET sold = ?", jdbc.queryForObject("SELECT sold + 1 FROM item", Long.class));
            jdbc.update("INSERT INTO sale VALUES (?)", id);
        }
    }
}
