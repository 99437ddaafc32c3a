package io.distlock.lock.engine;

import io.distlock.concurrent.ApplicationLoader;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A future that holds a lock, and that its caller gets as it is. The caller can see its result before the lock does, so a request for the
 * lock {@linkplain #releaseFinished checks it} first. Not API. Thread-safe.
 */
public final class FollowedFuture {

    private static final Duration POLL = Duration.ofMillis(10);

    /** Shared by all managers, which is harmless: a check only brings a release forward. */
    private static final Map<LockKey, List<FollowedFuture>> BY_KEY = new ConcurrentHashMap<>();

    private final Future<?> future;
    private final List<LockKey> keys;
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    private FollowedFuture(Future<?> future, List<LockKey> keys) {
        this.future = future;
        this.keys = keys;
    }

    /** Begins the release of these locks where they are held only for a future that is done. */
    public static void releaseFinished(List<LockKey> keys) {
        if (!BY_KEY.isEmpty()) {
            keys.forEach(key -> BY_KEY.getOrDefault(key, List.of()).forEach(FollowedFuture::check));
        }
    }

    /** @param keep keeps the lock, which is bound to this thread, until a stage completes */
    static void follow(Future<?> future, LockKey key, Function<CompletionStage<?>, CompletableFuture<?>> keep) {
        List<LockKey> keys = LockContext.current().handles(key).stream()
                .flatMap(handle -> handle.keys().stream())
                .distinct()
                .toList();
        FollowedFuture followed = new FollowedFuture(future, keys);
        var unused = keep.apply(followed.end);
        followed.start();
    }

    private void start() {
        for (LockKey key : keys) {
            BY_KEY.merge(key, List.of(this), (earlier, added) -> Stream.concat(earlier.stream(), added.stream())
                    .toList());
        }
        if (future instanceof CompletionStage<?> stage) {
            stage.whenComplete((value, failure) -> finish(failure));
            var unused = end.whenComplete((value, failure) -> {
                if (end.isCancelled() && !isDone()) { // by the loss of the lock
                    ActionResults.cancel(stage);
                }
            });
        } else {
            poll(ApplicationLoader.current().timer(POLL));
        }
    }

    /** A plain future has no callback. */
    private void poll(Executor afterPause) {
        afterPause.execute(() -> {
            if (isDone()) {
                finish(null);
            } else {
                poll(afterPause);
            }
        });
    }

    private void check() {
        if (!isDone()) {
            return;
        }
        if (future instanceof CompletionStage<?> stage) {
            stage.whenComplete((value, failure) -> finish(failure));
        } else {
            finish(null);
        }
    }

    private boolean isDone() {
        try {
            return future.isDone();
        } catch (UnsupportedOperationException minimalStage) {
            return false;
        }
    }

    /** Synchronized, so that no thread returns before the release has begun. */
    private synchronized void finish(@Nullable Throwable failure) {
        if (failure == null) {
            end.complete(true);
        } else {
            end.completeExceptionally(failure);
        }
        for (LockKey key : keys) {
            BY_KEY.computeIfPresent(key, (same, all) -> {
                List<FollowedFuture> rest =
                        all.stream().filter(each -> !each.equals(this)).toList();
                return rest.isEmpty() ? null : rest;
            });
        }
    }
}
