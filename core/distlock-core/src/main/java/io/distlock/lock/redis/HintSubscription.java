package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.spi.LockStoreListener;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers the hints of one process to its listener, and reports after each subscription that hints may have been missed. Thread-safe. */
final class HintSubscription implements Subscription.Subscriber {

    private static final Logger log = LoggerFactory.getLogger(HintSubscription.class);

    private final RedisConnections connections;
    private final String channel;
    private final LockStoreListener listener;
    private final Runnable whenOpen;
    private final Subscription subscription;

    private volatile @Nullable String warning;

    /** @param whenOpen called after each subscription, the first one and those after a reconnection */
    HintSubscription(RedisConnections connections, String channel, LockStoreListener listener, Runnable whenOpen) {
        this.connections = connections;
        this.channel = channel;
        this.listener = listener;
        this.whenOpen = whenOpen;
        this.subscription = new Subscription(connections.timer(), List.of(channel), this);
    }

    void open() {
        subscription.open();
    }

    /** Present while the subscription keeps failing. */
    Optional<String> warning() {
        return Optional.ofNullable(warning);
    }

    /** Ends the subscription; the future is done when its connection is closed. */
    CompletableFuture<Void> close() {
        return subscription.close();
    }

    @Override
    public CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> connect(Runnable whenObsolete) {
        return connections.openPubSub(whenObsolete);
    }

    @Override
    public void onSubscribed(String to) {
        warning = null;
        tell(listener::onHintsMissed);
        whenOpen.run();
    }

    @Override
    public void onMessage(String from, String text) {
        HintMessage.parse(text)
                .ifPresentOrElse(
                        hint -> tell(() -> hint.kind().tell(listener, hint.key(), hint.owner())),
                        () -> log.debug("Ignored an unrecognized message on channel {}", channel));
    }

    @Override
    public void onUnavailable(Throwable failure, boolean isFirst) {
        boolean isAway = Stages.cause(failure) instanceof RedisConnectionException;
        String problem = "%s; retrying: %s"
                .formatted(
                        isAway
                                ? "Redis cannot be used, so no lock can be acquired for now"
                                : "No wake-up notifications on channel " + channel
                                        + " for now, so waiting for locks is slower",
                        RedisFailures.describe(new CallName("subscription", channel), failure)
                                .getMessage());
        warning = isAway ? null : problem; // health reports an unreachable server by itself
        if (isFirst) {
            log.warn(problem);
        }
    }

    private void tell(Runnable hint) {
        try {
            hint.run();
        } catch (RuntimeException e) {
            log.error("Listener for wake-up notifications on channel {} failed", channel, e);
        }
    }
}
