package io.distlock.messages;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/** Each service of a {@link ReplicatedShop}. It adds an order to a total, writes an entry for it, and sends a message. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({Bookkeeper.Books.class, Bookkeeper.Orders.class})
class Bookkeeper {

    static final String ORDER = "order";
    static final String STOCK = "stock";
    static final String ACCOUNT = "account";
    static final List<String> SERVICES = List.of(ORDER, STOCK, ACCOUNT);

    /** Orders with this key or a lower one send no messages. */
    static final int SILENT_KEY = 0;

    /** Runs in each service after the last write of an order. */
    interface AfterWrite {

        void reached(String service, Order order);
    }

    /**
     * An order.
     *
     * @param key the total that it changes in each service, and the key of its messages
     * @param declinedBy the service that declines it after all of its own work, or an empty string
     */
    record Order(String id, int key, int amount, String declinedBy) {}

    static final class DeclinedException extends ResponseStatusException {

        private static final long serialVersionUID = 1L;

        DeclinedException() {
            super(HttpStatus.CONFLICT);
        }
    }

    static class Orders {

        private final Books books;
        private final List<RestClient> services;

        Orders(Books books, RestClient.Builder clients, Environment environment) {
            this.books = books;
            this.services = List.of(STOCK, ACCOUNT).stream()
                    .map(name -> environment.getRequiredProperty("distlock.txn.http.targets." + name + ".url"))
                    .map(url -> clients.clone().baseUrl(url).build())
                    .toList();
        }

        @DistributedTransaction
        public void place(Order order) {
            books.book(order);
            try {
                services.forEach(service ->
                        service.post().uri("/entries").body(order).retrieve().toBodilessEntity());
            } catch (HttpClientErrorException.Conflict e) {
                throw new DeclinedException();
            }
            if (order.declinedBy().equals(ORDER)) {
                throw new DeclinedException();
            }
        }
    }

    @RestController
    static class Books {

        private final JdbcClient jdbc;
        private final TransactionalMessages messages;
        private final AfterWrite afterWrite;
        private final String service;
        private final String topic;

        Books(JdbcClient jdbc, TransactionalMessages messages, AfterWrite afterWrite, Environment environment) {
            this.jdbc = jdbc;
            this.messages = messages;
            this.afterWrite = afterWrite;
            this.service = environment.getRequiredProperty("spring.application.name");
            this.topic = environment.getRequiredProperty("shop.topic");
        }

        @PostMapping("/entries")
        @Transactional
        public void accept(@RequestBody Order order) {
            book(order);
            if (order.declinedBy().equals(service)) {
                throw new DeclinedException();
            }
        }

        /** The row lock orders the transactions of a key, so its version numbers are the order that the broker must see. */
        @Transactional
        public void book(Order order) {
            jdbc.sql("UPDATE total SET amount = amount + ?, version = version + 1 WHERE id = ?")
                    .params(order.amount(), order.key())
                    .update();
            jdbc.sql("INSERT INTO entry SELECT ?, id, version, ? FROM total WHERE id = ?")
                    .params(order.id(), order.amount(), order.key())
                    .update();
            if (order.key() > SILENT_KEY) {
                messages.send(KafkaMessage.of(topic, Integer.toString(order.key()), order.id()));
            }
            afterWrite.reached(service, order);
        }
    }
}
