package io.distlock.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.messaging.RocketMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionTemplate;

class RocketMessagesIT extends MessagesContract<TestRocket> {

    @Override
    TestRocket startBroker() {
        return new TestRocket();
    }

    @Override
    Class<?> consumer() {
        return RocketShipments.class;
    }

    @Test
    void delayedMessagesArriveAfterTheirDelay() {
        broker.declare("delayed");

        send(RocketMessage.of("delayed", "level").withHeader("DELAY", 1));
        send(RocketMessage.of("delayed", "timer").withHeader("TIMER_DELAY_SEC", 2));

        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(broker.received("delayed"))
                .extracting(TestBroker.Received::body)
                .contains("level", "timer"));
        assertThat(broker.stored("delayed"))
                .as("the broker has moved them from its own topics")
                .allMatch(message -> "delayed".equals(message.getProperty("REAL_TOPIC")));
    }

    @Test
    void redeliveryAfterALostAcknowledgementKeepsBothIds() {
        broker.declare("unacknowledged");
        send(RocketMessage.of("unacknowledged", "warm").withKey("k"));
        deployment.awaitQuiet();
        broker.network().swallowNextReplyTo("repeated-body");

        send(RocketMessage.of("unacknowledged", "repeated-body").withKey("k"));
        deployment.awaitQuiet();

        List<MessageExt> copies = broker.stored("unacknowledged").stream()
                .filter(message -> new String(message.getBody(), UTF_8).equals("repeated-body"))
                .toList();
        assertThat(copies).hasSizeGreaterThan(1);
        assertThat(copies.stream().map(MessageExt::getMsgId).distinct()).hasSize(1);
        assertThat(copies.stream()
                        .map(copy -> copy.getProperty(TransactionalMessages.MESSAGE_ID_HEADER))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void namespaceOfTheProducerApplies() {
        broker.declare("staging%namespaced");
        restartOrder("--rocketmq.producer.namespace=staging");
        try {
            send(RocketMessage.of("namespaced", "keyed").withKey("k"));
            send(RocketMessage.of("namespaced", "plain"));
            deployment.awaitQuiet();

            assertThat(broker.received("staging%namespaced"))
                    .extracting(TestBroker.Received::body)
                    .contains("keyed", "plain");
        } finally {
            restartOrder();
        }
    }

    /** The broker stores the message, but lacks the replica that it requires. */
    @Test
    void statusOtherThanSendOkIsNoDelivery() {
        try (TestRocket slow = new TestRocket("brokerRole=SYNC_MASTER", "inSyncReplicas=2")) {
            slow.declare("unreplicated");
            order.close();
            order = Shop.start(deployment.arguments(Deployment.ORDER, slow.arguments(slow.port())));

            send(RocketMessage.of("unreplicated", "a"));

            var unused = awaitUndelivered("SLAVE_NOT_AVAILABLE");
        } finally {
            broker.declare("unreplicated");
            restartOrder();
        }
        deployment.awaitQuiet();
        assertThat(broker.received("unreplicated")).isNotEmpty();
    }

    private void restartOrder(String... arguments) {
        order.close();
        order = Shop.start(deployment.arguments(Deployment.ORDER, broker.arguments(broker.port()), arguments));
    }

    private void send(RocketMessage message) {
        order.getBean(TransactionTemplate.class)
                .executeWithoutResult(
                        status -> order.getBean(TransactionalMessages.class).send(message));
    }
}
