package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import io.distlock.devservers.StoredRecords;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.MessageTable;
import io.distlock.txn.messaging.MessageTables;
import io.distlock.txn.messaging.RocketMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import io.distlock.txn.tcc.LocalTransactions;
import io.distlock.txn.tcc.OutboxTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.rocketmq.client.hook.SendMessageContext;
import org.apache.rocketmq.client.hook.SendMessageHook;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByRandom;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.apache.rocketmq.spring.support.RocketMQMessageConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.messaging.support.MessageBuilder;

/** What a {@link RocketMessage} becomes. No producer is started. */
@ExtendWith(OutputCaptureExtension.class)
class RocketSerializationTests {

    private static final RocketMessage TEA = RocketMessage.of("orders", "tea");

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final RocketBroker broker = new RocketBroker(beans, orderedTables());

    record Placed(String sku, int pieces) {}

    @Test
    void bodyAndPropertiesAreThoseOfTheTemplate() {
        RecordingProducer producer = new RecordingProducer();
        RocketMQTemplate template = register(new RocketMQTemplate());
        template.setProducer(producer);

        for (Object payload : List.of("größe", new byte[] {0, -1}, new Placed("茶", 3))) {
            var spring = MessageBuilder.withPayload(payload)
                    .setHeader("KEYS", "42")
                    .setHeader("FLAG", 7)
                    .setHeader("tenant", 1)
                    .build();
            var unused = template.syncSend("orders:placed", spring);
            Message own = delivered(RocketMessage.of("orders:placed", spring));

            Message plain = producer.sent;
            plain.getProperties().keySet().removeAll(Set.of("id", "timestamp"));
            assertThat(own.getBody()).isEqualTo(plain.getBody());
            assertThat(own.getFlag()).isEqualTo(7);
            assertThat(own.getProperties())
                    .containsAllEntriesOf(plain.getProperties())
                    .containsEntry(TransactionalMessages.MESSAGE_ID_HEADER, "id-1");
        }
    }

    @Test
    void keySelectsTheQueueWhileAKeysHeaderStays() {
        var unused = register(new RocketMQTemplate());

        StoredMessage stored = broker.serialize(TEA.withKey("alice").withHeader("KEYS", "order-9"), "id-1", Map.of());

        assertThat(stored.fields()).containsEntry(StoredMessage.KEY, "alice");
        assertThat(RocketFields.toMessage(stored).getKeys()).isEqualTo("order-9");
    }

