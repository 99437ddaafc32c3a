package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;
import org.springframework.transaction.support.TransactionTemplate;

class KafkaMessagesIT extends MessagesContract<TestKafka> {

    private static final StreamShop.Order TEA = new StreamShop.Order("tea", 3);
    private static final String TEA_AS_JSON = "{\"sku\":\"tea\",\"pieces\":3}";
    private static final String ENCODED_TWICE = MessageProblem.BINDER_SERIALIZER.tag();

    @Override
    TestKafka startBroker() {
        return new TestKafka();
    }

    @Override
    Class<?> consumer() {
        return Shipments.class;
    }

    /** The producer refuses one message, and the broker another one while its successor is on the way. */
    @Test
    void undeliverableMessagesDelayOnlyTheirOwnKeys() throws Exception {
        broker.declare("poisoned");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + broker.port()))) {
            AlterConfigOp limit =
                    new AlterConfigOp(new ConfigEntry("max.message.bytes", "50000"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "poisoned"), List.of(limit)))
                    .all()
                    .get();
        }
        try {
            List<String> healthy =
                    IntStream.range(0, 40).mapToObj(i -> "healthy-" + i).toList();
            send(List.of(KafkaMessage.of("poisoned", "warm", "healthy-first")));
            deployment.awaitQuiet();

            send(List.of(
                    KafkaMessage.of("poisoned", "lost", "a").withPartition(7),
                    KafkaMessage.of("poisoned", "lost", "b")));
            send(List.of(
                    KafkaMessage.of("poisoned", "big", "x".repeat(99_000)), KafkaMessage.of("poisoned", "big", "c")));
            send(healthy.stream()
                    .map(value -> KafkaMessage.of("poisoned", value, value))
                    .toList());

            awaitUndelivered("Partition 7");
            awaitUndelivered("RecordTooLarge");
            await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(broker.received("poisoned"))
                    .extracting(TestBroker.Received::body)
                    .containsAll(healthy));
            assertThat(broker.received("poisoned"))
                    .allMatch(message -> message.body().startsWith("healthy"));
        } finally {
            deployment
                    .database(Deployment.ORDER)
                    .sql("DELETE FROM distlock_txn_message")
                    .update();
            order.close();
            order = Shop.start(deployment.arguments(Deployment.ORDER, broker.arguments(broker.port())));
        }
    }

    /** A producer with these settings would block until the partition exists. */
    @Test
    void messageThatWaitsForItsPartitionDelaysNoOtherKey() throws Exception {
        broker.declare("narrow");
        ProducerFactory<?, ?> factory = order.getBean(ProducerFactory.class);
        Map<String, Object> patient = Map.of("max.block.ms", TestTimeout.NEVER.toMillis());
        order.getBeanFactory().registerSingleton("patient", new KafkaTemplate<>(factory, patient));
        List<String> keys = IntStream.range(0, 40).mapToObj(i -> "key-" + i).toList();
        try {
            send(List.of(
                    KafkaMessage.of("narrow", "early", "a").withPartition(7).withTemplate("patient")));
            keys.forEach(key -> send(List.of(KafkaMessage.of("narrow", key, "b").withTemplate("patient"))));

            await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(broker.received("narrow"))
                    .extracting(TestBroker.Received::key)
                    .containsAll(keys));
        } finally {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + broker.port()))) {
                admin.createPartitions(Map.of("narrow", NewPartitions.increaseTo(8)))
                        .all()
                        .get();
            }
            deployment.awaitQuiet();
            ((DefaultSingletonBeanRegistry) order.getBeanFactory()).destroySingleton("patient");
        }
    }

    @Test
    void interceptorStoresTheOpenTelemetryContextOfTheSender() {
        broker.declare("traced");
        ProducerFactory<?, ?> factory = order.getBean(ProducerFactory.class);
        Map<String, Object> settings = Map.of("interceptor.classes", TraceInterceptor.class.getName());
        order.getBeanFactory().registerSingleton("tracing", new KafkaTemplate<>(factory, settings));
        SpanContext span =
                SpanContext.create("a".repeat(32), "b".repeat(16), TraceFlags.getSampled(), TraceState.getDefault());
        try {
            Context.root()
                    .with(Span.wrap(span))
                    .wrap(() -> send(List.of(KafkaMessage.of("traced", "a").withTemplate("tracing"))))
                    .run();
            deployment.awaitQuiet();

            assertThat(broker.received("traced"))
                    .extracting(message -> message.headers().get("traceparent"))
                    .containsExactly("00-%s-%s-01".formatted(span.getTraceId(), span.getSpanId()));
        } finally {
            ((DefaultSingletonBeanRegistry) order.getBeanFactory()).destroySingleton("tracing");
        }
    }

    private void send(List<KafkaMessage> messages) {
        order.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> messages.forEach(order.getBean(TransactionalMessages.class)::send));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void separateTemplateLeavesCloudStreamBindingsIntact(CapturedOutput output) {
        broker.declare("streamed");
        try (ConfigurableApplicationContext context = streamShop("recipe").run()) {
            StreamShop shop = context.getBean(StreamShop.class);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> shop.sendWithDefaultTemplate(TEA))
                    .withMessageContainingAll("Spring Cloud Stream", "withTemplate()")
                    .withMessageNotContaining("Set spring.kafka.producer");

            shop.sendWithOwnTemplate(TEA);
            context.getBean(StreamBridge.class).send("streamed", TEA);

            awaitBodies("streamed", TEA_AS_JSON, 2);
            assertThat(output).doesNotContain(ENCODED_TWICE);
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void jsonSerializerThatCloudStreamInheritsIsReported(CapturedOutput output) {
        broker.declare("encoded");
        try (ConfigurableApplicationContext context = streamShop("inherited")
                .run("--spring.kafka.producer.value-serializer=" + JacksonJsonSerializer.class.getName())) {
            context.getBean(StreamBridge.class).send("encoded", TEA);

            awaitBodies("encoded", "\"eyJza3UiOiJ0ZWEiLCJwaWVjZXMiOjN9\"", 1);
            assertThat(output).containsOnlyOnce(ENCODED_TWICE);
        }
    }

    private void awaitBodies(String topic, String body, int count) {
        await().atMost(TestTimeout.LIMIT).until(() -> broker.received(topic).size() >= count);
        assertThat(broker.received(topic)).extracting(TestBroker.Received::body).containsOnly(body);
    }

    /** Does not read application.yml, which turns the binder off. */
    private SpringApplicationBuilder streamShop(String database) {
        return new SpringApplicationBuilder(StreamShop.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.config.name=none",
                        "spring.main.banner-mode=off",
                        "shop.excluded-packages=org.springframework.modulith",
                        "spring.datasource.url=" + deployment.createDatabase(database),
                        "spring.datasource.username=postgres",
                        "spring.kafka.bootstrap-servers=127.0.0.1:" + broker.port(),
                        "distlock.initialize-schema=always",
                        "distlock.txn.messages.enabled=true");
    }
}
