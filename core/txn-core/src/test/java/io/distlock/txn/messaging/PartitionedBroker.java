package io.distlock.txn.messaging;

import io.distlock.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/** A simulated broker whose partitions each accept messages in order. Keys are numbers. Confined to one thread. */
final class PartitionedBroker implements MessageSender {

    static final int PARTITIONS = 4;

    private final Simulation simulation;
    private final UnorderedRelayBug bug;
    private final Consumer<StoredMessage> onArrival;
    private final Runnable onResponse;
    private final Map<String, Queue<Request>> partitions = new TreeMap<>();
    private IntSupplier latencyMillis = () -> 1;
    private BooleanSupplier fails = () -> false;
    private Predicate<StoredMessage> isDead = message -> false;
    private boolean isPipelined = true;

    PartitionedBroker(
            Simulation simulation, UnorderedRelayBug bug, Consumer<StoredMessage> onArrival, Runnable onResponse) {
        this.simulation = simulation;
        this.bug = bug;
        this.onArrival = onArrival;
        this.onResponse = onResponse;
    }

    static int partition(StoredMessage message) {
        return Integer.parseInt(message.key().orElseThrow()) % PARTITIONS;
    }

    void respondAfter(IntSupplier millis) {
        latencyMillis = millis;
    }

    void failWhen(BooleanSupplier condition) {
        fails = condition;
    }

    /** Sets whether a key can have several messages in flight, as on Kafka. */
    void pipeline(boolean enabled) {
        isPipelined = enabled;
    }

    /** Holds the messages of the matching partitions until {@link #restartPartitions}. */
    void stopPartitions(Predicate<StoredMessage> matching) {
        isDead = matching;
    }

    void restartPartitions() {
        isDead = message -> false;
        partitions.values().forEach(queue -> queue.forEach(request -> respondLater(queue)));
    }

    int inFlight() {
        return partitions.values().stream().mapToInt(Queue::size).sum();
    }

    @Override
    public void send(StoredMessage message) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Publication> start(StoredMessage message) {
        return enqueue(new Request(message, () -> false));
    }

    @Override
    public OptionalInt partitionOf(StoredMessage message) {
        return bug == UnorderedRelayBug.PARTITIONS_ARE_NOT_PROBED
                ? OptionalInt.empty()
                : OptionalInt.of(partition(message));
    }

    private Optional<Publication> enqueue(Request request) {
        Queue<Request> queue = partitions.computeIfAbsent(
                request.message.destination() + "/" + partition(request.message), name -> new ArrayDeque<>());
        queue.add(request);
        if (!isDead.test(request.message)) {
            respondLater(queue);
        }
        return Optional.of(request);
    }

    private void respondLater(Queue<Request> queue) {
        Runnable response = () -> {
            Optional.ofNullable(queue.poll()).ifPresent(Request::respond);
            onResponse.run();
        };
        var unused = simulation.scheduler().schedule(response, latencyMillis.getAsInt(), TimeUnit.MILLISECONDS);
    }

    private final class Request implements Publication {

        private final StoredMessage message;
        private final BooleanSupplier followsFailure;
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        Request(StoredMessage message, BooleanSupplier followsFailure) {
            this.message = message;
            this.followsFailure = followsFailure;
        }

        @Override
        public CompletionStage<Void> result() {
            return result;
        }

        @Override
        public Optional<Publication> follow(StoredMessage next) {
            return isPipelined ? enqueue(new Request(next, result::isCompletedExceptionally)) : Optional.empty();
        }

        @Override
        public Optional<Publication> queueBehind(StoredMessage next) {
            return isPipelined ? start(next) : Optional.empty();
        }

        /** A failed message may have arrived. */
        void respond() {
            if (followsFailure.getAsBoolean() && bug != UnorderedRelayBug.FOLLOWER_SURVIVES_A_FAILURE) {
                result.cancel(false);
                return;
            }
            boolean isFailure = fails.getAsBoolean();
            if (!isFailure || simulation.random().nextBoolean()) {
                onArrival.accept(message);
            }
            if (isFailure && bug != UnorderedRelayBug.FAILURE_IS_TAKEN_FOR_SUCCESS) {
                result.completeExceptionally(new IllegalStateException("No acknowledgement"));
            } else {
                result.complete(null);
            }
        }
    }
}