    @Test
    void headersForTagAndDelayApplyAndTheMessageAlwaysWaitsForItsStore() {
        var unused = register(new RocketMQTemplate());

        Message message = delivered(
                TEA.withHeader("TAGS", "placed").withHeader("DELAY", 3).withHeader("WAIT_STORE_MSG_OK", "false"));

        assertThat(message.getTags()).isEqualTo("placed");
        assertThat(message.getDelayTimeLevel()).isEqualTo(3);
        assertThat(message.isWaitStoreMsgOK()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"TRAN_MSG, true, reserves", "WAIT, false, reserves", "DELAY, 10s, whole number", "tenant, ' ', blank"})
    void headerThatTheClientWouldDropOrMisreadIsRejected(String name, String value, String reason) {
        var unused = register(new RocketMQTemplate());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> delivered(TEA.withHeader(name, value)))
                .withMessageContainingAll(name, reason, MessageProblem.INVALID_PROPERTY.tag());
    }

    @Test
    void anyKeySurvivesTheWireFormatOrIsRejected() {
        var unused = register(new RocketMQTemplate());
        SplittableRandom random = new SplittableRandom(1);
        String alphabet = "a茶 :|\n\u0001\u0002\"";
        int accepted = 0;

        for (int i = 0; i < 300; i++) {
            StringBuilder key = new StringBuilder();
            random.ints(random.nextInt(5), 0, alphabet.length()).forEach(index -> key.append(alphabet.charAt(index)));
            try {
                Map<String, String> sent = delivered(TEA.withKey(key)).getProperties();
                assertThat(MessageDecoder.string2messageProperties(MessageDecoder.messageProperties2String(sent)))
                        .isEqualTo(sent)
                        .containsEntry("KEYS", key.toString());
                accepted++;
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageContaining(MessageProblem.INVALID_PROPERTY.tag());
            }
        }

        assertThat(accepted).isBetween(50, 250);
    }

    @Test
    void messageBeyondALimitOfRocketMqIsRejectedAtOnce() {
        register(new RocketMQTemplate()).getProducer().setMaxMessageSize(100);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> delivered(RocketMessage.of("orders", "x".repeat(101))))
                .withMessageContaining("MAX: 100");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> delivered(TEA.withHeader("note", "茶".repeat(11_000))))
                .withMessageContaining(MessageProblem.TOO_LARGE.tag());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> delivered(RocketMessage.of("orders", "")))
                .withMessageContaining("empty payload");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RocketMessage.of("orders.placed", "tea"))
                .withMessageContaining("orders.placed");
    }

    @Test
    void missingTemplateOrProducerNamesThePropertiesAndTheBinder() {
        String[] remedy = {"rocketmq.name-server", "rocketmq.producer.group", "Spring Cloud Stream"};

        assertThatIllegalArgumentException().isThrownBy(() -> delivered(TEA)).withMessageContainingAll(remedy);
        register(new RocketMQTemplate()).setProducer(null);
        assertThatIllegalArgumentException().isThrownBy(() -> delivered(TEA)).withMessageContainingAll(remedy);
    }

    @Test
    void defaultTemplateCausesNoWarning(CapturedOutput output) {
        var unused = register(new RocketMQTemplate());

        assertThat(new String(delivered(TEA.withKey(1)).getBody(), UTF_8)).isEqualTo("tea");
        assertThat(output).doesNotContain("[distlock:");
    }

    @Test
    @SuppressWarnings("deprecation") // as applications register hooks
    void hookIsReported(CapturedOutput output) {
        RocketMQTemplate template = register(new RocketMQTemplate());
        template.getProducer().getDefaultMQProducerImpl().registerSendMessageHook(new TenantHook());

        var unused = List.of(delivered(TEA), delivered(TEA));

        assertThat(output.getAll())
                .containsOnlyOnce(MessageProblem.HOOK_WITHOUT_CONTEXT.tag())
                .contains("TenantHook");
    }

    @Test
    void randomSelectorIsRejectedOnlyForAMessageWithAKey() {
        register(new RocketMQTemplate()).setMessageQueueSelector(new SelectMessageQueueByRandom());

        assertThatRuntimeException()
                .isThrownBy(() -> delivered(TEA.withKey(1)))
                .withMessageContaining(MessageProblem.ORDER_NOT_KEPT.tag());
        assertThat(new String(delivered(TEA).getBody(), UTF_8)).isEqualTo("tea");
    }

    @Test
    void overrideIsRejected() {
        var unused = register(new AuditingTemplate());

        assertThatRuntimeException()
                .isThrownBy(() -> delivered(TEA))
                .withMessageContainingAll(MessageProblem.CUSTOMIZATION_SKIPPED.tag(), "AuditingTemplate.syncSend()");
    }

    @Test
    void fieldsAreThoseOfTheRelease() {
        String clientId = "(?<=UNIQ_KEY ).+";

        assertThat(writeFields().form(clientId)).isEqualTo(released().form(clientId));
    }

    @Test
    void releasedFieldsAreReadWhole() {
        Message message = RocketFields.toMessage(new StoredMessage(
                "id-1", "rocket", "rocketMQTemplate", "orders", released().texts()));

        assertThat(broker.name()).isEqualTo("rocket");
        assertThat(message.getBody()).asString(UTF_8).isEqualTo("größe");
        assertThat(message.getFlag()).isEqualTo(7);
        assertThat(message.getTags()).isEqualTo("placed");
        assertThat(message.getKeys()).isEqualTo("alice");
        assertThat(message.getProperties())
                .containsEntry("tenant", "acme")
                .containsEntry(TransactionalMessages.MESSAGE_ID_HEADER, "id-1");
    }

    @ParameterizedTest
    @CsvSource({"id, order-7", "timestamp, yesterday", "contentType, text/plain", "replyChannel, replies"})
    void headerWithOneOfSpringsNamesKeepsItsValue(String name, String value) {
        var unused = register(new RocketMQTemplate());

        assertThat(delivered(TEA.withHeader(name, value)).getProperties()).containsEntry(name, value);
    }

    private StoredRecords released() {
        return StoredRecords.released(1, "rocket-message", this::writeFields);
    }

    private StoredRecords writeFields() {
        var unused = register(new RocketMQTemplate());
        RocketMessage message = RocketMessage.of("orders:placed", "größe")
                .withKey("alice")
                .withHeader("FLAG", 7)
                .withHeader("tenant", "acme");
        StoredMessage stored = broker.serialize(message, "id-1", Map.of());
        return StoredRecords.of(new TreeMap<>(stored.fields()));
    }

    private Message delivered(RocketMessage message) {
        return RocketFields.toMessage(broker.serialize(message, "id-1", Map.of("tracestate", "")));
    }

    private RocketMQTemplate register(RocketMQTemplate template) {
        template.setProducer(new DefaultMQProducer("shop"));
        template.setMessageConverter(new RocketMQMessageConverter().getMessageConverter());
        beans.registerSingleton("rocketMQTemplate", template);
        return template;
    }

    private static MessageTables orderedTables() {
        LocalTransactions unused = new JdbcLocalTransactions(new SimpleDriverDataSource());
        Duration timeout = Duration.ofSeconds(1);
        return new MessageTables(
                new OutboxTable("messages", unused, timeout), new MessageTable("messages", unused, timeout, true));
    }

    private static final class RecordingProducer extends DefaultMQProducer {

        private Message sent = new Message();

        @Override
        public SendResult send(Message message, long timeout) {
            sent = message;
            return new SendResult();
        }
    }

    private static final class AuditingTemplate extends RocketMQTemplate {

        @Override
        public SendResult syncSend(String destination, Object payload) {
            return super.syncSend(destination, "audited " + payload);
        }
    }

    private static final class TenantHook implements SendMessageHook {

        @Override
        public String hookName() {
            return "tenant";
        }

        @Override
        public void sendMessageBefore(SendMessageContext context) {
            context.getMessage()
                    .putUserProperty("tenant", Thread.currentThread().getName());
        }

        @Override
        public void sendMessageAfter(SendMessageContext context) {}
    }
}
