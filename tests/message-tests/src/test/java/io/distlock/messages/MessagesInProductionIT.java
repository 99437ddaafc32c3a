package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.ManualMigration;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Idempotent;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.support.converter.StringJacksonJsonMessageConverter;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.backoff.FixedBackOff;

/** Sends and consumes a message with the manual's migration and error handler. */
class MessagesInProductionIT {

    /** Spring Cloud Stream is on the class path, and its serializers would override default properties. */
    private static final String[] SERIALIZERS = {
        "--spring.kafka.consumer.value-deserializer=org.apache.kafka.common.serialization.StringDeserializer",
        "--spring.kafka.producer.key-serializer=org.apache.kafka.common.serialization.StringSerializer",
        "--spring.kafka.producer.value-serializer=org.springframework.kafka.support.serializer.JacksonJsonSerializer"
    };

    @Test
    void recordThatCannotBeConvertedWaitsForACorrectedConsumer(@TempDir Path home) throws Exception {
        Path migration = ManualMigration.create("transactions/messages-production.md", Idempotent.class, home);
        try (PostgresServer server = PostgresServer.start(Map.of());
                TestKafka broker = new TestKafka()) {
            broker.declare("orders");
            server.createDatabase("shop");
            JdbcTemplate jdbc = new JdbcTemplate(DatabaseUrl.dataSource(server.jdbcUrl("shop")));
            jdbc.execute(Files.readString(migration));
            jdbc.execute("CREATE TABLE shipment (sku TEXT)");

            try (ConfigurableApplicationContext shop = shop(server, broker).run(SERIALIZERS)) {
                AtomicInteger failures = new AtomicInteger();
                shop.getBean(DefaultErrorHandler.class)
                        .setRetryListeners((record, cause, attempt) -> failures.incrementAndGet());
                TransactionalMessages messages = shop.getBean(TransactionalMessages.class);
                shop.getBean(TransactionTemplate.class)
                        .executeWithoutResult(
                                status -> messages.send(KafkaMessage.of("orders", "tea", new Order("tea"))));

                await().atMost(TestTimeout.LIMIT).until(() -> failures.get() >= 2);
            }

            ConfigurableApplicationContext corrected =
                    shop(server, broker).sources(Conversion.class).run(SERIALIZERS);
            try (corrected) {
                await().atMost(TestTimeout.LIMIT)
                        .untilAsserted(() -> assertThat(jdbc.queryForList("SELECT sku FROM shipment", String.class))
                                .containsExactly("tea"));
            }
        }
    }

    private static SpringApplicationBuilder shop(PostgresServer server, TestKafka broker) {
        return new SpringApplicationBuilder(Application.class, Listener.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.config.name=none",
                        "spring.main.banner-mode=off",
                        "spring.application.name=order",
                        "shop.excluded-packages=org.springframework.modulith,org.springframework.cloud,org.springframework.boot.integration",
                        "spring.datasource.url=" + server.jdbcUrl("shop"),
                        "spring.datasource.username=postgres",
                        "spring.kafka.bootstrap-servers=127.0.0.1:" + broker.port(),
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "distlock.txn.idempotency.enabled=true",
                        "distlock.txn.messages.enabled=true");
    }

    record Order(String sku) {}

    @EnableAutoConfiguration
    static class Application {

        @Bean
        DefaultErrorHandler errorHandler() {
            var handler = new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
            handler.setClassifications(Map.of(), true); // also retry failed conversions
            return handler;
        }
    }

    static class Conversion {

        @Bean
        StringJacksonJsonMessageConverter converter() {
            return new StringJacksonJsonMessageConverter();
        }
    }

    static class Listener {

        private final JdbcTemplate jdbc;

        Listener(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @KafkaListener(topics = "orders", groupId = "shipments")
        @Idempotent(name = "ship", key = "#messageId")
        @Transactional(rollbackFor = Exception.class)
        public void ship(@Payload Order order, @Header(TransactionalMessages.MESSAGE_ID_HEADER) String messageId) {
            jdbc.update("INSERT INTO shipment VALUES (?)", order.sku());
        }
    }
}
