package io.distlock.lock.redis;

import io.lettuce.core.RedisFuture;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription on a connection of its own. It is opened in the background and retried until it succeeds; from then on the client
 * reconnects and subscribes again by itself. Thread-safe.
 */
final class Subscription {

    /** Opens the connection of a subscription and receives its events, on I/O threads of the client. */
    interface Subscriber {

        /**
         * Opens a connection.
         *
         * @param whenObsolete to be called if the connection turns out to lead to the wrong server, which replaces it
         */
        CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> connect(Runnable whenObsolete);

        /** Called for each channel after each subscription. Earlier messages may have been missed. */
        void onSubscribed(String channel);

        void onMessage(String channel, String text);

        /** Called for each failed attempt, and tells whether it is the first of consecutive ones. */
        void onUnavailable(Throwable failure, boolean isFirst);
    }

    private static final Logger log = LoggerFactory.getLogger(Subscription.class);
    private static final long RETRY_MIN_MILLIS = 100;
    private static final long RETRY_MAX_MILLIS = 2_000;
    private static final long ANSWER_MAX_MILLIS = 10_000;

    private final Timer timer;
    private final List<String> channels;
    private final Subscriber subscriber;
    private final AtomicReference<@Nullable StatefulRedisPubSubConnection<String, String>> connection =
            new AtomicReference<>();
    private volatile boolean closed;

    Subscription(Timer timer, List<String> channels, Subscriber subscriber) {
        this.timer = timer;
        this.channels = channels;
        this.subscriber = subscriber;
    }

    void open() {
        open(RETRY_MIN_MILLIS);
    }

    /** Ends the subscription; the future is done when its connection is closed. */
    CompletableFuture<Void> close() {
        closed = true;
        StatefulRedisPubSubConnection<String, String> opened = connection.getAndSet(null);
        return opened == null ? CompletableFuture.completedFuture(null) : opened.closeAsync();
    }

    private void open(long retryMillis) {
        if (closed) {
            return;
        }
        CompletableFuture<Void> obsolete = new CompletableFuture<>();
        try {
            subscriber.connect(() -> obsolete.complete(null)).whenComplete((opened, failure) -> {
                if (failure != null) {
                    retry(retryMillis, failure);
                } else {
                    subscribe(opened, retryMillis);
                    var unused = obsolete.thenRun(() -> replace(opened));
                }
            });
        } catch (RuntimeException e) {
            retry(retryMillis, e);
        }
    }

    private void subscribe(StatefulRedisPubSubConnection<String, String> opened, long retryMillis) {
        connection.set(opened);
        if (closed) {
            var unused = close();
            return;
        }
        opened.addListener(new Receiver());
        RedisFuture<Void> subscription = opened.async().subscribe(channels.toArray(String[]::new));
        Timeout limit = timer.newTimeout(late -> subscription.cancel(true), ANSWER_MAX_MILLIS, TimeUnit.MILLISECONDS);
        subscription.whenComplete((done, failure) -> {
            limit.cancel();
            if (failure != null && discard(opened)) {
                retry(retryMillis, failure);
            }
        });
    }

    private void replace(StatefulRedisPubSubConnection<String, String> opened) {
        if (discard(opened)) {
            open();
        }
    }

    /** Closes a connection if it is still the current one. */
    private boolean discard(StatefulRedisPubSubConnection<String, String> opened) {
        boolean current = connection.compareAndSet(opened, null);
        if (current) {
            var unused = opened.closeAsync();
        }
        return current;
    }

    private void retry(long millis, Throwable failure) {
        if (closed) {
            return;
        }
        subscriber.onUnavailable(failure, millis == RETRY_MIN_MILLIS);
        try {
            long next = Math.min(2 * millis, RETRY_MAX_MILLIS);
            timer.newTimeout(ignored -> open(next), millis, TimeUnit.MILLISECONDS);
        } catch (IllegalStateException e) {
            log.debug("The timer of the Redis client was stopped, so {} is not subscribed to again", channels, e);
        }
    }

    private final class Receiver extends RedisPubSubAdapter<String, String> {

        @Override
        public void message(String channel, String text) {
            subscriber.onMessage(channel, text);
        }

        @Override
        public void subscribed(String channel, long count) {
            subscriber.onSubscribed(channel);
        }
    }
}
