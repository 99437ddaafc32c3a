package io.distlock.txn.autoconfigure.messaging;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageBuilder;
import org.springframework.amqp.core.MessagePostProcessor;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.connection.RoutingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.support.DefaultMessagePropertiesConverter;
import org.springframework.amqp.rabbit.support.MessagePropertiesConverter;
import org.springframework.amqp.support.SimpleAmqpHeaderMapper;
import org.springframework.amqp.support.converter.MessageConverter;
import org.springframework.amqp.support.converter.MessagingMessageConverter;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** RabbitMQ, with the converter, post processors and connections of the application's templates. Thread-safe. */
final class RabbitBroker implements MessageBroker<RabbitMessage>, AutoCloseable {

    private static final String BODY = "body";

    /** Stored only if false. Releases that predate this field ignore it. */
    private static final String MANDATORY = "mandatory";

    /** In AMQP's wire format, which keeps the types of header values. */
    private static final String PROPERTIES = "properties";

    /** The properties must fit in one frame; this is RabbitMQ's default {@code frame_max} without the framing. */
    private static final int PROPERTIES_BYTES_MAX = 131_072 - 8;

    private static final Set<String> TEMPLATE_METHODS = Set.of(
            "send",
            "convertAndSend",
            "convertMessageIfNecessary",
            "doSend",
            "nullSafeExchange",
            "nullSafeRoutingKey",
            "observeTheSend",
            "sendToRabbit");

    private final Templates<RabbitTemplate> templates;
    private final ConnectionOpener opener;
    private final Map<ConnectionFactory, RabbitSender> senders = new ConcurrentHashMap<>();
    private final Problems problems;
    private final Set<String> inspectedTemplates = ConcurrentHashMap.newKeySet();

    RabbitBroker(ConfigurableListableBeanFactory beans) {
        this.templates = new Templates<>(RabbitTemplate.class, beans);
        this.problems = ApplicationProblems.of(beans);
        this.opener = new ConnectionOpener(beans.getBeanClassLoader());
    }

    @Override
    public String name() {
        return "rabbit";
    }

    @Override
    public Class<RabbitMessage> messageType() {
        return RabbitMessage.class;
    }

    @Override
    public StoredMessage serialize(RabbitMessage message, String id, Map<String, String> context) {
        String name = templates.nameOf(message.template());
        RabbitTemplate template = templates.get(name);
        ConnectionFactory connections =
                Templates.required(template.getConnectionFactory(), "The RabbitTemplate has no connection factory");
        if (connections instanceof RoutingConnectionFactory) {
            throw new IllegalArgumentException(
                    ("RabbitTemplate '%s' has a routing connection factory, whose route is unknown when the message is delivered."
                                    + " Name a template for one broker with withTemplate()")
                            .formatted(name));
        }
        if (!inspectedTemplates.contains(name)) {
            reportSkipped(name, template);
            inspectedTemplates.add(name);
        }
        Message converted = convert(template, message, id, context);
        StoredMessage.requireStorable(message.exchange() + "/" + message.routingKey(), converted.getBody().length);
        AMQP.BasicProperties properties = propertiesConverterOf(template)
                .fromMessageProperties(converted.getMessageProperties(), template.getEncoding());
        Base64.Encoder base64 = Base64.getEncoder();
        Map<String, String> fields = new HashMap<>();
        fields.put(StoredMessage.ROUTING_KEY, message.routingKey());
        fields.put(PROPERTIES, base64.encodeToString(encode(properties)));
        fields.put(BODY, base64.encodeToString(converted.getBody()));
        if (!message.mandatory()) {
            fields.put(MANDATORY, "false");
        }
        ClusterIdentity cluster = senderOf(connections).cluster();
        return new StoredMessage(id, name(), name, message.exchange(), cluster.addTo(fields));
    }

