package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.engine.ProtocolProbe;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.ArgumentCaptor;
import org.springframework.amqp.core.MessageBuilder;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.transaction.support.TransactionOperations;

/**
 * The service log and the messages of a released version that crashed after a decision: the current version recovers and delivers them. It
 * writes the same log, and the same message lines to another table. No broker is contacted.
 */
@ParameterizedClass
@MethodSource("formats")
@Tag("database")
class ReleasedFormatIT {

    private static final Pattern FIELDS = Pattern.compile("(?<=\"fields\":\\{)[^}]*");
    private static final Pattern BYTES = Pattern.compile("(\"(?:header[0-9]+[.]value|properties)\":\")([^\"]*)");
    private static final Pattern MESSAGE_LINE = Pattern.compile("\\{\"id\":.*?}}", Pattern.DOTALL);
    private static final String ERROR_TEXT = "(?<=\"lastError\":\")[^\"]+";
    private static final String MILLIS_LEFT = "[0-9]+(?=\\)$)";
    private static final String MESSAGE_ID = "[0-9a-f]{16}-[0-9a-f]{16}-[0-9]+:.+";

    private static DatabaseServer server;

    @Parameter(0)
    int format;

    @Parameter(1)
    String platform;

    private final Channel rabbit = mock(Channel.class);
    private final List<ProducerRecord<byte[], byte[]>> kafka = new CopyOnWriteArrayList<>();
    private volatile boolean kafkaIsDown;
    private volatile Runnable afterDecision = () -> {};
    private StoredRecords released;

    static Stream<Arguments> formats() {
        return DatabaseServer.platforms().stream().map(platform -> Arguments.of(1, platform));
    }

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void readReleased() throws Exception {
        when(rabbit.waitForConfirms(anyLong())).thenReturn(true);
        released = StoredRecords.released(format, "log-and-messages-" + platform, this::write);
    }

    @Test
    void currentVersionWritesTheSame() {
        StoredRecords current = write();

        assertThat(form(current.about("distlock_txn_service")))
                .containsExactlyElementsOf(form(released.about("distlock_txn_service")));
        assertThat(messageLines(current)).hasSize(4).containsExactlyInAnyOrderElementsOf(messageLines(released));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void decisionIsRecoveredAndMessagesAreDelivered(boolean ordered) throws Exception {
        ServiceDatabase database = ServiceDatabase.create(server, platform);
        SqlRecords.load(database.dataSource(), released);
        database.jdbc().update("UPDATE distlock_txn_service_lease SET lease_until = '2001-01-01'");
        database.jdbc().update("UPDATE distlock_txn_branch SET updated_at = '2001-01-01' WHERE state = 'SENDING'");

        instance(database, "1s")
                .withPropertyValues("distlock.txn.messages.ordered=" + ordered)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    awaitNone(database, "distlock_txn_branch WHERE state <> 'CONFIRMED'");
                    awaitNone(database, "distlock_txn_service_decision");
                    awaitNone(database, "distlock_txn_message");
                });

