package io.distlock.txn.autoconfigure.messaging;

import io.distlock.concurrent.ApplicationLoader;
import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.MessageSender.Publication;
import io.distlock.txn.messaging.StoredMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.core.ProducerFactory;

/**
 * A producer of bytes that follows the settings of one of the application's factories, including later changes. It never blocks.
 *
 * <p>Records of one key are sent without waiting for each other. The producer has one request in flight per broker, and is closed if a
 * record fails while another {@linkplain Publication#follow follows} it, so that one cannot be accepted in its place. Thread-safe.
 */
final class KafkaSender implements AutoCloseable {

    /** Kafka's own text suggests a missing topic. A broker's response would be the cause of the timeout. */
    private static final String UNREACHABLE = "Kafka is probably down or unreachable: no broker has responded. ";

    /** An expired record has no cause, even if a broker has responded to each attempt with a retriable error. */
    private static final String EXPIRED =
            "Kafka is probably down or unreachable, or the partition lacks a leader or enough in-sync replicas. ";

    static final String CLIENT_ID = "distlock-messages";

    /** How long a record waits for its partition or for buffer space, unless {@code max.block.ms} is shorter. */
    private static final long WAIT_MAX_MILLIS = 5000;

    private static final long PAUSE_MIN_MILLIS = 5;
    private static final long PAUSE_MAX_MILLIS = 500;
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(1);

    private final ProducerFactory<?, ?> original;
    private final BiFunction<Map<String, Object>, ByteArraySerializer, Producer<byte[], byte[]>> producers;
    private final Executor opener;
    private final ReentrantLock lock = new ReentrantLock();
    private final ClusterIdentity cluster;
    private volatile @Nullable Session session;

    KafkaSender(ProducerFactory<?, ?> original, Executor opener, Problems problems) {
        this(original, (config, bytes) -> new KafkaProducer<>(config, bytes, bytes), opener, problems);
    }

    /** @param opener creates the producers, which can wait for a name server or a login */
    KafkaSender(
            ProducerFactory<?, ?> original,
            BiFunction<Map<String, Object>, ByteArraySerializer, Producer<byte[], byte[]>> producers,
            Executor opener,
            Problems problems) {
        this.cluster = new ClusterIdentity("Kafka cluster", problems);
        this.original = original;
        this.producers = producers;
        this.opener = opener;
    }

    Publication start(StoredMessage message) {
        return new Attempt(session(), message).start();
    }

    /** The first call opens the producer in the background, because an instance can store messages without ever delivering one. */
    ClusterIdentity cluster() {
        if (session == null) {
            var unused = session();
        }
        return cluster;
    }

    /** Fails the records in flight; the table keeps them. The next record gets a new producer. */
    @Override
    public void close() {
        Session current = session;
        if (current != null) {
            current.close();
        }
    }

    private Session session() {
        Map<String, Object> config = original.getConfigurationProperties();
        lock.lock();
        try {
            Session current = session;
            if (current == null || current.hasEnded() || !config.equals(current.source)) {
                close();
                Session next = new Session(config, cluster);
                opener.execute(() -> next.open(producers));
                session = next;
                return next;
            }
            return current;
        } finally {
            lock.unlock();
        }
    }

    private static Map<String, Object> forDelivery(Map<String, Object> original) {
        Map<String, Object> config = new HashMap<>(original);
        config.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.remove(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG); // applied before the message was stored
        config.remove(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
        config.put(ProducerConfig.ACKS_CONFIG, "all"); // the stored copy is erased after the acknowledgement
        config.put(ProducerConfig.LINGER_MS_CONFIG, 0); // batches form while a request is in flight
        config.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 0);
        config.computeIfPresent(ProducerConfig.CLIENT_ID_CONFIG, (name, id) -> id + "-" + CLIENT_ID);
        return config;
    }

    /** A producer reveals the ID of its cluster only to its plugins. */
    private static final class ClusterAwareSerializer extends ByteArraySerializer implements ClusterResourceListener {

        private final Session session;

        ClusterAwareSerializer(Session session) {
            this.session = session;
        }

        @Override
        public void onUpdate(ClusterResource resource) {
            session.cluster.set(resource.clusterId());
            session.isIdentified = true;
        }
    }

    /** One producer. */
    private static final class Session {

        private final Map<String, Object> source;
        private final ClusterIdentity cluster;
        private final CompletableFuture<Producer<byte[], byte[]>> producer = new CompletableFuture<>();
        private final long waitMillis;
        private final AtomicBoolean isClosed = new AtomicBoolean();
        private volatile long failedNanos;
        private volatile boolean isIdentified;

        Session(Map<String, Object> source, ClusterIdentity cluster) {
            this.cluster = cluster;
            this.source = new HashMap<>(source);
            Object maxBlock = source.getOrDefault(ProducerConfig.MAX_BLOCK_MS_CONFIG, WAIT_MAX_MILLIS);
            this.waitMillis = Math.min(Long.parseLong(maxBlock.toString().trim()), WAIT_MAX_MILLIS);
        }

        void open(BiFunction<Map<String, Object>, ByteArraySerializer, Producer<byte[], byte[]>> producers) {
            ApplicationLoader.current()
                    .timer(OPEN_TIMEOUT)
                    .execute(() -> fail(new TimeoutException(
                            "The producer has not started within %d s".formatted(OPEN_TIMEOUT.toSeconds()))));
            try {
                Producer<byte[], byte[]> opened =
                        producers.apply(forDelivery(source), new ClusterAwareSerializer(this));
                if (!producer.complete(opened)) {
                    opened.close(Duration.ZERO);
                }
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }

        private void fail(Throwable failure) {
            if (!producer.isDone()) {
                failedNanos = System.nanoTime();
                producer.completeExceptionally(failure);
            }
        }

        /** A failure to open, such as an unknown host, lasts a while, because a backlog would otherwise create a producer per record. */
        boolean hasEnded() {
            return isClosed.get()
                    || (producer.isCompletedExceptionally()
                            && System.nanoTime() - failedNanos >= REOPEN_DELAY.toNanos());
        }

        void close() {
            if (!isClosed.getAndSet(true) && !producer.cancel(false) && !producer.isCompletedExceptionally()) {
                Waits.join(producer).close(Duration.ZERO);
            }
        }
    }

