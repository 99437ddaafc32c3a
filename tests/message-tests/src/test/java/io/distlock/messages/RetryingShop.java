package io.distlock.messages;

import io.distlock.devservers.WorkerEvent;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.messaging.PublishHook;
import io.distlock.txn.messaging.TransactionalMessages;
import java.io.IOException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Both services, as a worker process. It stops the orders whose key begins with its {@code shop.instance}, until it reads any command. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({Stops.class, RetryingShop.Orders.class, RetryingShop.Endpoints.class, PublishHook.class})
class RetryingShop {

    public static void main(String[] arguments) throws IOException {
        ConfigurableApplicationContext context = SpringApplication.run(RetryingShop.class, arguments);
        context.getBean(PublishHook.class).set(context.getBean(Stops.class)::at);
        WorkerEvent.tell(System.out, "ready");
        while (System.in.read() >= 0) {
            context.getBean(Stops.class).release();
        }
        Runtime.getRuntime().halt(0);
    }

    static class Orders {

        @Autowired
        private JdbcClient jdbc;

        @Autowired
        private TransactionalMessages messages;

        @Autowired
        private TransactionCoordinator coordinator;

        @Autowired
        private RestClient.Builder clients;

        @Autowired
        private Stops stops;

        @Autowired
        private Environment environment;

        @Idempotent(name = "place", key = "#key")
        @DistributedTransaction
        @Transactional
        public int place(String key) {
            if (key.startsWith(environment.getRequiredProperty("shop.instance") + ":")) {
                stops.arm(coordinator.current().orElseThrow().id(), key);
            }
            int number = jdbc.sql("INSERT INTO journal (order_id) VALUES (?) RETURNING place")
                    .param(key)
                    .query(Integer.class)
                    .single();
            messages.send(Shop.message(environment, "orders", key));
            clients.build()
                    .post()
                    .uri(
                            environment.getRequiredProperty("distlock.txn.http.targets.warehouse.url") + "/stock/{key}",
                            key)
                    .retrieve()
                    .toBodilessEntity();
            stops.at("called", key);
            return number;
        }
    }

    @RestController
    static class Endpoints {

        @Autowired
        private Orders orders;

        @Autowired
        private JdbcClient jdbc;

        @Autowired
        private Stops stops;

        @PostMapping("/orders")
        public int place(@RequestHeader("Idempotency-Key") String key) {
            int number = orders.place(key);
            stops.at("responding", key);
            return number;
        }

        @PostMapping("/stock/{key}")
        @Transactional
        public void deduct(@PathVariable String key) {
            jdbc.sql("INSERT INTO journal (order_id) VALUES (?)").param(key).update();
        }
    }
}
