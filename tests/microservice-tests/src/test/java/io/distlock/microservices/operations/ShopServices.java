package io.distlock.microservices.operations;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/** The application of every {@link ShopInstance}, and the controllers of the three services. */
@EnableAutoConfiguration
class ShopServices {

    static final String HAS_LEDGER = "shop.ledger";

    static List<Class<?>> sourcesOf(String service) {
        return List.of(
                ShopServices.class,
                switch (service) {
                    case Shop.ORDER -> Orders.class;
                    case Shop.STOCK -> Stock.class;
                    default -> Accounts.class;
                });
    }

    @Bean
    @Primary
    DataSource dataSource(ApplicationContext application, ShopInstance instance) throws Exception {
        return instance.login(instance.service()).dataSource(application);
    }

    @Bean
    @ConditionalOnBooleanProperty(HAS_LEDGER)
    DataSource ledger(ApplicationContext application, ShopInstance instance) throws Exception {
        return instance.login(ShopDatabases.LEDGER).dataSource(application);
    }

    @RestController
    static class Orders {

        private final JdbcClient jdbc;
        private final RestClient services;
        private final TransactionCoordinator coordinator;
        private final Shop shop;
        private final ShopInstance self;

        Orders(
                DataSource database,
                RestClient.Builder builder,
                TransactionCoordinator coordinator,
                Shop shop,
                ShopInstance self) {
            this.jdbc = JdbcClient.create(database);
            this.coordinator = coordinator;
            this.shop = shop;
            this.self = self;
            this.services = builder.requestInterceptor((request, body, execution) -> {
                        ShopInstance called = shop.acquire(request.getURI().getHost());
                        URI uri = self.route(called.address())
                                .resolve(request.getURI().getPath());
                        try {
                            return execution.execute(
                                    new HttpRequestWrapper(request) {
                                        @Override
                                        public URI getURI() {
                                            return uri;
                                        }
                                    },
                                    body);
                        } finally {
                            called.requestEnded();
                        }
                    })
                    .build();
        }

        /** Has no local transaction, whose connection would limit the concurrent calls to the size of the pool. */
        @DistributedTransaction
        @PostMapping("/orders/{id}/{item}/{account}/{price}")
        public void place(
                @PathVariable String id, @PathVariable int item, @PathVariable int account, @PathVariable int price) {
            services.post()
                    .uri("http://stock/shipments/{id}/{item}", id, item)
                    .retrieve()
                    .toBodilessEntity();
            services.post()
                    .uri("http://account/payments/{id}/{account}/{price}", id, account, price)
                    .retrieve()
                    .toBodilessEntity();
            shop.callsPrepared(id, coordinator.current().orElseThrow().id(), self);
            jdbc.sql("INSERT INTO purchase VALUES (?, ?)").params(id, price).update();
        }

        @ExceptionHandler
        ResponseEntity<String> failed(Exception failure) {
            return ResponseEntity.status(
                            failure instanceof HttpClientErrorException rejected
                                    ? rejected.getStatusCode()
                                    : HttpStatus.INTERNAL_SERVER_ERROR)
                    .body(failure + ", caused by " + failure.getCause());
        }
    }

    @RestController
    static class Stock {

        private final JdbcClient jdbc;
        private final Optional<JdbcClient> ledger;

        Stock(DataSource database, @Qualifier("ledger") Optional<DataSource> ledger) {
            this.jdbc = JdbcClient.create(database);
            this.ledger = ledger.map(JdbcClient::create);
        }

        @Transactional
        @PostMapping("/shipments/{id}/{item}")
        public void ship(@PathVariable String id, @PathVariable int item) {
            jdbc.sql("UPDATE item SET taken = taken + 1 WHERE id = ?")
                    .param(item)
                    .update();
            jdbc.sql("INSERT INTO shipment VALUES (?, ?)")
                    .params(id, ledger.isPresent())
                    .update();
            ledger.ifPresent(entries ->
                    entries.sql("INSERT INTO entry VALUES (?)").param(id).update());
        }

        /** Is called without a distributed transaction. */
        @Transactional
        @PostMapping("/inspections/{item}")
        public void inspect(@PathVariable int item) {
            jdbc.sql("UPDATE item SET inspected = inspected + 1 WHERE id = ?")
                    .param(item)
                    .update();
        }
    }

    @RestController
    static class Accounts {

        private final JdbcClient jdbc;

        Accounts(DataSource database) {
            this.jdbc = JdbcClient.create(database);
        }

        @Transactional
        @PostMapping("/payments/{id}/{account}/{price}")
        public void pay(@PathVariable String id, @PathVariable int account, @PathVariable int price) {
            jdbc.sql("INSERT INTO payment VALUES (?)").param(id).update();
            int debited = jdbc.sql("UPDATE account SET balance = balance - ? WHERE id = ? AND balance >= ?")
                    .params(price, account, price)
                    .update();
            if (debited == 0) {
                throw new ResponseStatusException(HttpStatus.PAYMENT_REQUIRED);
            }
        }
    }
}
