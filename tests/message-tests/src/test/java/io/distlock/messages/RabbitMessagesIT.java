package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.CustomExchange;
import org.springframework.amqp.core.FanoutExchange;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageBuilder;
import org.springframework.amqp.core.MessageDeliveryMode;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.transaction.support.TransactionTemplate;

class RabbitMessagesIT extends MessagesContract<TestRabbit> {

    @Override
    TestRabbit startBroker() {
        return new TestRabbit();
    }

    @Override
    Class<?> consumer() {
        return QueuedShipments.class;
    }

    @Test
    void propertiesAndHeaderTypesArrive() {
        broker.declare("typed");
        Message given = MessageBuilder.withBody(new byte[] {0, -1})
                .setPriority(7)
                .setHeader("count", 5L)
                .build();

        String id = send(RabbitMessage.of("", "typed", given).withHeader("tags", List.of("a", true)));

        deployment.awaitQuiet();
        Message received = Objects.requireNonNull(broker.take("typed"));
        MessageProperties properties = received.getMessageProperties();
        assertThat(received.getBody()).containsExactly(0, -1);
        assertThat(properties.getPriority()).isEqualTo(7);
        assertThat(properties.getMessageId()).isEqualTo(id);
        assertThat(properties.getReceivedDeliveryMode()).isEqualTo(MessageDeliveryMode.PERSISTENT);
        assertThat(properties.getHeaders()).containsEntry("count", 5L).containsEntry("tags", List.of("a", true));
        assertThat(given.getMessageProperties().getHeaders()).containsOnlyKeys("count");
    }

    @Test
    void messageForAMissingExchangeIsRetried() {
        broker.declare("bound");

        send(RabbitMessage.of("missing-exchange", "any", "a"));

        assertThat(awaitUndelivered("missing-exchange").toString()).contains("NOT_FOUND");
        FanoutExchange exchange = new FanoutExchange("missing-exchange");
        broker.admin().declareExchange(exchange);
        broker.admin().declareBinding(BindingBuilder.bind(new Queue("bound")).to(exchange));
        deployment.awaitQuiet();
        assertThat(broker.received("bound"))
                .extracting(TestBroker.Received::body)
                .containsOnly("a");
    }

    @Test
    void messageThatAFullQueueRejectsIsRetried() {
        broker.admin()
                .declareQueue(QueueBuilder.durable("full")
                        .maxLength(1)
                        .overflow(QueueBuilder.Overflow.rejectPublish)
                        .build());
        send(RabbitMessage.of("", "full", "first"));
        deployment.awaitQuiet();

        send(RabbitMessage.of("", "full", "second"));

        awaitUndelivered("rejected");
        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(broker.received("full"))
                .extracting(TestBroker.Received::body)
                .contains("first", "second"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "fanout", "topic"})
    void delayedMessageForAnOrdinaryExchangeIsRetriedUntilAQueueIsBound(String type) {
        String name = "later-" + type;
        CustomExchange exchange = new CustomExchange(name, type);
        broker.admin().declareExchange(exchange);

        send(RabbitMessage.of(name, "close", "unpaid").withHeader("x-delay", 500));

        awaitUndelivered(name);
        broker.declare(name);
        broker.admin()
                .declareBinding(BindingBuilder.bind(new Queue(name))
                        .to(exchange)
                        .with("close")
                        .noargs());
        deployment.awaitQuiet();
        assertThat(broker.received(name)).extracting(TestBroker.Received::body).containsOnly("unpaid");
    }

    @Test
    void unroutableMessageWithoutAnEffectiveDelayIsRetried() {
        FanoutExchange exchange = new FanoutExchange("undelayed");
        broker.admin().declareExchange(exchange);

        send(RabbitMessage.of("undelayed", "zero", "a").withHeader("x-delay", 0));
        send(RabbitMessage.of("", "unbound", "b").withHeader("x-delay", 500));

        awaitUndelivered("undelayed");
        awaitUndelivered("unbound");
        broker.declare("unbound");
        broker.admin().declareBinding(BindingBuilder.bind(new Queue("unbound")).to(exchange));
        deployment.awaitQuiet();
        assertThat(broker.received("unbound"))
                .extracting(TestBroker.Received::body)
                .containsOnly("a", "b");
    }

    @Test
    void messageThatIsNotMandatoryNeedsNoQueue() {
        broker.admin().declareExchange(new FanoutExchange("optional"));

        send(RabbitMessage.of("optional", "any", "a").withMandatory(false).withHeader("tenant", "a"));

        deployment.awaitQuiet();
    }

    private String send(RabbitMessage message) {
        return Objects.requireNonNull(order.getBean(TransactionTemplate.class)
                .execute(status -> order.getBean(TransactionalMessages.class).send(message)));
    }
}
