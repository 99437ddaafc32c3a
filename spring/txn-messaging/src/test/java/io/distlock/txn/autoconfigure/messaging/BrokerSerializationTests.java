package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.Mockito.mock;

import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.micrometer.observation.ObservationRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.connection.SimpleRoutingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.mock.MockProducerFactory;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.kafka.support.converter.StringJacksonJsonMessageConverter;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;
import org.springframework.messaging.support.GenericMessage;

/** What happens to a message before it is stored. No broker is contacted. */
@Tag("slow")
class BrokerSerializationTests {

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final MessageSerializer serializer = new MessageSerializer(
            new MessageBrokers(List.of(new KafkaBroker(beans, false), new RabbitBroker(beans))),
            () -> ObservationRegistry.NOOP);

    @Test
    void kafkaRecordGoesThroughInterceptorsAndSerializers() {
        KafkaTemplate<Object, Object> template = kafka(
                "json",
                Map.of(
                        "value.serializer", JacksonJsonSerializer.class.getName(),
                        "interceptor.classes", TenantInterceptor.class.getName()));
        template.setProducerInterceptor(new TenantInterceptor());

        ProducerRecord<byte[], byte[]> record =
                stored(KafkaMessage.of("orders", "7", new Placed(7)).withPartition(2));

        assertThat(record.key()).asString(UTF_8).isEqualTo("7");
        assertThat(record.value()).asString(UTF_8).isEqualTo("{\"id\":7}");
        assertThat(record.partition()).isEqualTo(2);
        assertThat(record.headers())
                .extracting(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .containsExactly(
                        "distlock-message-id=id",
                        "tenant=Placed",
                        "tenant=Placed",
                        "__TypeId__=" + Placed.class.getName());
    }

    @Test
    void springMessageGoesThroughTheConverter() {
        kafka("converting", Map.of()).setMessageConverter(new StringJacksonJsonMessageConverter());

        ProducerRecord<byte[], byte[]> record = stored(KafkaMessage.of(
                "orders",
                new GenericMessage<>(new Placed(7), Map.of(KafkaHeaders.KEY, "k", KafkaHeaders.TIMESTAMP, 5L))));

        assertThat(record.key()).asString(UTF_8).isEqualTo("k");
        assertThat(record.timestamp()).isEqualTo(5);
        assertThat(record.value()).asString(UTF_8).isEqualTo("{\"id\":7}");
    }

    @Test
    void springMessageIsUnwrappedForRabbit() {
        beans.registerSingleton("plain", new RabbitTemplate(mock(ConnectionFactory.class)));

        StoredMessage stored =
                serializer.serialize(RabbitMessage.of("shop", "placed", new GenericMessage<>("text")), "id");

        assertThat(stored.fields().get("body"))
                .asBase64Decoded()
                .asString(UTF_8)
                .isEqualTo("text");
    }

    @Test
    void tombstoneKeepsItsNullValue() {
        kafka("plain", Map.of());

        assertThat(stored(KafkaMessage.of("orders", "7", null)).value()).isNull();
    }

    @Test
    void kafkaRecordsThatCouldNeverBeSentAreRejected() {
        kafka("small", Map.of("max.request.size", "1000"));
        kafka("partitioned", Map.of("partitioner.class", "com.example.ByRegion"));

        assertRejected(KafkaMessage.of("orders", "x"), "small, partitioned", "withTemplate()");
        assertRejected(KafkaMessage.of("orders", "x").withTemplate("typo"), "no KafkaTemplate bean named 'typo'");
        assertRejected(
                KafkaMessage.of("orders", new Placed(7)).withTemplate("small"), "StringSerializer cannot", "Placed");
        assertRejected(KafkaMessage.of("orders", "x".repeat(1000)).withTemplate("small"), "max.request.size is 1000");
        kafka("plain", Map.of());
        assertRejected(KafkaMessage.of("orders", "x".repeat(800_000)).withTemplate("plain"), "too large: it has 8000");
        assertRejected(KafkaMessage.of("orders", "x").withTemplate("partitioned"), "withPartition()");
        assertThatIllegalArgumentException().isThrownBy(() -> KafkaMessage.of("my orders", "x"));
    }

    @Test
    void rabbitMessagesThatCouldNeverBeSentAreRejected() {
        beans.registerSingleton("routing", new RabbitTemplate(new SimpleRoutingConnectionFactory()));
        beans.registerSingleton("plain", new RabbitTemplate(mock(ConnectionFactory.class)));
        RabbitMessage plain = RabbitMessage.of("shop", "placed", "x").withTemplate("plain");

        assertRejected(plain.withTemplate("routing"), "routing connection factory");
        assertRejected(RabbitMessage.of("shop", "placed", new Placed(7)).withTemplate("plain"), "Serializable");
        assertRejected(
                RabbitMessage.of("shop", "placed", new byte[800_000]).withTemplate("plain"), "it has 800000 bytes");
        assertRejected(plain.withHeader("big", "x".repeat(140_000)), "its headers have");
        assertRejected(plain.withHeader("n".repeat(300), "x"), "too long");
        assertThatIllegalArgumentException().isThrownBy(() -> RabbitMessage.of("shop", "é".repeat(128), "x"));
    }

    @Test
    void errorsForTestDoublesNameTheRecorder() {
        beans.registerSingleton(
                "mockFactory", new KafkaTemplate<>(new MockProducerFactory<>(() -> new MockProducer<>())));
        beans.registerSingleton("mockKafka", mock(KafkaTemplate.class));
        beans.registerSingleton("mockRabbit", mock(RabbitTemplate.class));

        assertRejected(KafkaMessage.of("orders", "x").withTemplate("mockFactory"), "@RecordMessages");
        assertRejected(KafkaMessage.of("orders", "x").withTemplate("mockKafka"), "@RecordMessages");
        assertRejected(
                KafkaMessage.of("orders", new GenericMessage<>("x")).withTemplate("mockKafka"), "@RecordMessages");
        assertRejected(RabbitMessage.of("shop", "placed", "x"), "@RecordMessages");
    }

    @Test
    void headersWithSpringsNamesKeepTheirValues() {
        kafka("kafka", Map.of());
        beans.registerSingleton("rabbit", new RabbitTemplate(mock(ConnectionFactory.class)));
        GenericMessage<String> payload = new GenericMessage<>("text");

        for (String name : List.of("id", "timestamp", "contentType")) {
            var record = stored(KafkaMessage.of("orders", payload).withHeader(name, "order-7"));
            StoredMessage rabbit = serializer.serialize(
                    RabbitMessage.of("shop", "placed", payload).withHeader(name, "order-7"), "id");

            assertThat(record.headers().lastHeader(name).value())
                    .asString(UTF_8)
                    .isEqualTo("order-7");
            assertThat(rabbit.fields().get("properties"))
                    .asBase64Decoded()
                    .asString(UTF_8)
                    .contains(name, "order-7");
        }
    }

    private KafkaTemplate<Object, Object> kafka(String name, Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(
                Map.of("key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class));
        config.putAll(settings);
        KafkaTemplate<Object, Object> template = new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(config));
        beans.registerSingleton(name, template);
        return template;
    }

    private ProducerRecord<byte[], byte[]> stored(KafkaMessage message) {
        StoredMessage stored = serializer.serialize(message, "id");
        return KafkaFields.toRecord(stored.destination(), stored.fields());
    }

    private void assertRejected(OutgoingMessage message, String... reasons) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> serializer.serialize(message, "id"))
                .withMessageContainingAll(reasons);
    }

    record Placed(int id) {}

    static final class TenantInterceptor implements ProducerInterceptor<Object, Object> {

        @Override
        public ProducerRecord<Object, Object> onSend(ProducerRecord<Object, Object> record) {
            record.headers()
                    .add("tenant", record.value().getClass().getSimpleName().getBytes(UTF_8));
            return record;
        }

        @Override
        public void close() {}

        @Override
        public void configure(Map<String, ?> configs) {}
    }
}