    /** One record. */
    private static final class Attempt implements Publication {

        private final Session session;
        private final StoredMessage message;
        private final ProducerRecord<byte[], byte[]> record;
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        /** Guarded by this. Whether the producer has taken the record. */
        private boolean isQueued;

        private boolean hasFailed;
        private boolean isFollowed;

        Attempt(Session session, StoredMessage message) {
            this.session = session;
            this.message = message;
            this.record = KafkaFields.toRecord(message.destination(), message.fields());
        }

        Attempt start() {
            var unused = session.producer.whenComplete((producer, failure) -> {
                if (failure == null) {
                    send(producer, 0);
                } else {
                    failed(failure);
                }
            });
            return this;
        }

        @Override
        public CompletionStage<Void> result() {
            return result;
        }

        @Override
        public synchronized boolean mayArriveLater() {
            return isQueued;
        }

        @Override
        public Optional<Publication> follow(StoredMessage next) {

            if (!next.template().equals(message.template())
                    || !Objects.equals(
                            next.fields().get(StoredMessage.PARTITION),
                            message.fields().get(StoredMessage.PARTITION))) {
                return Optional.empty();
            }
            synchronized (this) {
                if (!isQueued || hasFailed) {
                    return Optional.empty();
                }
                isFollowed = true;
            }
            return Optional.of(new Attempt(session, next).start());
        }

        private void send(Producer<byte[], byte[]> producer, long waitedMillis) {
            if (message.fields().containsKey(StoredMessage.CLUSTER) && !mayReachCluster(producer, waitedMillis)) {
                return;
            }
            Thread caller = Thread.currentThread();
            AtomicBoolean isRefused = new AtomicBoolean();
            try {
                var unused = producer.send(record, (metadata, failure) -> {
                    if (failure == null) {

                        result.complete(null);
                    } else if (!Thread.currentThread().equals(caller)) {
                        failed(
                                failure instanceof TimeoutException && failure.getCause() == null
                                        ? new TimeoutException(EXPIRED + failure.getMessage())
                                        : failure);
                    } else { // the producer has not taken the record
                        isRefused.set(true);
                        refused(producer, failure, waitedMillis);
                    }
                });
            } catch (RuntimeException | Error e) { // the producer is closed, or has had a fatal error
                failed(e);
                session.close();
                return;
            }
            if (!isRefused.get()) {
                synchronized (this) {
                    isQueued = true;
                }
            }
        }

        /** Fails the record, or tries it again later, unless the producer is known to be connected to an acceptable cluster. */
        private boolean mayReachCluster(Producer<byte[], byte[]> producer, long waitedMillis) {
            try {
                if (session.isIdentified) {
                    session.cluster.check(message, MessageProblem.OTHER_CLUSTER);
                    return true;
                }
                var unused = producer.partitionsFor(record.topic()); // requests metadata, and throws as a send would
                refused(producer, new TimeoutException("The cluster has not identified itself"), waitedMillis);
            } catch (RuntimeException e) {
                refused(producer, e, waitedMillis);
            }
            return false;
        }

        /**
         * A producer that must not block reports a missing permission or an invalid topic as the cause of a timeout. That cause counts
         * only after a pause, because at first it is the broker's answer to an earlier attempt.
         */
        private void refused(Producer<byte[], byte[]> producer, Exception failure, long waitedMillis) {
            Throwable cause = failure.getCause();
            if (!(failure instanceof TimeoutException)) {
                failed(failure);
            } else if (cause instanceof ApiException error
                    && !(cause instanceof RetriableException)
                    && waitedMillis >= Math.min(PAUSE_MAX_MILLIS, session.waitMillis)) {
                failed(error);
            } else if (waitedMillis >= session.waitMillis) {
                String text = String.valueOf(failure.getMessage()).replaceFirst("\\b0 ms", waitedMillis + " ms");
                if (cause == null && lacksPartition(producer)) {
                    cause = new UnknownTopicOrPartitionException(text);
                }
                boolean isUnanswered = cause == null && text.contains("not present in metadata");
                failed(new TimeoutException(isUnanswered ? UNREACHABLE + text : text, cause));
            } else {
                long pause = Math.max(PAUSE_MIN_MILLIS, Math.min(waitedMillis, PAUSE_MAX_MILLIS));
                ApplicationLoader.current()
                        .timer(Duration.ofMillis(pause))
                        .execute(() -> send(producer, waitedMillis + pause));
            }
        }

        /** The producer reports a partition that does not exist as it reports an unreachable broker. */
        private boolean lacksPartition(Producer<byte[], byte[]> producer) {
            try {
                return record.partition() != null
                        && record.partition()
                                >= producer.partitionsFor(record.topic()).size();
            } catch (RuntimeException noMetadata) {
                return false;
            }
        }

        private void failed(Throwable failure) {
            boolean isAborted = session.isClosed.get();
            boolean mustClose;
            synchronized (this) {
                hasFailed = true;
                mustClose = isFollowed;
            }
            if (mustClose) {
                session.close();
            }
            result.completeExceptionally(isAborted ? new CancellationException("The producer was closed") : failure);
        }
    }
}
