package io.distlock.txn.messaging;

import io.distlock.txn.Printable;
import io.distlock.txn.messaging.MessageSender.Publication;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of deliveries with as many in flight as their order allows. A message waits for the previous one of its delivery, and
 * for the previous one of its key, unless it can {@linkplain Publication#follow follow} that one. Confined to the relay's thread.
 */
final class Dispatcher {

    /** Keeps an unresponsive destination from occupying all threads of a sender that blocks. */
    private static final int THREADS_PER_DESTINATION = 32;

    private final MessageSender sender;
    private final Executor threads;
    private final Runnable wake;
    private final RelayWarnings warnings;
    private final Map<String, Key> keys = new HashMap<>();
    private final Map<String, BlockingSends> blocking = new HashMap<>();
    private final Queue<Key> changed = new ArrayDeque<>();

    /** Filled by the threads of the senders. Each message in flight adds at most two. */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    /** @param wake makes the relay's thread call {@link #run} */
    Dispatcher(MessageSender sender, Executor threads, Runnable wake, RelayWarnings warnings) {
        this.sender = sender;
        this.threads = threads;
        this.wake = wake;
        this.warnings = warnings;
    }

    /** Queues a delivery of at least one message behind the earlier ones of its keys, and starts what can start. */
    void add(Delivery delivery) {
        Progress progress = new Progress(delivery);
        for (int i = 0; i < progress.keys.length; i++) {
            Key key = keys.computeIfAbsent(delivery.messages().get(i).sequence(), Key::new);
            progress.keys[i] = key;
            key.waiting.add(new Entry(progress, i));
        }
        changed.add(progress.keys[0]);
        advanceChanged();
    }

    /** Processes the results that have arrived. */
    void run() {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
        advanceChanged();
    }

    boolean isIdle() {
        return keys.isEmpty();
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

    /** Starts or drops the first message of a key; false if it has to wait. */
    private boolean advance(Key key, Entry entry) {
        Progress progress = entry.progress();
        if (progress.isStopped) {
            return true;
        }
        if (entry.index() != progress.started
                || (progress.inFlight > 0 && !progress.keys[entry.index() - 1].equals(key))) {
            return false;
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
        key.inFlight++;
        progress.inFlight++;
        progress.started++;
        var unused = publication.result().whenComplete((nothing, failure) -> post(() -> ended(entry, failure)));
        return true;
    }

    private Optional<Publication> publish(Key key, Entry entry) {
        try {
            if (key.inFlight > 0) {
                return key.last == null ? Optional.empty() : key.last.follow(entry.message());
            }
            return sender.start(entry.message()).or(() -> Optional.of(sendOnThread(entry)));
        } catch (RuntimeException | LinkageError e) {
            return Optional.of(() -> CompletableFuture.failedFuture(e));
        }
    }

    private void ended(Entry entry, @Nullable Throwable failure) {
        Progress progress = entry.progress();
        Key key = progress.keys[entry.index()];
        key.inFlight--;
        progress.inFlight--;
        changed.add(key);
        if (failure != null) {
            failed(
                    entry,
                    failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure);
        } else if (progress.started < progress.keys.length) {
            changed.add(progress.keys[progress.started]);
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
            progress.error = Delivery.describe(message, failure);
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
                    .accept(new Delivery.Result(Math.min(progress.started, progress.firstFailed), progress.error));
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
        return () -> result;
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
        private final Key[] keys;
        private int started;
        private int inFlight;
        private int firstFailed = Integer.MAX_VALUE;
        private @Nullable String error;
        private boolean isStopped;

        Progress(Delivery delivery) {
            this.delivery = delivery;
            this.keys = new Key[delivery.messages().size()];
        }
    }

    private static final class Key {

        private final String name;
        private final Queue<Entry> waiting = new ArrayDeque<>(1);
        private int inFlight;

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
