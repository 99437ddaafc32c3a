package io.distlock.txn.autoconfigure.messaging;

import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.messaging.MessageTables;
import io.distlock.txn.messaging.RocketMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TopicQueues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.rocketmq.client.Validators;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** RocketMQ, with the converter, queue selector and producer of the application's templates. Thread-safe. */
final class RocketBroker implements MessageBroker<RocketMessage> {

    private static final String TEMPLATE_REMEDY =
            "rocketmq-spring-boot-starter creates a RocketMQTemplate that can send if rocketmq.name-server and"
                    + " rocketmq.producer.group are set. The settings of Spring Cloud Stream's binder do not count";

    private final Templates<RocketMQTemplate> templates;
    private final MessageTables tables;
    private final RocketWarnings warnings;

    /** By template and topic. */
    private final Map<List<String>, RocketQueues> queues = new ConcurrentHashMap<>();

    private final Set<List<String>> fifoTopics = ConcurrentHashMap.newKeySet();

    RocketBroker(ConfigurableListableBeanFactory beans, MessageTables tables) {
        this.templates = new Templates<>(RocketMQTemplate.class, beans, TEMPLATE_REMEDY);
        this.tables = tables;
        this.warnings = new RocketWarnings(tables.messages().isOrdered(), ApplicationProblems.of(beans));
    }

    @Override
    public String name() {
        return "rocket";
    }

    @Override
    public Class<RocketMessage> messageType() {
        return RocketMessage.class;
    }

    @Override
    public StoredMessage serialize(RocketMessage message, String id, Map<String, String> context) {
        String name = templates.nameOf(message.template());
        RocketMQTemplate template = templates.get(name);
        DefaultMQProducer producer = producerOf(template);
        warnings.check(name, template);

        Message converted = RocketConversion.convert(template, message, id, context);
        Map<String, String> fields = RocketFields.of(converted, message.key());
        if (fields.containsKey(StoredMessage.KEY)) {
            warnings.checkOrder(name, template);
        }
        try {
            Validators.checkMessage(converted, producer);
        } catch (MQClientException e) {
            throw new IllegalArgumentException("The RocketMQ producer refuses the message: " + e.getErrorMessage(), e);
        }
        return new StoredMessage(id, name(), name, message.topic(), fields);
    }

    /** A proxy requires a message group for a FIFO topic, and rejects one for other topics. Only its rejection reveals the type. */
    @Override
    public void send(StoredMessage stored) throws Exception {
        List<String> topic = List.of(stored.template(), stored.destination());
        boolean isFifo = fifoTopics.contains(topic);
        try {
            sendAs(stored, isFifo);
        } catch (MQClientException | MQBrokerException e) {
            if (!isOfWrongType(e)) {
                throw e;
            }
            sendAs(stored, !isFifo);
            var unused = isFifo ? fifoTopics.remove(topic) : fifoTopics.add(topic);
        }
    }

    /** The response has no code of its own. */
    private static boolean isOfWrongType(Exception failure) {
        String text = String.valueOf(failure instanceof MQClientException ? failure.getCause() : failure);
        return text.contains("TopicMessageType validate failed") && text.contains("type is FIFO");
    }

    /** The overloads with a timeout bypass the producer's batching. Those with a selector do not retry on another queue. */
    private void sendAs(StoredMessage stored, boolean isFifo) throws Exception {
        RocketMQTemplate template = templates.get(stored.template());
        DefaultMQProducer producer = producerOf(template);
        Message message = isFifo ? RocketFields.toFifoMessage(stored) : RocketFields.toMessage(stored);
        String key = stored.fields().get(StoredMessage.KEY);

        SendResult result;
        if (key == null) {
            result = producer.send(message, producer.getSendMsgTimeout());
        } else if (tables.messages().isOrdered()) {
            result = sendInOrder(template, queuesOf(stored), message, key);
        } else {
            result = producer.send(message, template.getMessageQueueSelector(), key, producer.getSendMsgTimeout());
        }
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException(
                    "The broker answered %s, so it can still lose the message".formatted(result.getSendStatus()));
        }
    }

    /** A topic without a route is no rejection, because the name server also reports that while all of its brokers are down. */
    @Override
    public boolean isRejection(Throwable failure) {
        Throwable answer = failure instanceof MQClientException ? failure.getCause() : failure;
        return answer instanceof MQBrokerException refusal
                && (refusal.getResponseCode() == ResponseCode.MESSAGE_ILLEGAL
                        || refusal.getResponseCode() == ResponseCode.TOPIC_NOT_EXIST);
    }

    /** Also tries a broker that is not listed, because the client's list can be 30 s old. */
    private static SendResult sendInOrder(RocketMQTemplate template, RocketQueues all, Message message, String key)
            throws MQClientException, RemotingException, MQBrokerException, InterruptedException {
        AtomicReference<MessageQueue> selected = new AtomicReference<>();
        MessageQueueSelector selector = (listed, copy, argument) -> {
            selected.set(template.getMessageQueueSelector().select(all.complete(listed), copy, argument));
            return selected.get();
        };
        DefaultMQProducer producer = template.getProducer();
        try {
            return producer.send(message, selector, key, producer.getSendMsgTimeout());
        } catch (MQClientException | RemotingException | MQBrokerException e) {
            Optional<String> absence = Optional.ofNullable(selected.get()).flatMap(all::absenceOf);
            if (absence.isPresent()) {
                throw new IllegalStateException(absence.get(), e);
            }
            throw e;
        }
    }

    private RocketQueues queuesOf(StoredMessage message) {
        return queues.computeIfAbsent(
                List.of(message.template(), message.destination()),
                unused -> new RocketQueues(new TopicQueues(tables.messages(), message), System::nanoTime));
    }

    private static DefaultMQProducer producerOf(RocketMQTemplate template) {
        return Templates.required(template.getProducer(), "The RocketMQTemplate has no producer. " + TEMPLATE_REMEDY);
    }
}
