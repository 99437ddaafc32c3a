package io.distlock.messages;

import static io.distlock.messages.ReceiptTasks.RECEIPT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.kagkarlsson.scheduler.SchedulerClient;
import io.distlock.devservers.WorkerEvent;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Instant;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * Both services of {@link DurableWorkIT}, as a worker process that reads the commands {@code place <id> <handler>...} and {@code release}.
 * {@link Stops} describes the ids.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@Import({Stops.class, Webhooks.class, ReceiptTasks.class, InvoiceListener.class, DurableShop.Checkout.class})
class DurableShop {

    public static void main(String[] arguments) throws IOException {
        ConfigurableApplicationContext context = SpringApplication.run(DurableShop.class, arguments);
        Checkout checkout = context.getBean(Checkout.class);
        WorkerEvent.tell(System.out, "ready");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            if (line.equals("release")) {
                context.getBean(Stops.class).release();
            } else {
                List<String> words = List.of(line.split(" ", -1));
                new Thread(() -> place(checkout, words.get(1), words.subList(2, words.size())), line).start();
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static void place(Checkout checkout, String orderId, List<String> handlers) {
        try {
            checkout.place(orderId, handlers);
        } catch (RuntimeException e) {
            WorkerEvent.tell(System.out, "failed", "id", orderId, "cause", e);
        }
        WorkerEvent.tell(System.out, "returned", "id", orderId);
    }

    @RestController
    static class Checkout {

        @Autowired
        private SchedulerClient scheduler;

        @Autowired
        private ApplicationEventPublisher events;

        @Autowired
        private JdbcClient jdbc;

        @Autowired
        private RestClient.Builder clients;

        @Autowired
        private TransactionCoordinator coordinator;

        @Autowired
        private Stops stops;

        @Value("${distlock.txn.http.targets.warehouse.url}")
        private String warehouse;

        @DistributedTransaction
        @Transactional
        public void place(String orderId, List<String> handlers) {
            stops.arm(coordinator.current().orElseThrow().id(), orderId);
            store(orderId);
            for (String handler : handlers) {
                clients.build()
                        .post()
                        .uri(warehouse + "/{handler}/{order}", handler, orderId)
                        .retrieve()
                        .toBodilessEntity();
                WorkerEvent.tell(System.out, "called-" + handler, "id", orderId);
            }
            stops.at("called", orderId);
            if (orderId.contains(":rollback:")) {
                throw new IllegalStateException("rejected");
            }
        }

        @PostMapping("/pack/{orderId}")
        @Transactional
        public void pack(@PathVariable String orderId) {
            store(orderId);
        }

        @PostMapping("/label/{orderId}")
        @Transactional
        public void label(@PathVariable String orderId) {
            store("label-" + orderId);
        }

        @PostMapping("/label-if-absent/{orderId}")
        @Transactional
        public void labelIfAbsent(@PathVariable String orderId) {
            scheduler.scheduleIfNotExists(RECEIPT.instance("label-" + orderId).scheduledTo(Instant.now()));
        }

        private void store(String orderId) {
            jdbc.sql("INSERT INTO orders VALUES (?)").param(orderId).update();
            scheduler.scheduleBatch(List.of(RECEIPT.instance(orderId).scheduledTo(Instant.now())));
            events.publishEvent(new OrderPlaced(orderId));
        }
    }
}
