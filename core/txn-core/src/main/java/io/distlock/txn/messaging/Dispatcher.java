package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import io.distlock.txn.messaging.MessageSender.Publication;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of deliveries with as many in flight as their order allows. A message waits for the previous one of its delivery, and
 * for the previous one of its key, unless it can {@linkplain Publication#follow follow} that one. A message that waits for
 * another key reserves its place in its own key only briefly, so that a failing destination does not delay other deliveries. Confined to
 * the relay's thread.
 */
final class Dispatcher {

    /** Keeps an unresponsive destination from occupying all threads of a sender that blocks. */
    private static final int THREADS_PER_DESTINATION = 32;

    private static final Duration RESERVATION = Duration.ofSeconds(1);
    private static final Duration RESERVATION_CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Comparator<Entry> ORDER =
            Comparator.comparingLong((Entry entry) -> entry.progress().number).thenComparingInt(Entry::index);

    private final String instance;
    private final LongSupplier nanoTime;
    private final MessageSender sender;
    private final Executor threads;
    private final Runnable wake;
    private final RelayWarnings warnings;
    private final Map<String, Key> keys = new HashMap<>();
    private final Map<String, BlockingSends> blocking = new HashMap<>();
    private final Queue<Key> changed = new ArrayDeque<>();

    /** The keys that wait for a reservation. */
    private final Set<Key> reserved = new LinkedHashSet<>();

    /** Filled by the threads of the senders. Each message in flight adds at most two. */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    private long deliveries;
    private long checkedNanos;

    /**
     * Creates a dispatcher without deliveries.
     *
     * @param instance names this process in errors
     * @param wake makes the relay's thread call {@link #run}
     */
    Dispatcher(
            String instance,
            MessageSender sender,
            Executor threads,
            Runnable wake,
            RelayWarnings warnings,
            LongSupplier nanoTime) {
        this.instance = instance;
        this.sender = sender;
        this.threads = threads;
        this.wake = wake;
        this.warnings = warnings;
        this.nanoTime = nanoTime;
        this.checkedNanos = nanoTime.getAsLong();
    }

    /** Queues a delivery of at least one message behind the earlier ones of its keys, and starts what can start. */
    void add(Delivery delivery) {
        long reservedUntil = nanoTime.getAsLong() + (delivery.isRetry() ? 0 : RESERVATION.toNanos());
        Progress progress = new Progress(delivery, ++deliveries, reservedUntil);
        for (int i = 0; i < progress.keys.length; i++) {
            enqueue(progress, i);
        }
        changed.add(progress.keys[0]);
        advanceChanged();
    }

    /** Processes the results that have arrived, and the reservations that have expired. */
    void run() {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
        long now = nanoTime.getAsLong();
        if (now - checkedNanos >= RESERVATION_CHECK_INTERVAL.toNanos()) {
            checkedNanos = now;
            changed.addAll(reserved);
            reserved.clear();
        }
        advanceChanged();
    }

    boolean isIdle() {
        return keys.isEmpty();
    }

    private void enqueue(Progress progress, int index) {
        Key key = keys.computeIfAbsent(progress.delivery.messages().get(index).sequence(), Key::new);
        progress.keys[index] = key;
        progress.isQueued[index] = true;
        key.waiting.add(new Entry(progress, index));
    }

    /** Considers the next message of a delivery. If it has given up its reservation, it goes before later deliveries again. */
    private void offerNext(Progress progress) {
        if (!progress.isStopped && progress.started < progress.keys.length) {
            if (!progress.isQueued[progress.started]) {
                enqueue(progress, progress.started);
            }
            changed.add(progress.keys[progress.started]);
        }
    }

    private void advanceChanged() {
        for (Key key = changed.poll(); key != null; key = changed.poll()) {
            while (!key.waiting.isEmpty() && advance(key, key.waiting.element())) {
                key.waiting.remove();
            }
            if (key.waiting.isEmpty() && key.inFlight == 0) {
                keys.remove(key.name, key);
            }
        }
    }

    /** Starts, drops or sets aside the first message of a key; false if it has to wait. */
    private boolean advance(Key key, Entry entry) {
        Progress progress = entry.progress();
        if (progress.isStopped) {
            return true;
        }
        if (entry.index() != progress.started
                || (progress.inFlight > 0 && !progress.keys[entry.index() - 1].equals(key))) {
            if (nanoTime.getAsLong() - progress.reservedUntilNanos < 0) {
                reserved.add(key);
                return false;
            }
            progress.isQueued[entry.index()] = false;
            return true;
        }
        if (!progress.delivery.isPermitted().getAsBoolean()) {
            stop(progress);
            endIfDone(progress);
            return true;
        }
        Publication publication = publish(key, entry).orElse(null);
        if (publication == null) {
            return false;
        }
        key.last = progress.delivery.isRetry() && entry.index() == 0 ? null : publication;
        key.lastDelivery = progress.number;
        key.inFlight++;
        progress.inFlight++;
        progress.started++;
        if (progress.started < progress.keys.length && progress.keys[progress.started].name.equals(key.name)) {
            offerNext(progress);
        }
        var unused =
                publication.result().whenComplete((nothing, failure) -> post(() -> ended(entry, publication, failure)));
        return true;
    }

    private Optional<Publication> publish(Key key, Entry entry) {
        try {
            if (key.inFlight == 0) {
                return sender.start(entry.message()).or(() -> Optional.of(sendOnThread(entry)));
            }
            Publication last = key.last;
            if (last == null) {
                return Optional.empty();
            }
            if (key.lastDelivery == entry.progress().number) {
                return last.follow(entry.message());
            }
            // Another delivery overtakes a failed one in any case, but a message must not overtake its own predecessor.
            return entry.progress().inFlight == 0 ? last.queueBehind(entry.message()) : Optional.empty();
        } catch (RuntimeException | LinkageError e) {
            return Optional.of(() -> CompletableFuture.failedFuture(e));
        }
    }

    private void ended(Entry entry, Publication publication, @Nullable Throwable failure) {
        Progress progress = entry.progress();
        Key key = progress.keys[entry.index()];
        key.inFlight--;
        progress.inFlight--;
        changed.add(key);
        if (failure != null) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            progress.mayArriveLater |= publication.mayArriveLater() && !sender.isRejection(cause);
            failed(entry, cause);
        } else {
            progress.delivery.onAcknowledged().run();
            offerNext(progress);
        }
        endIfDone(progress);
    }

    private void failed(Entry entry, Throwable failure) {
        Progress progress = entry.progress();
        stop(progress);
        if (entry.index() > progress.firstFailed) {
            return;
        }
        progress.firstFailed = entry.index();
        progress.error = null;
        if (!(failure instanceof CancellationException)) {
            StoredMessage message = entry.message();
            progress.error = Delivery.describe(message, instance, failure);
            progress.isRejected = sender.isRejection(failure);
            warnings.warn(
                    "Message %s for '%s' has committed but is not delivered; it is retried, and listed by the endpoint 'transactions'"
                            .formatted(message.id(), Printable.of(message.address())),
                    failure);
        }
    }

    private void stop(Progress progress) {
        if (!progress.isStopped) {
            progress.isStopped = true;
            changed.addAll(List.of(progress.keys).subList(progress.started, progress.keys.length));
        }
    }

    private static void endIfDone(Progress progress) {
        if (progress.inFlight == 0 && (progress.isStopped || progress.started == progress.keys.length)) {
            progress.delivery
                    .onEnd()
                    .accept(new Delivery.Result(
                            Math.min(progress.started, progress.firstFailed),
                            progress.error,
                            progress.isRejected,
                            progress.mayArriveLater));
        }
    }

    private Publication sendOnThread(Entry entry) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        BlockingSends sends = blocking.computeIfAbsent(entry.message().target(), BlockingSends::new);
        sends.add(() -> {
            try {
                if (!entry.progress().delivery.isPermitted().getAsBoolean()) {
                    throw new CancellationException();
                }
                sender.send(entry.message());
                result.complete(null);
            } catch (Throwable e) {
                result.completeExceptionally(e);
            } finally {
                post(sends::ended);
            }
        });
        return new Publication() {
            @Override
            public CompletionStage<Void> result() {
                return result;
            }

            /** A sender that blocks does not tell how far a message has got. */
            @Override
            public boolean mayArriveLater() {
                return !result.isCancelled();
            }
        };
    }

    private void post(Runnable event) {
        events.add(event);
        wake.run();
    }

    private record Entry(Progress progress, int index) {

        StoredMessage message() {
            return progress.delivery.messages().get(index);
        }
    }

    private static final class Progress {

        private final Delivery delivery;
        private final long number;
        private final long reservedUntilNanos;
        private final Key[] keys;

        /** False for a message that has given up its reservation. */
        private final boolean[] isQueued;

        private int started;
        private int inFlight;
        private int firstFailed = Integer.MAX_VALUE;
        private @Nullable String error;
        private boolean isRejected;
        private boolean mayArriveLater;
        private boolean isStopped;

        Progress(Delivery delivery, long number, long reservedUntilNanos) {
            this.delivery = delivery;
            this.number = number;
            this.reservedUntilNanos = reservedUntilNanos;
            this.keys = new Key[delivery.messages().size()];
            this.isQueued = new boolean[delivery.messages().size()];
        }
    }

    private static final class Key {

        private final String name;
        private final Queue<Entry> waiting = new PriorityQueue<>(1, ORDER);
        private int inFlight;
        private long lastDelivery;

        /** The latest publication, if others may follow it. */
        private @Nullable Publication last;

        Key(String name) {
            this.name = name;
        }
    }

    private final class BlockingSends {

        private final String destination;
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private int running;

        BlockingSends(String destination) {
            this.destination = destination;
        }

        void add(Runnable send) {
            if (running == THREADS_PER_DESTINATION) {
                waiting.add(send);
            } else {
                threads.execute(send);
                running++;
            }
        }

        void ended() {
            if (!waiting.isEmpty()) {
                threads.execute(waiting.remove());
            } else if (--running == 0) {
                blocking.remove(destination);
            }
        }
    }
}
