package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.concurrent.Waits;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.core.RoutingKafkaTemplate;
import org.springframework.messaging.Message;

/** Kafka, with the converter, interceptors, serializers and settings of the application's templates. Thread-safe. */
final class KafkaBroker implements MessageBroker<KafkaMessage>, AutoCloseable {

    private final Templates<?> templates;
    private final ConfigurableListableBeanFactory beans;
    private final Map<Settings, KafkaSerializers> serializers = new ConcurrentHashMap<>();
    private final Map<ProducerFactory<?, ?>, KafkaSender> senders = new ConcurrentHashMap<>();
    private final KafkaWarnings warnings;

    /** The properties of a factory can change. Earlier serializers stay open, because another thread may be using them. */
    private record Settings(ProducerFactory<?, ?> factory, Map<String, Object> config) {}

    KafkaBroker(ConfigurableListableBeanFactory beans, boolean isOrdered) {
        this.templates = new Templates<>(KafkaTemplate.class, beans);
        this.beans = beans;
        this.warnings = new KafkaWarnings(isOrdered, ApplicationProblems.of(beans));
    }

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public Class<KafkaMessage> messageType() {
        return KafkaMessage.class;
    }

    @Override
    public StoredMessage serialize(KafkaMessage message, String id, Map<String, String> context) {
        String name = templates.nameOf(message.template());
        KafkaTemplate<?, ?> template = (KafkaTemplate<?, ?>) templates.get(name);
        ProducerRecord<Object, Object> plain = record(template, message, id, context);
        ProducerRecord<Object, Object> record =
                interceptorOf(template).map(own -> own.onSend(plain)).orElse(plain);
        ProducerFactory<?, ?> factory = factoryOf(template, record.topic());
        Map<String, Object> config = new HashMap<>(factory.getConfigurationProperties());
        ProducerRecord<byte[], byte[]> serialized = serializers
                .computeIfAbsent(
                        new Settings(factory, config),
                        settings -> new KafkaSerializers(factory, beans.getBeanClassLoader()))
                .serialize(record);
        warnings.checkCustomizations(name, template, factory);
        warnings.checkOrder(name, config, serialized);
        Map<String, String> fields = KafkaFields.of(serialized);
        ClusterIdentity cluster = senderOf(factory).cluster();
        return new StoredMessage(id, name(), name, serialized.topic(), cluster.addTo(fields));
    }

    @Override
    public void send(StoredMessage message) throws Exception {
        try {
            Waits.get(senderOf(message).start(message).result());
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    @Override
    public Optional<Publication> start(StoredMessage message) {
        return Optional.of(senderOf(message).start(message));
    }

    /** An unknown topic is the cause of a timeout. Permissions can differ between instances. */
    @Override
    public boolean isRejection(Throwable failure) {
        return failure instanceof RecordTooLargeException
                || failure instanceof RecordBatchTooLargeException
                || failure instanceof InvalidRecordException
                || failure instanceof InvalidTimestampException
                || failure instanceof InvalidTopicException
                || failure.getCause() instanceof UnknownTopicOrPartitionException;
    }

    @Override
    public void abort() {
        senders.values().forEach(KafkaSender::close);
    }

    @Override
    public void close() {
        senders.values().forEach(KafkaSender::close);
        serializers.values().forEach(KafkaSerializers::close);
    }

    private KafkaSender senderOf(StoredMessage message) {
        KafkaTemplate<?, ?> template = (KafkaTemplate<?, ?>) templates.get(message.template());
        return senderOf(factoryOf(template, message.destination()));
    }

    private KafkaSender senderOf(ProducerFactory<?, ?> factory) {
        return senders.computeIfAbsent(
                factory,
                key -> new KafkaSender(
                        key, new ConnectionOpener(beans.getBeanClassLoader()), ApplicationProblems.of(beans)));
    }

    private static ProducerRecord<Object, Object> record(
            KafkaTemplate<?, ?> template, KafkaMessage message, String id, Map<String, String> context) {
        ProducerRecord<?, ?> source = message.value() instanceof Message<?> spring
                ? Templates.required(template.getMessageConverter(), "The KafkaTemplate has no message converter")
                        .fromMessage(spring, message.topic())
                : new ProducerRecord<>(message.topic(), message.value());
        Headers headers = new RecordHeaders(source.headers().toArray());
        context.forEach((header, value) -> set(headers, header, value));
        message.headers().forEach((header, value) -> set(headers, header, value));
        set(headers, TransactionalMessages.MESSAGE_ID_HEADER, id);
        return new ProducerRecord<>(
                message.topic(), // not that of a header, which may be a copy from a received message
                message.partition() == null ? source.partition() : message.partition(),
                source.timestamp(),
                message.key() == null ? source.key() : message.key(),
                source.value(),
                headers);
    }

    private static void set(Headers headers, String name, Object value) {
        headers.remove(name)
                .add(
                        name,
                        value instanceof byte[] bytes ? bytes : value.toString().getBytes(UTF_8));
    }

    private static ProducerFactory<?, ?> factoryOf(KafkaTemplate<?, ?> template, String topic) {
        ProducerFactory<?, ?> factory = template instanceof RoutingKafkaTemplate routing
                ? routing.getProducerFactory(topic)
                : template.getProducerFactory();
        return Templates.required(factory, "The KafkaTemplate has no producer factory");
    }

    @SuppressWarnings("unchecked")
    private static Optional<ProducerInterceptor<Object, Object>> interceptorOf(KafkaTemplate<?, ?> template) {
        return Customizations.read(template, "producerInterceptor")
                .map(own -> (ProducerInterceptor<Object, Object>) own);
    }
}
