package io.distlock.benchmarks.messages;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.JitWarmUp;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.Reading;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.benchmarks.measure.Throughput;
import io.distlock.devservers.PostgresNode;
import io.distlock.devservers.RocketNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.messaging.MessagingException;

/**
 * Orders that each commit a row and a RocketMQ event on PostgreSQL, compared with the broker's own transactional messages. An event counts
 * once the consumer has it.
 */
public final class RocketMessages implements Subject {

    private static final String HALF_MESSAGES = "RocketMQ's transactional messages";
    private static final int UNDELIVERED_MAX = 2000;
    private static final int ATTEMPTS_MAX = 45;

    private final List<Series> series = new CopyOnWriteArrayList<>();

    @Override
    public void compare(Comparison comparison) throws Exception {
        try (PostgresNode postgres = PostgresNode.start(Map.of("fsync", "on", "shared_buffers", "512MB"));
                RocketNode nameServer = RocketNode.nameServer();
                RocketNode broker = nameServer.startBroker(
                        "broker-a",
                        IntUnaryOperator.identity(),
                        "autoCreateTopicEnable=true",
                        "flushDiskType=SYNC_FLUSH");
                ConfigurableApplicationContext context = start(postgres, nameServer)) {
            RocketCheckout checkout = context.getBean(RocketCheckout.class);
            DefaultMQPushConsumer consumer = consume(nameServer, context.getBean(RocketMQTemplate.class));
            try {
                Map<String, Measurement> contenders = new LinkedHashMap<>();
                contenders.put(HALF_MESSAGES, length -> sustain(checkout::placeWithHalfMessage, length));
                contenders.put(Comparison.DISTLOCK, length -> {
                    Reading reading = sustain(checkout::placeWithOutbox, length);
                    checkout.awaitEmptyOutbox();
                    return reading;
                });
                JitWarmUp.run(comparison, List.copyOf(contenders.values()));
                comparison.withWarmUp(Duration.ZERO).run(Workloads.THREADS + " threads", "events/s", contenders);
            } finally {
                consumer.shutdown();
            }
        }
    }

    private Reading sustain(Consumer<String> order, Duration length) throws Exception {
        Series events = new Series(series.size());
        series.add(events);
        long start = System.nanoTime();
        var unused = new Throughput(1, Workloads.THREADS, (client, thread) -> {
                    events.awaitMissing(UNDELIVERED_MAX);
                    order.accept(events.nextKey());
                })
                .take(length);
        events.awaitMissing(0);
        return new Reading(events.size() * 1e9 / (System.nanoTime() - start), events.size(), 1);
    }

    /** The first message creates the topic. It fails until the broker has registered with the name server. */
    private static void createTopic(RocketMQTemplate template) {
        for (int attempt = 1; ; attempt++) {
            try {
                var unused = template.syncSend(Broker.TOPIC + ":first", "first");
                return;
            } catch (MessagingException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            }
        }
    }

    private DefaultMQPushConsumer consume(RocketNode nameServer, RocketMQTemplate template) throws MQClientException {
        createTopic(template);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("receiver");
        consumer.setNamesrvAddr(nameServer.address());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPollNameServerInterval(1000);
        consumer.setConsumeMessageBatchMaxSize(32);
        consumer.subscribe(Broker.TOPIC, RocketCheckout.TAG);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.stream()
                    .map(message -> message.getKeys().split("-", 2))
                    .forEach(key -> series.get(Integer.parseInt(key[0])).arrive(Integer.parseInt(key[1])));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer;
    }

    private static ConfigurableApplicationContext start(PostgresNode postgres, RocketNode nameServer) {
        return Applications.of(RocketCheckout.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=order",
                        "spring.datasource.url=" + postgres.jdbcUrl(),
                        "spring.datasource.username=" + postgres.username(),
                        "spring.datasource.hikari.maximum-pool-size=32",
                        "rocketmq.name-server=" + nameServer.address(),
                        "rocketmq.producer.group=order",
                        "rocketmq.producer.send-message-timeout=30000",
                        "distlock.store=memory",
                        "distlock.txn.log.type=jdbc",
                        "distlock.txn.messages.enabled=true")
                .run();
    }
}
