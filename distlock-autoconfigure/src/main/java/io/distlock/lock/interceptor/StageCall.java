package io.distlock.lock.interceptor;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.engine.ActionResults;
import io.distlock.lock.interceptor.call.AfterTransaction;
import io.distlock.lock.interceptor.call.AnnotatedLock;
import io.distlock.lock.interceptor.call.ContextSwitch;
import io.distlock.lock.interceptor.call.JointRelease;
import io.distlock.lock.interceptor.call.LockedCall;
import io.distlock.lock.interceptor.call.OtherAdvice;
import io.distlock.lock.interceptor.call.WorkInterrupt;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;

/**
 * Runs a method that returns a {@link CompletionStage}. A call that {@code @Async} has given a thread of its own waits for the lock there,
 * and works there. Any other caller is not blocked: if the lock comes later, the method is called on another thread, with the caller's
 * lock context and the new lock bound to it. Cancelling the returned future while it waits ends the wait. Later, it cancels the
 * stage of the method only if that can stop the work.
 * In a transaction that keeps the lock for an earlier call, the caller waits for the stage of that call, and so stays in its transaction.
 *
 * <p>The lock is released when the stage ends. A transaction keeps it longer only if it is active on the thread where the
 * method is called; work on another thread is no part of the caller's transaction.
 */
final class StageCall {

    private static final Log logger = LogFactory.getLog(StageCall.class);

    /** How long cancelled work may continue without a warning, unless the lock has a lease time of its own. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final LockedCall call;
    private final AfterTransaction afterTransaction;
    private final LockContext callerContext = LockContext.current();
    private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

    /** Completes when the work has ended, before the result does. */
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    StageCall(LockedCall call, AfterTransaction afterTransaction) {
        this.call = call;
        this.afterTransaction = afterTransaction;
    }

