package io.distlock.lock.zookeeper;

import io.distlock.concurrent.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs asynchronous tasks one after the other: a task begins when the stage of the one before is complete. Once nothing is left to do it
 * may retire, and takes no more tasks. Thread-safe.
 */
final class SerialTasks {

    private final BooleanSupplier mayRetire;
    private final Runnable onRetired;
    private final ReentrantLock mutex = new ReentrantLock();

    // guarded by mutex
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private int pending;
    private boolean retired;

    SerialTasks(BooleanSupplier mayRetire, Runnable onRetired) {
        this.mayRetire = mayRetire;
        this.onRetired = onRetired;
    }

    /** Runs a task when its turn comes; null if this has retired. */
    <T> @Nullable CompletableFuture<T> run(Supplier<CompletionStage<T>> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<?> before;
        mutex.lock();
        try {
            if (retired) {
                return null;
            }
            pending++;
            before = last;
            last = result;
        } finally {
            mutex.unlock();
        }
        before.whenComplete((value, failure) -> start(task, result));
        return result;
    }

    private <T> void start(Supplier<CompletionStage<T>> task, CompletableFuture<T> result) {
        Stages.start(task).whenComplete((value, failure) -> {
            retireIfIdle();
            end(result, value, failure);
        });
    }

    @SuppressWarnings("NullAway") // without a failure there is a value, or Void
    private static <T> void end(CompletableFuture<T> result, T value, Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void retireIfIdle() {
        mutex.lock();
        try {
            pending--;
            if (pending > 0 || !mayRetire.getAsBoolean()) {
                return;
            }
            retired = true;
        } finally {
            mutex.unlock();
        }
        onRetired.run();
    }
}
