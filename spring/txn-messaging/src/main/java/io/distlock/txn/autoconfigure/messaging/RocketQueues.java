package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.messaging.TopicQueues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.rocketmq.common.message.MessageQueue;
import org.jspecify.annotations.Nullable;

/** The queues of one topic for ordered messages, including those of brokers that are down. Thread-safe. */
final class RocketQueues {

    /** Another instance or an operator can change the stored queues. */
    private static final Duration VALIDITY = Duration.ofSeconds(5);

    private final TopicQueues stored;
    private final LongSupplier nanoTime;
    private volatile @Nullable View view;

    private record View(SortedMap<String, Integer> listed, List<MessageQueue> all, long readNanos) {}

    RocketQueues(TopicQueues stored, LongSupplier nanoTime) {
        this.stored = stored;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns all queues in the client's order, which is by broker and number. May query the database.
     *
     * @param listed the queues that the client knows; at least one
     */
    List<MessageQueue> complete(List<MessageQueue> listed) {
        SortedMap<String, Integer> counts = countsOf(listed);
        long now = nanoTime.getAsLong();
        View current = view;
        if (current == null || !current.listed().equals(counts) || now - current.readNanos() >= VALIDITY.toNanos()) {
            current = new View(counts, read(listed.get(0).getTopic(), counts), now);
            view = current;
        }
        return current.all();
    }

    /** Explains why a key waits, if the name server does not list the broker of its queue. */
    Optional<String> absenceOf(MessageQueue queue) {
        View current = view;
        if (current == null || current.listed().containsKey(queue.getBrokerName())) {
            return Optional.empty();
        }
        return Optional.of(
                ("Broker '%s' is unavailable or does not have the topic, and the key waits for it to keep its order."
                                + " If it is gone for good, run: %s")
                        .formatted(queue.getBrokerName(), stored.resetStatement()));
    }

    private static SortedMap<String, Integer> countsOf(List<MessageQueue> queues) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        queues.forEach(queue -> counts.merge(queue.getBrokerName(), queue.getQueueId() + 1, Math::max));
        return counts;
    }

    private List<MessageQueue> read(String topic, SortedMap<String, Integer> listed) {
        List<MessageQueue> all = new ArrayList<>();
        try {
            stored.reconcile(listed).forEach((broker, count) -> {
                for (int id = 0; id < count; id++) {
                    all.add(new MessageQueue(topic, broker, id));
                }
            });
        } catch (Exception e) {
            throw new IllegalStateException("The stored queues of the topic cannot be read", e);
        }
        return List.copyOf(all);
    }
}
