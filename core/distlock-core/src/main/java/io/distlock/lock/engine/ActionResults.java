package io.distlock.lock.engine;

import io.distlock.concurrent.ApplicationLoader;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Supertypes;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockKey;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Determines from the result of a locked action whether its work continues. Not API. Stateless. */
public final class ActionResults {

    private static final Duration POLL = Duration.ofMillis(10);

    private static final Set<String> LAZY_TYPES = Set.of(
            "java.util.concurrent.Callable",
            "java.util.concurrent.Flow$Publisher",
            "org.reactivestreams.Publisher",
            "kotlinx.coroutines.Deferred",
            "kotlinx.coroutines.flow.Flow",
            "io.reactivex.rxjava3.core.CompletableSource",
            "io.reactivex.rxjava3.core.MaybeSource",
            "io.reactivex.rxjava3.core.ObservableSource",
            "io.reactivex.rxjava3.core.SingleSource",
            "io.smallrye.mutiny.Uni",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    private static final ClassValue<Boolean> IS_LAZY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Supertypes.include(type, LAZY_TYPES::contains);
        }
    };

    /** For managers that belong to no Spring application. */
    static final Problems DEFAULT_PROBLEMS = Problems.withDefaults();

    private ActionResults() {}

    /** Whether a result of this type leaves its work to a later consumer, such as a subscriber. */
    public static boolean isLazy(Class<?> type) {
        return IS_LAZY.get(type);
    }

    /**
     * Lets the lock last until the work of a result has ended, and rejects a lazy result.
     *
     * @param action the code that has returned the result
     * @param keep is called only for unfinished work; keeps the lock until that completes, and returns a future with the outcome
     * @return that future if the caller's type allows it, and otherwise the result
     */
    @SuppressWarnings("unchecked") // see isReplaceable
    public static <T extends @Nullable Object> T follow(
            LockKey key,
            Object action,
            T result,
            Problems problems,
            Function<CompletionStage<?>, CompletableFuture<?>> keep) {
        if (result instanceof CompletionStage<?> stage) {
            if (!hasEnded(stage)) {
                CompletableFuture<?> outcome = keep.apply(stage);
                return isReplaceable(stage.getClass(), action.getClass()) ? (T) outcome : result;
            }
        } else if (result instanceof Future<?> future) {
            // A periodic task never ends, and a delayed one is not the work of this call.
            if (!(future instanceof ScheduledFuture) && !future.isDone()) {
                CompletableFuture<Boolean> end = new CompletableFuture<>();
                poll(future, end, ApplicationLoader.current().timer(POLL));
                var unused = keep.apply(end);
            }
        } else if (result != null && isLazy(result.getClass())) {
            problems.report(
                    LockProblem.LAZY_RESULT,
                    key.name(),
                    new Detail(result.getClass().getName()));
        }
        return result;
    }

    /**
     * Whether cancelling a stage stops its work. A plain {@link CompletableFuture} only hides the end of its task, so the lock would be
     * released while the task still writes. The same holds for a subclass that its dependent stages inherit, as with the JDK's HTTP client.
     * Other subclasses, such as Reactor's, stop their work.
     */
    public static boolean isStoppable(CompletionStage<?> stage) {
        return !(stage instanceof CompletableFuture<?> future)
                || !future.newIncompleteFuture().getClass().equals(future.getClass());
    }

    /** A stage that cannot be cancelled continues, and keeps its lock until it ends. */
    public static void cancel(CompletionStage<?> stage) {
        try {
            stage.toCompletableFuture().cancel(true);
        } catch (UnsupportedOperationException ignored) {
            // It does not interoperate with CompletableFuture.
        }
    }

    /** A minimal stage does not support {@code isDone}. */
    private static boolean hasEnded(CompletionStage<?> stage) {
        AtomicBoolean hasEnded = new AtomicBoolean();
        stage.whenComplete((value, failure) -> hasEnded.set(true));
        return hasEnded.get();
    }

    /** Whether the action cannot have declared a more specific future than {@link CompletableFuture}, because it can name none. */
    private static boolean isReplaceable(Class<?> type, Class<?> action) {
        boolean isVisible = Modifier.isPublic(type.getModifiers())
                ? type.getModule().isExported(type.getPackageName(), action.getModule())
                : type.getPackageName().equals(action.getPackageName());
        return type == CompletableFuture.class
                || (type.getSuperclass() == CompletableFuture.class
                        && !isVisible
                        && Stream.of(type.getInterfaces())
                                .noneMatch(each -> Future.class.isAssignableFrom(each)
                                        || CompletionStage.class.isAssignableFrom(each)));
    }

    /** A plain future has no callback. */
    private static void poll(Future<?> future, CompletableFuture<Boolean> end, Executor afterPause) {
        afterPause.execute(() -> {
            if (future.isDone()) {
                end.complete(true);
            } else {
                poll(future, end, afterPause);
            }
        });
    }
}