    CompletableFuture<@Nullable Object> run() {
        boolean hasOwnThread = OtherAdvice.outside(call.invocation(), AsyncExecutionInterceptor.class)
                .findAny()
                .isPresent();
        CompletableFuture<LockHandle> waiting;
        try {
            boolean blocks = hasOwnThread || call.annotatedLocks().stages().precede(call.request());
            waiting = blocks ? CompletableFuture.completedFuture(call.acquire()) : call.acquireAsync();
        } catch (RuntimeException e) {
            waiting = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<LockHandle> done = waiting;
        result.whenComplete((value, failure) -> done.cancel(true));
        call.threads().goOnAfter(waiting, () -> done.whenComplete(this::arrived));
        return result;
    }

    /** Runs the method at once, under a lock that the caller has already acquired for it. */
    CompletableFuture<@Nullable Object> run(LockHandle handle) {
        arrived(handle, null);
        return result;
    }

    private void arrived(@Nullable LockHandle handle, @Nullable Throwable failure) {
        if (handle == null) {
            refused(failure == null ? null : Stages.cause(failure));
        } else if (result.isDone()) {
            handle.releaseAsync(); // cancelled meanwhile
        } else {
            runHolding(new JointRelease(call.hold(handle), call.releasesAfterTransaction()));
        }
    }

    private void refused(@Nullable Throwable cause) {
        if (!(cause instanceof LockNotAcquiredException) || call.throwsWhenBusy()) {
            result.completeExceptionally(cause == null ? call.noAnswer() : cause);
            return;
        }
        try {
            stage(call.insteadOfWork()).whenComplete(this::complete);
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
        }
    }

    private void runHolding(JointRelease release) {
        AnnotatedLock lock = release.lock();
        LockContext.Scope scope = ContextSwitch.to(callerContext.with(lock.handle()));
        boolean kept = false;
        try {
            afterTransaction.rejectUnderBinding(call, lock);
            call.begin(lock);
            boolean ownTransaction = afterTransaction.endsWithin(call.invocation());
            kept = call.releasesAfterTransaction()
                    && !ownTransaction
                    && !call.annotatedLocks().isCovered(lock, callerContext)
                    && keepUntilTransactionEnds(release, scope);
            invoke(release, ownTransaction);
        } catch (RuntimeException e) {
            release.workEnded();
            result.completeExceptionally(e);
        } finally {
            if (!kept) {
                scope.close();
            }
        }
    }

    private boolean keepUntilTransactionEnds(JointRelease release, LockContext.Scope scope) {
        boolean kept = afterTransaction.register(release.lock(), scope::close, release::transactionEnded);
        if (kept) {
            release.transactionBegun();
        }
        return kept;
    }

    private void invoke(JointRelease release, boolean ownTransaction) {
        AnnotatedLock lock = release.lock();
        WorkInterrupt interrupt = WorkInterrupt.begin(lock);
        CompletionStage<?> work;
        lock.setRunning(true);
        try {
            work = stage(call.proceed());
        } catch (Throwable failure) {
            lock.setRunning(false);
            lock.failed();
            Throwable explained = lock.explain(failure, interrupt.end());
            release.workEnded();
            result.completeExceptionally(explained);
            return;
        }
        lock.setRunning(false);
        interrupt.end();
        if (afterTransaction.isActive()) {
            call.annotatedLocks().stages().add(lock, end);
        }
        cancelWithResult(work);
        if (lock.interruptsWhenLost()) {
            lock.handle()
                    .onLost(lost -> call.threads().execute(() -> result.completeExceptionally(lock.lostException())));
        }
        boolean committed = ownTransaction && lock.hasCommitted() && hasEnded(work);
        work.whenComplete((value, failure) -> workEnded(release, committed, value, failure));
    }

    private void workEnded(
            JointRelease release, boolean committed, @Nullable Object value, @Nullable Throwable failure) {
        Throwable outcome = null;
        try {
            if (committed) {
                outcome = failure; // who hears of a loss may repeat the work
            } else if (failure == null) {
                release.lock().requireNotLost();
            } else {
                outcome = release.lock().explain(failure, false);
            }
        } catch (LockLostException lost) {
            outcome = lost;
        }
        if (failure != null) {
            release.workFailed(failure);
        }
        release.workEnded();
        end.complete(true);
        complete(value, outcome);
    }

    private void complete(@Nullable Object value, @Nullable Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(failure);
        }
    }

    /** Passes on the loss of the lock, and a cancellation if that stops the work. After a timeout, the work continues. */
    private void cancelWithResult(CompletionStage<?> stage) {
        result.whenComplete((value, failure) -> {
            if (end.isDone()) {
                return;
            }
            if (failure instanceof LockLostException || (result.isCancelled() && ActionResults.isStoppable(stage))) {
                ActionResults.cancel(stage);
            } else {
                warnUnlessItEnds(stage);
            }
        });
    }

    /** A future that only a cancellation would complete keeps the lock forever. */
    private void warnUnlessItEnds(CompletionStage<?> stage) {
        Duration patience = call.request().leaseTime().orElse(PATIENCE);
        CompletableFuture<Boolean> ended =
                new CompletableFuture<Boolean>().completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS);
        stage.whenComplete((value, failure) -> ended.complete(true));
        var unused = ended.thenAccept(inTime -> {
            if (!inTime) {
                logger.warn(
                        ("Lock '%s' is still held %d s after its call was cancelled or timed out, because the future that the method returned"
                                        + " has not completed. Complete that future when its work ends, or set maxHoldTime.")
                                .formatted(call.request().key(), patience.toSeconds()));
            }
        });
    }

    private static boolean hasEnded(CompletionStage<?> work) {
        return work instanceof CompletableFuture<?> future && future.isDone();
    }

    private static CompletionStage<?> stage(@Nullable Object returned) {
        return returned == null ? CompletableFuture.completedFuture(null) : (CompletionStage<?>) returned;
    }
}