    @Override
    public void send(StoredMessage message) throws Exception {
        Base64.Decoder base64 = Base64.getDecoder();
        AMQP.BasicProperties properties = decode(base64.decode(field(message, PROPERTIES)));
        boolean mandatory = Boolean.parseBoolean(message.fields().getOrDefault(MANDATORY, "true"));
        String exchange = message.destination();
        String routingKey = field(message, StoredMessage.ROUTING_KEY);
        RabbitSender sender = senderOf(templates.get(message.template()).getConnectionFactory());
        if (sender.publish(message, routingKey, mandatory, properties, base64.decode(field(message, BODY)))) {
            return;
        }
        DelayedExchange.Type type = DelayedExchange.mayDelay(exchange, properties)
                ? sender.typeOf(exchange)
                : DelayedExchange.Type.ORDINARY;
        if (type == DelayedExchange.Type.ORDINARY) {
            throw new RabbitRejectionException(
                    "The message is unroutable: no queue is bound to exchange '%s' for routing key '%s'"
                            .formatted(Printable.of(exchange), Printable.of(routingKey)));
        }
        if (type == DelayedExchange.Type.UNKNOWN) {
            problems.report(
                    MessageProblem.DELAYED_UNROUTABLE, Printable.of(exchange), new Detail(Printable.of(routingKey)));
        }
    }

    /** The broker closes the channel for a missing exchange or an oversized message. Permissions can differ between instances. */
    @Override
    public boolean isRejection(Throwable failure) {
        return failure instanceof RabbitRejectionException
                || (failure instanceof ShutdownSignalException signal
                        && signal.getReason() instanceof AMQP.Channel.Close close
                        && (close.getReplyCode() == AMQP.NOT_FOUND
                                || close.getReplyCode() == AMQP.PRECONDITION_FAILED));
    }

    @Override
    public void close() {
        senders.values().forEach(RabbitSender::close);
    }

    private RabbitSender senderOf(ConnectionFactory factory) {
        return senders.computeIfAbsent(factory, key -> new RabbitSender(key, opener, problems));
    }

    /** The broker rejects a user ID other than that of the connection, and the instance that delivers can have another one. */
    private void reportSkipped(String name, RabbitTemplate template) {
        String replacement = "a before-publish post processor";
        Customizations.reportOverrides(
                problems, name, Customizations.overrides(template, TEMPLATE_METHODS), replacement);
        if (Customizations.read(template, "userIdExpression").isPresent()) {
            problems.report(MessageProblem.SETTING_SKIPPED, name, "its userIdExpression", replacement);
        }
    }

    private static MessagePropertiesConverter propertiesConverterOf(RabbitTemplate template) {
        return Customizations.read(template, "messagePropertiesConverter")
                .map(MessagePropertiesConverter.class::cast)
                .orElseGet(DefaultMessagePropertiesConverter::new);
    }

    private static Message convert(
            RabbitTemplate template, RabbitMessage message, String id, Map<String, String> context) {
        Message converted = toMessage(template, message.payload());
        MessageProperties properties = converted.getMessageProperties();
        context.forEach(properties::setHeader);
        message.headers().forEach(properties::setHeader);
        properties.setHeader(TransactionalMessages.MESSAGE_ID_HEADER, id);
        if (properties.getMessageId() == null) {
            properties.setMessageId(id);
        }
        if (properties.getDeliveryMode()
                == null) { // as in a received message, which would not survive a broker restart
            properties.setDeliveryMode(MessageProperties.DEFAULT_DELIVERY_MODE);
        }
        Collection<MessagePostProcessor> processors =
                Objects.requireNonNullElse(template.getBeforePublishPostProcessors(), List.of());
        for (MessagePostProcessor processor : processors) {
            converted = processor.postProcessMessage(converted, null, message.exchange(), message.routingKey());
        }
        return converted;
    }

    private static Message toMessage(RabbitTemplate template, Object payload) {
        if (payload instanceof Message given) {
            return MessageBuilder.fromClonedMessage(given).build();
        }
        MessageConverter converter = payload instanceof org.springframework.messaging.Message<?>
                ? new MessagingMessageConverter(template.getMessageConverter(), new SimpleAmqpHeaderMapper())
                : template.getMessageConverter();
        return converter.toMessage(payload, new MessageProperties());
    }

    private static byte[] encode(AMQP.BasicProperties properties) {
        byte[] encoded;
        try {
            encoded = properties.toFrame(0, 0).getPayload();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (encoded.length > PROPERTIES_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "The message is too large: its headers have %d bytes, and the limit is %d"
                            .formatted(encoded.length, PROPERTIES_BYTES_MAX));
        }
        return encoded;
    }

    private static AMQP.BasicProperties decode(byte[] encoded) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
        in.skipNBytes(Short.BYTES); // the class id
        return new AMQP.BasicProperties(in);
    }

    private static String field(StoredMessage message, String name) {
        return Objects.requireNonNull(message.fields().get(name), name);
    }
}
