package io.distlock.concurrent;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes on the results of asynchronous calls. Stateless. */
public final class Stages {

    private Stages() {}

    /** Makes a call, and turns an exception that it throws into a failed stage. */
    public static <T extends @Nullable Object> CompletionStage<T> start(Supplier<? extends CompletionStage<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns an action for {@code whenComplete} that gives the target the same result. */
    public static <T extends @Nullable Object> BiConsumer<T, @Nullable Throwable> completing(
            CompletableFuture<T> target) {
        return (value, failure) -> {
            if (failure == null) {
                target.complete(value);
            } else {
                target.completeExceptionally(failure);
            }
        };
    }

    /** Makes all calls, and completes with their results in order. If one fails, the stage fails once all have ended. */
    public static <T, R extends @Nullable Object> CompletableFuture<List<R>> all(
            Collection<T> of, Function<T, ? extends CompletionStage<R>> call) {
        List<CompletableFuture<R>> calls = new ArrayList<>(of.size());
        of.forEach(one -> calls.add(call.apply(one).toCompletableFuture()));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
    }

    /** Removes the wrapper that a dependent stage adds to a failure. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** The stage inside, for what decides on success or failure which stage follows. */
    public static <T> CompletionStage<T> flat(CompletionStage<? extends CompletionStage<T>> stage) {
        return stage.thenCompose(inner -> inner);
    }
}
