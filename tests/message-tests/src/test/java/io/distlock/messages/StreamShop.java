package io.distlock.messages;

import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;
import org.springframework.transaction.annotation.Transactional;

/** An application with Spring Cloud Stream's Kafka binder, and the template of the manual's recipe. */
@EnableAutoConfiguration
class StreamShop {

    record Order(String sku, int pieces) {}

    private final TransactionalMessages messages;

    StreamShop(TransactionalMessages messages) {
        this.messages = messages;
    }

    @Bean(defaultCandidate = false)
    static KafkaTemplate<?, ?> outboxTemplate(ProducerFactory<?, ?> factory) {
        return new KafkaTemplate<>(
                factory,
                Map.of(
                        ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class,
                        ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, JacksonJsonSerializer.class));
    }

    @Transactional
    public void sendWithOwnTemplate(Order order) {
        messages.send(KafkaMessage.of("streamed", order.sku(), order).withTemplate("outboxTemplate"));
    }

    @Transactional
    public void sendWithDefaultTemplate(Order order) {
        messages.send(KafkaMessage.of("streamed", order.sku(), order));
    }
}