        assertThat(kafka.stream().map(ReleasedFormatIT::describe).distinct())
                .containsExactlyInAnyOrder(
                        "retried, partition null, time null: 2=failed once []",
                        "orders, partition 3, time 5: 3=placed ü [tenant=acme]",
                        "orders, partition null, time null: 3=null []");
        ArgumentCaptor<AMQP.BasicProperties> properties = ArgumentCaptor.forClass(AMQP.BasicProperties.class);
        verify(rabbit, atLeastOnce())
                .basicPublish(eq("shop"), eq("placed"), eq(true), properties.capture(), eq("ü".getBytes(UTF_8)));
        assertThat(properties.getValue().getContentType()).isEqualTo("text/plain");
        assertThat(properties.getValue().getHeaders()).containsEntry("quantity", 7);
        assertThat(properties.getValue().getMessageId()).matches(MESSAGE_ID);
    }

    /** Leaves a delivered row, a failed row of a local transaction, and a prepared row with its COMMIT decision. */
    private StoredRecords write() {
        ServiceDatabase database = ServiceDatabase.create(server, platform);
        CompletableFuture<StoredRecords> written = new CompletableFuture<>();
        instance(database, "1h").run(context -> {
            TransactionalMessages messages = context.getBean(TransactionalMessages.class);
            commit(context, () -> messages.send(KafkaMessage.of("delivered", "1", "earlier")));
            awaitNone(database, "distlock_txn_branch WHERE state <> 'CONFIRMED'");
            awaitNone(database, "distlock_txn_service_decision");
            awaitNone(database, "distlock_txn_message");

            kafkaIsDown = true;
            context.getBean(TransactionOperations.class)
                    .executeWithoutResult(status -> messages.send(KafkaMessage.of("retried", "2", "failed once")));
            awaitNone(database, "distlock_txn_message WHERE attempts = 0");
            kafkaIsDown = false;

            afterDecision = () -> written.complete(database.log()
                    .with(SqlRecords.of("", database.dataSource(), "distlock_txn_message")
                            .lines()));
            commit(context, () -> sendEveryField(messages));
        });
        afterDecision = () -> {};
        kafka.clear();
        assertThat(written).isDone();
        return written.join();
    }

    private static void sendEveryField(TransactionalMessages messages) {
        messages.send(
                KafkaMessage.of("orders", "3", new GenericMessage<>("placed ü", Map.of(KafkaHeaders.TIMESTAMP, 5L)))
                        .withPartition(3)
                        .withHeader("tenant", "acme"));
        messages.send(KafkaMessage.of("orders", "3", null));
        messages.send(RabbitMessage.of(
                        "shop",
                        "placed",
                        MessageBuilder.withBody("ü".getBytes(UTF_8))
                                .setContentType("text/plain")
                                .setPriority(1)
                                .build())
                .withHeader("quantity", 7));
    }

    private static void commit(ApplicationContext context, Runnable work) throws Exception {
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), () -> {
                    work.run();
                    return true;
                });
    }

    private static void awaitNone(ServiceDatabase database, String rows) {
        await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(database.jdbc().queryForList("SELECT * FROM " + rows))
                        .isEmpty());
    }

    /** Keeps the half of the log id that identifies the service. A message's fields have no order, and its encoded headers contain its id. */
    private static List<String> form(StoredRecords records) {
        List<String> lines = records.lines().stream()
                .map(line -> line.contains("_service_log ") ? line.replaceFirst("[0-9a-f]{8}'\\)$", "<8>')") : line)
                .map(line -> FIELDS.matcher(line)
                        .replaceAll(fields -> Matcher.quoteReplacement(
                                Stream.of(fields.group().split(",", -1))
                                        .sorted()
                                        .collect(Collectors.joining(",")))))
                .map(line -> BYTES.matcher(line)
                        .replaceAll(field -> Matcher.quoteReplacement(
                                field.group(1) + new String(Base64.getDecoder().decode(field.group(2)), ISO_8859_1))))
                .toList();
        return new StoredRecords(records.writtenMillis(), lines).form(ERROR_TEXT, MILLIS_LEFT);
    }

    private static List<String> messageLines(StoredRecords records) {
        return form(records).stream()
                .flatMap(line -> MESSAGE_LINE.matcher(line).results())
                .map(MatchResult::group)
                .toList();
    }

    private static String describe(ProducerRecord<byte[], byte[]> record) {
        assertThat(record.headers()
                        .lastHeader(TransactionalMessages.MESSAGE_ID_HEADER)
                        .value())
                .asString(UTF_8)
                .matches(MESSAGE_ID);
        return "%s, partition %s, time %s: %s=%s %s"
                .formatted(
                        record.topic(),
                        record.partition(),
                        record.timestamp(),
                        new String(record.key(), UTF_8),
                        record.value() == null ? null : new String(record.value(), UTF_8),
                        Stream.of(record.headers().toArray())
                                .filter(header -> !header.key().equals(TransactionalMessages.MESSAGE_ID_HEADER))
                                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                                .toList());
    }

    private ApplicationContextRunner instance(ServiceDatabase database, String retryInterval) {
        return database.instance()
                .withPropertyValues(
                        "distlock.txn.messages.enabled=true", "distlock.txn.messages.retry-interval=" + retryInterval)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(RecordingKafka.class, () -> new RecordingKafka(context.getBeanFactory())))
                .withBean("rabbitTemplate", RabbitTemplate.class, () -> new RabbitTemplate(rabbitConnections()))
                .withBean(
                        "kafkaTemplate",
                        KafkaTemplate.class,
                        () -> new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(Map.of(
                                "key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class))))
                .withBean(TransactionEngineCustomizer.class, () -> new TransactionEngineCustomizer() {
                    @Override
                    public ProtocolProbe probe(String log) {
                        return (point, transaction) -> {
                            if (point == ProtocolProbe.Point.AFTER_DECISION) {
                                afterDecision.run();
                            }
                        };
                    }
                });
    }

    private ConnectionFactory rabbitConnections() {
        com.rabbitmq.client.Connection delegate =
                mock(com.rabbitmq.client.Connection.class, openChannel -> Optional.of(rabbit));
        Connection connection = mock();
        ConnectionFactory factory = mock();
        when(connection.getDelegate()).thenReturn(delegate);
        when(factory.createConnection()).thenReturn(connection);
        return factory;
    }

    /** Precedes the real broker, which it uses to serialize. */
    private final class RecordingKafka implements MessageBroker<KafkaMessage> {

        private final KafkaBroker real;

        RecordingKafka(ConfigurableListableBeanFactory beans) {
            this.real = new KafkaBroker(beans, false);
        }

        @Override
        public String name() {
            return real.name();
        }

        @Override
        public Class<KafkaMessage> messageType() {
            return KafkaMessage.class;
        }

        @Override
        public StoredMessage serialize(KafkaMessage message, String id, Map<String, String> context) {
            return real.serialize(message, id, context);
        }

        @Override
        public void send(StoredMessage message) {
            if (kafkaIsDown) {
                throw new IllegalStateException("Kafka is down");
            }
            kafka.add(KafkaFields.toRecord(message.destination(), message.fields()));
        }
    }
}
