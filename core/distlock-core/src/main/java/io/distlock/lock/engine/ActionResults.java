package io.distlock.lock.engine;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Supertypes;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockKey;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Determines from the result of a locked action whether its work continues. Not API. Stateless. */
public final class ActionResults {

    private static final Set<String> LAZY_TYPES = Set.of(
            "java.util.concurrent.Flow$Publisher",
            "java.util.stream.BaseStream",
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

    /** Whether a result of this declared type leaves its work to a later consumer, such as a subscriber. */
    public static boolean isLazy(Class<?> type) {
        return IS_LAZY.get(type) || Callable.class.isAssignableFrom(type);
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
            if (hasEnded(stage)) {
                return result;
            }
            if (isReplaceable(stage.getClass(), action.getClass())) {
                CompletableFuture<?> outcome = keep.apply(stage);
                var unused = outcome.whenComplete((value, failure) -> {
                    if (outcome.isCancelled() && isStoppable(stage) && !hasEnded(stage)) {
                        cancel(stage);
                    }
                });
                return (T) outcome;
            }
            if (stage instanceof Future<?> future) {
                FollowedFuture.follow(future, key, keep);
            } else {
                var unused = keep.apply(stage);
            }
        } else if (result instanceof Future<?> future) {
            // A periodic task never ends, and a delayed one is not the work of this call.
            if (!(future instanceof ScheduledFuture) && !future.isDone()) {
                FollowedFuture.follow(future, key, keep);
            }
        } else if (result != null && isLazyResult(result)) {
            reject(result, key, problems);
        }
        return result;
    }

    /** A {@link Callable} of a named class is data, such as a job from a queue. */
    private static boolean isLazyResult(Object result) {
        Class<?> type = result.getClass();
        return IS_LAZY.get(type) || (result instanceof Callable && (type.isSynthetic() || type.isAnonymousClass()));
    }

    /** Leaves a stream open if the application has accepted the problem. */
    private static void reject(Object result, LockKey key, Problems problems) {
        try {
            problems.report(
                    LockProblem.LAZY_RESULT,
                    key.name(),
                    new Detail(result.getClass().getName()));
        } catch (RuntimeException rejection) {
            if (result instanceof BaseStream<?, ?> stream) {
                try {
                    stream.close();
                } catch (RuntimeException failure) {
                    rejection.addSuppressed(failure);
                }
            }
            throw rejection;
        }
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
}
