package io.distlock.lock.semaphore;

import io.distlock.concurrent.Stages;
import io.distlock.concurrent.Waits;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.engine.PlainLockManager;
import io.distlock.lock.engine.WaitBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Acquires any free permit for one call. It tries each permit once. If all are taken, it acquires the gate first, a lock that serves the
 * waiting calls in the order of their arrival, and then waits in the queues of several permits until it gets one. Thread-safe; has no
 * thread of its own.
 */
final class PermitSearch {

    /** In how many queues a call waits at once; with more permits, it changes to others after each round. */
    static final int WATCHED_MAX = 8;

    private static final Duration ROUND = Duration.ofSeconds(1);

    private final LockManager locks;
    private final PermitLocks keys;
    private final SemaphoreRuntime runtime;
    private final WaitBudget budget;
    private final Function<@Nullable Throwable, Throwable> failure;
    private final CompletableFuture<Permit> result = new CompletableFuture<>();

    private final List<CompletableFuture<LockHandle>> asked = new ArrayList<>(); // guarded by this
    private @Nullable LockHandle gate; // guarded by this
    private boolean ended; // guarded by this

    /** @param failure what the call ends with that got no permit, given what the store threw last */
    PermitSearch(
            LockManager locks,
            PermitLocks keys,
            SemaphoreRuntime runtime,
            Duration wait,
            Function<@Nullable Throwable, Throwable> failure) {
        this.locks = locks;
        this.keys = keys;
        this.runtime = runtime;
        this.budget = new WaitBudget(wait, runtime.nanoTime());
        this.failure = failure;
    }

    /**
     * Starts the search. Cancelling the future ends it, and releases a permit that arrives later.
     *
     * @param mayBlock whether this thread makes the first attempts itself, which saves a hand-over to a callback thread for each
     */
    CompletableFuture<Permit> begin(boolean mayBlock) {
        result.whenComplete((permit, thrown) -> end());
        tryEach(keys.shuffled(runtime), 0, mayBlock, this::queueAtTheGate);
        return result;
    }

    /** One after the other, without waiting; a loop, as a store may answer at once. */
    private void tryEach(int[] numbers, int from, boolean mayBlock, Runnable allBusy) {
        for (int i = from; i < numbers.length; i++) {
            int next = i + 1;
            int number = numbers[i];
            CompletableFuture<LockHandle> answer = ask(keys.permit(number, Duration.ZERO), mayBlock);
            if (!answer.isDone()) {
                answer.whenComplete((handle, thrown) -> {
                    if (isBusy(number, handle, thrown, allBusy)) {
                        tryEach(numbers, next, false, allBusy);
                    }
                });
                return;
            }
            boolean busy = Waits.join(answer.handle((handle, thrown) -> isBusy(number, handle, thrown, allBusy)));
            if (!busy) {
                return;
            }
        }
        allBusy.run();
    }

    /**
     * Takes the permit if it came. If the store failed, the other permits are not asked for without waiting, since they would fail too;
     * a call that has time left goes on as if all were busy, since the manager repeats failed attempts for calls that wait. What the failed
     * attempt may have been granted the manager takes back.
     */
    private boolean isBusy(int number, @Nullable LockHandle handle, @Nullable Throwable thrown, Runnable allBusy) {
        if (handle != null) {
            take(number, handle);
            return false;
        }
        Throwable cause = causeOf(thrown);
        if (cause instanceof LockNotAcquiredException) {
            return !result.isDone();
        }
        if (cause instanceof LockStoreException && !budget.left().isZero() && !result.isDone()) {
            allBusy.run();
        } else {
            result.completeExceptionally(failure.apply(cause));
        }
        return false;
    }

    private void queueAtTheGate() {
        Duration left = budget.left();
        if (left.isZero()) {
            result.completeExceptionally(failure.apply(null));
            return;
        }
        ask(keys.gate(left), false).whenComplete((handle, thrown) -> {
            if (handle == null) {
                giveUp(causeOf(thrown));
            } else if (enter(handle)) {
                watch();
            }
        });
    }

    private void watch() {
        Duration left = budget.left();
        int[] numbers = keys.shuffled(runtime);
        if (left.isZero()) {
            result.completeExceptionally(failure.apply(null));
        } else if (numbers.length <= WATCHED_MAX) {
            watch(numbers, left);
        } else {
            Duration round = left.compareTo(ROUND) < 0 ? left : ROUND;
            tryEach(numbers, 0, false, () -> watch(Arrays.copyOf(numbers, WATCHED_MAX), round));
        }
    }

    /**
     * In all these queues at once; the first permit that comes counts. Where every queue refuses at once, nobody can wait: the manager is
     * stopped, or has too many waiting calls. Asking again would recurse.
     */
    private void watch(int[] numbers, Duration round) {
        List<CompletableFuture<@Nullable Throwable>> failures = new ArrayList<>();
        for (int number : numbers) {
            failures.add(ask(keys.permit(number, round), false).handle((handle, thrown) -> {
                if (handle != null) {
                    take(number, handle);
                }
                return thrown;
            }));
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(failures.toArray(CompletableFuture[]::new));
        boolean refused = all.isDone();
        all.whenComplete((done, never) -> {
            if (result.isDone()) {
                return;
            }
            boolean allUnknown = failures.stream()
                    .allMatch(thrown -> !(causeOf(thrown.getNow(null)) instanceof LockNotAcquiredException));
            if (allUnknown || refused) {
                giveUp(causeOf(failures.get(0).getNow(null)));
            } else {
                watch();
            }
        });
    }

    /** A refusal says why; that the time is over the semaphore says better. */
    private void giveUp(@Nullable Throwable cause) {
        boolean timeIsOver =
                cause instanceof LockNotAcquiredException && budget.left().isZero();
        result.completeExceptionally(failure.apply(timeIsOver ? null : cause));
    }

    private void take(int number, LockHandle handle) {
        if (!result.complete(new Permit(number, handle))) {
            handle.releaseAsync(); // another one was first, or the caller has gone
        }
    }

    private CompletableFuture<LockHandle> ask(LockRequest request, boolean mayBlock) {
        CompletableFuture<LockHandle> answer = send(request, mayBlock);
        boolean late;
        synchronized (this) {
            late = ended;
            asked.removeIf(CompletableFuture::isDone);
            asked.add(answer);
        }
        if (late) {
            answer.cancel(false);
        }
        return answer;
    }

    private CompletableFuture<LockHandle> send(LockRequest request, boolean mayBlock) {
        try {
            return mayBlock && !Thread.currentThread().isInterrupted() && locks instanceof PlainLockManager plain
                    ? CompletableFuture.completedFuture(plain.acquireDetached(request))
                    : locks.acquireAsync(request).toCompletableFuture();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** False if the search has ended meanwhile. */
    private boolean enter(LockHandle handle) {
        boolean late;
        synchronized (this) {
            late = ended;
            gate = late ? null : handle;
        }
        if (late) {
            handle.releaseAsync();
        }
        return !late;
    }

    /** Leaves all queues, then the gate. */
    private void end() {
        List<CompletableFuture<LockHandle>> pending;
        LockHandle held;
        synchronized (this) {
            ended = true;
            pending = List.copyOf(asked);
            asked.clear();
            held = gate;
            gate = null;
        }
        pending.forEach(answer -> answer.cancel(false));
        if (held != null) {
            held.releaseAsync();
        }
    }

    private static @Nullable Throwable causeOf(@Nullable Throwable thrown) {
        return thrown == null ? null : Stages.cause(thrown);
    }
}
