package io.distlock.txn.engine;

import io.distlock.diagnostics.catalog.TransactionProblem;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Judges a future that the work of a transaction returns. Its caller may never read it, so it decides the outcome. Stateless. */
public final class ReturnedFuture {

    private ReturnedFuture() {}

    /**
     * Returns the exception of a failed future, and empty for any other result. Does not block.
     *
     * @param work its name in messages
     * @param rejection creates the exception for a future that is not complete
     * @throws CancellationException if the future was cancelled, or cannot be read because of an interrupt
     */
    public static Optional<Throwable> failureOf(
            @Nullable Object result, String work, Function<String, RuntimeException> rejection) {
        // A minimal stage is a CompletableFuture that supports no method of Future.
        Object readable = result instanceof CompletableFuture<?> stage ? stage.toCompletableFuture() : result;
        if (!(readable instanceof Future<?> future)) {
            return Optional.empty();
        }
        if (!future.isDone()) {
            throw TransactionProblem.INCOMPLETE_FUTURE.rejection(rejection, work);
        }
        try {
            future.get();
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("Interrupted while reading the result of " + work);
        }
    }
}
