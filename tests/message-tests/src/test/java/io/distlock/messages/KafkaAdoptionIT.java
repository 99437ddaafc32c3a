package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Idempotent;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.support.converter.StringJacksonJsonMessageConverter;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The manual's recipe for an existing Kafka application, whose producers are upgraded after its consumers. */
class KafkaAdoptionIT {

    private static PostgresServer server;
    private static TestKafka broker;
    private static ConfigurableApplicationContext shop;

    private final JdbcTemplate jdbc = shop.getBean(JdbcTemplate.class);
    private final TransactionTemplate transaction = shop.getBean(TransactionTemplate.class);
    private final TransactionalMessages messages = shop.getBean(TransactionalMessages.class);

    @BeforeAll
    static void start() {
        server = PostgresServer.start(Map.of());
        server.createDatabase("stock");
        broker = new TestKafka();
        broker.declare("orders");
        broker.declare("replies");
        // Spring Cloud Stream is on the class path, and its serializers would override default properties.
        shop = new SpringApplicationBuilder(Application.class, OrderListener.class, Stock.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.config.name=none",
                        "spring.main.banner-mode=off",
                        "spring.application.name=stock",
                        "shop.excluded-packages=org.springframework.modulith,org.springframework.cloud,org.springframework.boot.integration",
                        "spring.datasource.url=" + server.jdbcUrl("stock"),
                        "spring.datasource.username=postgres",
                        "spring.kafka.bootstrap-servers=127.0.0.1:" + broker.port(),
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "distlock.initialize-schema=always",
                        "distlock.txn.idempotency.enabled=true",
                        "distlock.txn.messages.enabled=true")
                .run(
                        "--spring.kafka.consumer.value-deserializer=org.apache.kafka.common.serialization.StringDeserializer",
                        "--spring.kafka.producer.key-serializer=org.apache.kafka.common.serialization.StringSerializer",
                        "--spring.kafka.producer.value-serializer=org.springframework.kafka.support.serializer.JacksonJsonSerializer");
        shop.getBean(JdbcTemplate.class).execute("CREATE TABLE stock (sku TEXT PRIMARY KEY, free INT NOT NULL)");
    }

    @AfterAll
    static void stop() {
        shop.close();
        broker.close();
        server.close();
    }

    @Test
    void orderTakesEffectOnceWhicheverProducerSendsIt() throws Exception {
        jdbc.update("INSERT INTO stock VALUES ('tea', 10)");

        sendAsBefore(new Order("tea-1", "tea", 1));
        send(new Order("tea-1", "tea", 1));
        send(new Order("tea-2", "tea", 2));

        awaitReply("tea-2");
        assertThat(replies("tea-1")).containsExactly("\"RESERVED\"");
        assertThat(free("tea")).isEqualTo(7);
    }

    @Test
    void declineIsSentAndRemembered() throws Exception {
        jdbc.update("INSERT INTO stock VALUES ('rice', 0)");
        Order declined = new Order("rice-1", "rice", 1);
        sendAsBefore(declined);
        awaitReply("rice-1");
        jdbc.update("UPDATE stock SET free = 10 WHERE sku = 'rice'");

        send(declined);
        send(new Order("rice-2", "rice", 2));

        awaitReply("rice-2");
        assertThat(replies("rice-1")).containsExactly("\"SOLD_OUT\"");
        assertThat(shop.getBean(Stock.class).reserve(declined)).isEqualTo(Reply.SOLD_OUT);
        assertThat(free("rice")).isEqualTo(8);
    }

    @Test
    void transactionAroundACaughtDeclineLosesItsReply() {
        assertThatExceptionOfType(UnexpectedRollbackException.class)
                .isThrownBy(() -> transaction.executeWithoutResult(listener -> {
                    try {
                        transaction.executeWithoutResult(service -> {
                            throw new IllegalStateException("sold out");
                        });
                    } catch (IllegalStateException soldOut) {
                        messages.send(KafkaMessage.of("replies", "salt-1", Reply.SOLD_OUT));
                    }
                }));

        // A key keeps its order, so the first reply would arrive before this one.
        transaction.executeWithoutResult(status -> messages.send(KafkaMessage.of("replies", "salt-1", "later")));

        awaitReply("salt-1");
        assertThat(replies("salt-1")).containsExactly("\"later\"");
    }

    /** Sends as a producer without distlock does, and thus without a message ID. */
    private void sendAsBefore(Order order) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + broker.port());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new JacksonJsonSerializer<Order>())) {
            producer.send(new ProducerRecord<>("orders", order.sku(), order)).get();
        }
    }

    private void send(Order order) {
        transaction.executeWithoutResult(status -> messages.send(KafkaMessage.of("orders", order.sku(), order)));
    }

    private void awaitReply(String order) {
        await().atMost(TestTimeout.LIMIT).until(() -> !replies(order).isEmpty());
    }

    /** One entry for each message ID, because the outbox can deliver a reply twice. */
    private List<String> replies(String order) {
        return broker.received("replies").stream()
                .filter(reply -> order.equals(reply.key()))
                .distinct()
                .map(TestBroker.Received::body)
                .toList();
    }

    private Integer free(String sku) {
        return jdbc.queryForObject("SELECT free FROM stock WHERE sku = ?", Integer.class, sku);
    }

    record Order(String id, String sku, int pieces) {}

    enum Reply {
        RESERVED,
        SOLD_OUT
    }

    @EnableAutoConfiguration
    static class Application {

        @Bean
        StringJacksonJsonMessageConverter converter() {
            return new StringJacksonJsonMessageConverter();
        }
    }

    static class OrderListener {

        private final Stock stock;

        OrderListener(Stock stock) {
            this.stock = stock;
        }

        @KafkaListener(topics = "orders", groupId = "stock")
        public void onOrder(Order order) {
            stock.reserve(order);
        }
    }

    static class Stock {

        private final JdbcTemplate jdbc;
        private final TransactionalMessages messages;

        Stock(JdbcTemplate jdbc, TransactionalMessages messages) {
            this.jdbc = jdbc;
            this.messages = messages;
        }

        @Idempotent(name = "reserve", key = "#order.id")
        @Transactional
        public Reply reserve(Order order) {
            String sql = "UPDATE stock SET free = free - ? WHERE sku = ? AND free >= ?";
            int updated = jdbc.update(sql, order.pieces(), order.sku(), order.pieces());
            Reply reply = updated == 1 ? Reply.RESERVED : Reply.SOLD_OUT;
            messages.send(KafkaMessage.of("replies", order.id(), reply));
            return reply;
        }
    }
}
