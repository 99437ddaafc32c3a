package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockStoreException;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.api.StatefulConnection;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that is opened on first use, and again after an attempt has failed or the connection has become unusable. Attempts run one
 * at a time, and start at most ten times a second; calls wait for the next one. Thread-safe; never blocks.
 */
final class LazyConnection<C extends StatefulConnection<String, String>> {

    private static final long ATTEMPT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Supplier<CompletionStage<C>> opener;
    private final Predicate<C> usable;
    private final ScheduledExecutorService scheduler;
    private final AtomicReference<@Nullable Opening<C>> current = new AtomicReference<>();
    private volatile long nextAttemptNanos = System.nanoTime();
    private volatile boolean closed;

    LazyConnection(Supplier<CompletionStage<C>> opener, Predicate<C> usable, ScheduledExecutorService scheduler) {
        this.opener = opener;
        this.usable = usable;
        this.scheduler = scheduler;
    }

    CompletableFuture<C> get() {
        Opening<C> known = current.get();
        if (known != null && isUsable(known)) {
            return known.get();
        }
        if (closed) {
            return CompletableFuture.failedFuture(storeClosed());
        }
        Opening<C> fresh = new Opening<>();
        CompletableFuture<C> place = fresh.get();
        Opening<C> winner = current.compareAndExchange(known, fresh);
        if (winner != known) {
            // somebody else was quicker, with an attempt (or, if they dropped it, leave it to the next call)
            return winner != null ? winner.get() : CompletableFuture.failedFuture(notConnected());
        }
        discard(known);
        openWhenDue(fresh);
        return place;
    }

    /** Whether it is connected now. Opens nothing. */
    boolean isOpen() {
        Opening<C> known = current.get();
        CompletableFuture<C> outcome = known == null ? null : known.outcome();
        return outcome != null
                && !outcome.isCompletedExceptionally()
                && outcome.join().isOpen();
    }

    /** Closes a connection that is of no use any more; one that was opened after it stays. */
    void drop(C useless) {
        Opening<C> known = current.get();
        CompletableFuture<C> outcome = known == null ? null : known.outcome();
        if (outcome != null
                && !outcome.isCompletedExceptionally()
                && outcome.join() == useless
                && current.compareAndSet(known, null)) {
            discard(known);
        }
    }

    /**
     * Closes for good, and fails the waiting calls, whose timeouts end with the client. An attempt under way closes what it opens. The
     * future is done when an open connection is closed.
     */
    CompletableFuture<Void> close() {
        closed = true;
        Opening<C> last = current.getAndSet(null);
        if (last != null && last.outcome() == null) {
            last.fail(storeClosed());
            return CompletableFuture.completedFuture(null);
        }
        return discard(last);
    }

    private void openWhenDue(Opening<C> fresh) {
        long delayNanos = nextAttemptNanos - System.nanoTime();
        if (delayNanos <= 0 || closed) {
            open(fresh);
            return;
        }
        try {
            var unused = scheduler.schedule(() -> open(fresh), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            fresh.fail(e);
        }
    }

    private void open(Opening<C> fresh) {
        nextAttemptNanos = System.nanoTime() + ATTEMPT_INTERVAL_NANOS;
        CompletionStage<C> opening = closed ? CompletableFuture.failedFuture(storeClosed()) : Stages.start(opener);
        opening.whenComplete((connection, failure) -> {
            if (failure != null) {
                fresh.fail(failure);
            } else if (closed) {
                connection.closeAsync();
                fresh.fail(storeClosed());
            } else {
                fresh.succeed(connection);
                if (closed) { // in between
                    connection.closeAsync();
                }
            }
        });
    }

    private boolean isUsable(Opening<C> known) {
        CompletableFuture<C> outcome = known.outcome();
        return outcome == null || !outcome.isCompletedExceptionally() && usable.test(outcome.join());
    }

    private CompletableFuture<Void> discard(@Nullable Opening<C> known) {
        CompletableFuture<C> outcome = known == null ? null : known.outcome();
        return outcome == null
                ? CompletableFuture.completedFuture(null)
                : outcome.thenCompose(
                        open -> isClosed(open) ? CompletableFuture.completedFuture(null) : open.closeAsync());
    }

    /** Whether it was closed for good; one that is merely lost comes back. */
    static boolean isClosed(StatefulConnection<?, ?> connection) {
        return connection instanceof RedisChannelHandler<?, ?> handler && handler.isClosed();
    }

    private static LockStoreException storeClosed() {
        return new LockStoreException("The store is closed");
    }

    private static LockStoreException notConnected() {
        return new LockStoreException("The connection to Redis is being re-established");
    }

    /**
     * One attempt to open a connection, and the calls that wait for it. They continue in the order in which they came, and later calls
     * after them, so that an acquire and the release behind it are never sent the wrong way round; dependents of one {@link
     * CompletableFuture} would run last in, first out. Thread-safe.
     */
    static final class Opening<C> {

        private static final int WAITING_MAX = 100_000;

        private final Queue<CompletableFuture<C>> waiting = new ArrayDeque<>(); // guarded by itself
        private volatile @Nullable CompletableFuture<C> outcome;

        /** The connection once it is open and all who asked before have gone on. */
        CompletableFuture<C> get() {
            CompletableFuture<C> known = outcome;
            if (known != null) {
                return known;
            }
            synchronized (waiting) {
                known = outcome;
                if (known != null) {
                    return known;
                }
                if (waiting.size() >= WAITING_MAX) {
                    return CompletableFuture.failedFuture(new LockStoreException(
                            "More than %d calls wait for the connection to Redis".formatted(WAITING_MAX)));
                }
                CompletableFuture<C> place = new CompletableFuture<>();
                waiting.add(place);
                return place;
            }
        }

        /** What became of the attempt; null as long as it is under way. */
        @Nullable
        CompletableFuture<C> outcome() {
            return outcome;
        }

        void succeed(C connection) {
            end(CompletableFuture.completedFuture(connection));
        }

        /** Publishes the failure before it notifies the waiting calls. Otherwise, new calls could keep the attempt from ever ending. */
        void fail(Throwable failure) {
            CompletableFuture<C> failed = CompletableFuture.failedFuture(failure);
            outcome = failed;
            end(failed);
        }

        private void end(CompletableFuture<C> result) {
            while (true) { // ends when nobody waits any more
                CompletableFuture<C> next;
                synchronized (waiting) {
                    next = waiting.poll();
                    if (next == null) {
                        outcome = result;
                        return;
                    }
                }
                result.whenComplete(Stages.completing(next));
            }
        }
    }
}
