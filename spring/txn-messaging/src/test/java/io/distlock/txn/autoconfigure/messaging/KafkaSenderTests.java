package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.concurrent.Waits;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.txn.messaging.MessageSender.Publication;
import io.distlock.txn.messaging.StoredMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;

/** How the sender handles the failures of its producer. No broker is contacted. */
@Tag("slow")
class KafkaSenderTests {

    private static final StoredMessage MESSAGE = new StoredMessage("1", "kafka", "template", "orders", Map.of());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectedRecordClosesTheProducerOnlyIfTheNextOneDependsOnIt(boolean depends) {
        List<Callback> callbacks = new CopyOnWriteArrayList<>();
        StubProducer producer = new StubProducer(callbacks::add);
        Publication first = start(producer);
        if (depends) {
            assertThat(first.follow(MESSAGE)).isPresent();
        }

        Waits.join(CompletableFuture.runAsync(
                () -> callbacks.get(0).onCompletion(null, new RecordTooLargeException("too large")),
                task -> new Thread(task).start()));

        assertThat(first.result()).isCompletedExceptionally();
        assertThat(producer.isClosed).isEqualTo(depends);
    }

    @Test
    void missingPermissionIsNotReportedAsATimeout() {
        assertThat(refusedBecauseOf(new TopicAuthorizationException("denied")).result())
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void timeoutWithoutAResponseNamesTheBroker() {
        StubProducer producer = new StubProducer(callback ->
                callback.onCompletion(null, new TimeoutException("Topic not present in metadata after 0 ms")));

        assertThat(start(producer).result())
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withMessageContaining("Kafka is probably down or unreachable");
    }

    @Test
    void expiredRecordNamesTheBroker() {
        StubProducer producer = new StubProducer(callback -> CompletableFuture.runAsync(
                        () -> callback.onCompletion(null, new TimeoutException("Expiring 1 record(s)")),
                        task -> new Thread(task).start())
                .join());

        assertThat(start(producer).result())
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withMessageContainingAll(
                        "Kafka is probably down or unreachable", "in-sync replicas", "Expiring 1 record(s)");
    }

    @Test
    void timeoutKeepsItsCause() {
        assertThat(refusedBecauseOf(new UnknownTopicOrPartitionException("unknown"))
                        .result())
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class)
                .withRootCauseInstanceOf(UnknownTopicOrPartitionException.class);
    }

    @Test
    void recordWaitsForAProducerThatStartsSlowlyAndItsCallerDoesNot() {
        List<Runnable> openings = new ArrayList<>();
        KafkaSender sender =
                sender(() -> new StubProducer(callback -> callback.onCompletion(null, null)), openings::add);

        Publication first = sender.start(MESSAGE);
        assertThat(first.result()).isNotDone();
        assertThat(first.follow(MESSAGE)).isEmpty();

        openings.remove(0).run();

        assertThat(first.result()).isCompleted();
        assertThat(sender.start(MESSAGE).result()).isCompleted();
        assertThat(openings).isEmpty();
    }

    @Test
    void producerThatStartsAfterTheAbortIsClosed() {
        List<Runnable> openings = new ArrayList<>();
        List<Callback> sent = new CopyOnWriteArrayList<>();
        StubProducer producer = new StubProducer(sent::add);
        KafkaSender sender = sender(() -> producer, openings::add);
        Publication waiting = sender.start(MESSAGE);

        sender.close();
        openings.remove(0).run();

        assertThat(waiting.result()).failsWithin(TestTimeout.LIMIT);
        assertThat(producer.isClosed).isTrue();
        assertThat(sent).isEmpty();
    }

    @Test
    void failureToCreateTheProducerIsTheErrorOfTheRecord() {
        KafkaSender sender = sender(
                () -> {
                    throw new KafkaException("No resolvable bootstrap urls");
                },
                Runnable::run);

        assertThat(sender.start(MESSAGE).result())
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(KafkaException.class);
    }

    @Test
    void missingPartitionIsTheCauseOfItsTimeout() {
        StubProducer producer =
                new StubProducer(callback -> callback.onCompletion(null, new TimeoutException("Not present")));
        StoredMessage message =
                new StoredMessage("1", "kafka", "template", "orders", Map.of(StoredMessage.PARTITION, "99"));

        assertThat(sender(() -> producer, Runnable::run).start(message).result())
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withRootCauseInstanceOf(UnknownTopicOrPartitionException.class);
    }

    @Test
    void errorOfTheProducerFailsTheRecord() {
        StubProducer producer = new StubProducer(callback -> {
            throw new InternalError("No memory for a batch");
        });

        assertThat(start(producer).result()).isCompletedExceptionally();
    }

    private static Publication refusedBecauseOf(Exception cause) {
        return start(new StubProducer(callback ->
                callback.onCompletion(null, new TimeoutException("Topic not present in metadata after 0 ms", cause))));
    }

    private static Publication start(StubProducer producer) {
        return sender(() -> producer, Runnable::run).start(MESSAGE);
    }

    private static KafkaSender sender(Supplier<StubProducer> producers, Executor opener) {
        Map<String, Object> config = Map.of("max.block.ms", 20);
        return new KafkaSender(
                new DefaultKafkaProducerFactory<>(config),
                (settings, bytes) -> producers.get(),
                opener,
                Problems.withDefaults());
    }

    private static final class StubProducer extends MockProducer<byte[], byte[]> {

        private final Consumer<Callback> onSend;
        private volatile boolean isClosed;

        StubProducer(Consumer<Callback> onSend) {
            this.onSend = onSend;
        }

        @Override
        public synchronized Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
            onSend.accept(callback);
            return new CompletableFuture<>();
        }

        @Override
        public void close(Duration timeout) {
            isClosed = true;
        }
    }
}
