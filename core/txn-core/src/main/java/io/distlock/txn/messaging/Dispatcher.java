package io.distlock.txn.messaging;

import io.distlock.concurrent.Stages;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.messaging.MessageSender.Publication;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of each delivery in order. A message waits for the previous one, unless it has the same key and can {@linkplain
 * Publication#follow follow} that one. Deliveries do not wait for each other. Confined to the relay's thread.
 */
final class Dispatcher {

    /** Keeps an unresponsive destination from occupying all threads of a sender that blocks. */
    private static final int THREADS_PER_DESTINATION = 32;

    private final String instance;
    private final MessageSender sender;
    private final Executor threads;
    private final Runnable wake;
    private final RelayWarnings warnings;
    private final Map<String, BlockingSends> blocking = new HashMap<>();

    /** Filled by the threads of the senders. Each message in flight adds at most two. */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    /** The deliveries with a result that has not been acted on. */
    private final Set<Progress> changed = new LinkedHashSet<>();

    private int unfinished;

    /**
     * Creates a dispatcher without deliveries.
     *
     * @param instance names this process in errors
     * @param wake makes the relay's thread call {@link #run}
     */
    Dispatcher(String instance, MessageSender sender, Executor threads, Runnable wake, RelayWarnings warnings) {
        this.instance = instance;
        this.sender = sender;
        this.threads = threads;
        this.wake = wake;
        this.warnings = warnings;
    }

    /** Starts a delivery of at least one message. */
    void add(Delivery delivery) {
        unfinished++;
        advance(new Progress(delivery));
    }

    /** Processes the results that have arrived. */
    void run() {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
        changed.forEach(this::advance);
        changed.clear();
    }

    boolean isIdle() {
        return unfinished == 0;
    }

    /** Starts the messages that need not wait, or ends the delivery. */
    private void advance(Progress progress) {
        boolean hasStarted = true;
        while (hasStarted
                && !progress.isStopped
                && progress.started < progress.delivery.messages().size()) {
            progress.isStopped = !progress.delivery.isPermitted().getAsBoolean();
            hasStarted = !progress.isStopped && start(new Entry(progress, progress.started));
        }
        if (progress.inFlight == 0) {
            unfinished--;
            progress.delivery
                    .onEnd()
                    .accept(new Delivery.Result(
                            Math.min(progress.started, progress.firstFailed),
                            progress.error,
                            progress.isRejected,
                            progress.mayArriveLater));
        }
    }

    /** Returns false if the message has to wait. */
    private boolean start(Entry entry) {
        Publication publication = publish(entry).orElse(null);
        if (publication == null) {
            return false;
        }
        Progress progress = entry.progress();
        progress.last = progress.delivery.isRetry() && entry.index() == 0 ? null : publication;
        progress.inFlight++;
        progress.started++;
        var unused =
                publication.result().whenComplete((nothing, failure) -> post(() -> ended(entry, publication, failure)));
        return true;
    }

    private Optional<Publication> publish(Entry entry) {
        Progress progress = entry.progress();
        try {
            if (progress.inFlight == 0) {
                return sender.start(entry.message()).or(() -> Optional.of(sendOnThread(entry)));
            }
            StoredMessage previous = progress.delivery.messages().get(entry.index() - 1);
            return progress.last != null
                            && previous.sequence().equals(entry.message().sequence())
                    ? progress.last.follow(entry.message())
                    : Optional.empty();
        } catch (RuntimeException | LinkageError e) {
            return Optional.of(() -> CompletableFuture.failedFuture(e));
        }
    }

    private void ended(Entry entry, Publication publication, @Nullable Throwable failure) {
        Progress progress = entry.progress();
        progress.inFlight--;
        changed.add(progress);
        if (failure != null) {
            Throwable cause = Stages.cause(failure);
            progress.mayArriveLater |= publication.mayArriveLater() && !sender.isRejection(cause);
            failed(entry, cause);
        }
    }

    private void failed(Entry entry, Throwable failure) {
        Progress progress = entry.progress();
        progress.isStopped = true;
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
        private int started;
        private int inFlight;
        private int firstFailed = Integer.MAX_VALUE;
        private @Nullable String error;
        private boolean isRejected;
        private boolean mayArriveLater;
        private boolean isStopped;

        /** The latest publication, if others may follow it. */
        private @Nullable Publication last;

        Progress(Delivery delivery) {
            this.delivery = delivery;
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
