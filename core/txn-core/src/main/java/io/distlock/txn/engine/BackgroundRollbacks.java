package io.distlock.txn.engine;

import io.distlock.concurrent.Stages;
import io.distlock.txn.BranchId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs the rollbacks of unanswered calls to one service, a few at a time. A service that hangs thus occupies few threads, however many
 * calls to it fail, and one that responds receives all of them.
 *
 * <p>Thread-safe: guarded by itself, and no call is made under that lock.
 */
final class BackgroundRollbacks {

    private static final int RUNNING_MAX = 4;
    private static final int QUEUED_MAX = 1000;

    private final Function<BranchId, CompletionStage<Void>> rollback;
    private final Executor executor;
    private final Duration waitMax;
    private final LongSupplier nanoTime;
    private final Queue<Request> queue = new ArrayDeque<>();
    private int running;

    /**
     * @param rollback makes one call, which ends within a bounded time; reports a failure through the stage
     * @param executor starts queued calls, so that they inherit neither the stack nor the context of the previous one
     * @param waitMax after which a queued rollback fails without a call
     */
    BackgroundRollbacks(
            Function<BranchId, CompletionStage<Void>> rollback,
            Executor executor,
            Duration waitMax,
            LongSupplier nanoTime) {
        this.rollback = rollback;
        this.executor = executor;
        this.waitMax = waitMax;
        this.nanoTime = nanoTime;
    }

    CompletionStage<Void> request(BranchId branch) {
        Request request = new Request(branch, nanoTime.getAsLong(), new CompletableFuture<>());
        synchronized (this) {
            if (queue.size() == QUEUED_MAX) {
                return CompletableFuture.failedFuture(
                        new RejectedExecutionException("%d rollbacks are already waiting for participant '%s'"
                                .formatted(QUEUED_MAX, branch.participant())));
            }
            if (running == RUNNING_MAX) {
                queue.add(request);
                return request.result();
            }
            running++;
        }
        run(request);
        return request.result();
    }

    private void run(Request request) {
        CompletionStage<Void> call = nanoTime.getAsLong() - request.sinceNanos() < waitMax.toNanos()
                ? rollback.apply(request.branch())
                : CompletableFuture.failedFuture(
                        new TimeoutException("The rollback of %s waited more than %s for earlier ones"
                                .formatted(request.branch(), waitMax)));
        var unused = call.whenComplete(Stages.completing(request.result()))
                .whenCompleteAsync((done, failure) -> runNext(), executor);
    }

    private void runNext() {
        Request next;
        synchronized (this) {
            next = queue.poll();
            if (next == null) {
                running--;
                return;
            }
        }
        run(next);
    }

    private record Request(BranchId branch, long sinceNanos, CompletableFuture<Void> result) {}
}
