package io.distlock.lock.engine;

import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockListener;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the parts of one lock engine share: its store, options, clock and background work. Thread-safe.
 *
 * @param process names this engine in its owner tokens
 * @param clock monotonic nanoseconds since the start of the engine, so that times can be compared with {@code <}
 * @param listener the application's, which cannot throw here
 * @param keptLocks how many more locks this process may keep that nobody holds
 * @param losses counts the lost handles, each after its status has changed
 */
record EngineServices(
        String process,
        LockStore store,
        LockEngineOptions options,
        LeaseRules rules,
        EngineRuntime runtime,
        LongSupplier clock,
        LockListener listener,
        LeaseRenewer renewer,
        BackgroundReleases releases,
        Semaphore keptLocks,
        AtomicLong losses) {

    private static final Logger logger = LoggerFactory.getLogger(EngineServices.class);
    private static final int KEPT_LOCKS_MAX = 1000;
    private static final int PROCESS_BYTES = 12;
    private static final int GRANT_BYTES = 16;
    private static final int THREAD_NAME_LENGTH_MAX = 79;
    private static final Pattern UNPRINTABLE = Pattern.compile("[^\\x20-\\x7e]");
    private static final Base64.Encoder ID_ENCODER = Base64.getUrlEncoder().withoutPadding();

    static EngineServices create(LockStore store, LockEngineOptions options, LeaseRules rules, EngineRuntime runtime) {
        long startNanos = runtime.nanoTime().getAsLong();
        LongSupplier clock = () -> runtime.nanoTime().getAsLong() - startNanos;
        return new EngineServices(
                randomId(runtime.random(), PROCESS_BYTES),
                store,
                options,
                rules,
                runtime,
                clock,
                new LockListeners(List.of(options.listener())),
                new LeaseRenewer(
                        store, clock, runtime.timer(), new RenewalWarnings(store.name(), clock, runtime.wallClock())),
                new BackgroundReleases(store, rules, clock, runtime.timer()),
                new Semaphore(KEPT_LOCKS_MAX),
                new AtomicLong());
    }

    long now() {
        return clock.getAsLong();
    }

    /** A new owner token, which nobody can guess. */
    Owner newOwner() {
        return new Owner(process, randomId(runtime.random(), GRANT_BYTES));
    }

    /** How operators see a holder in the store: the process and its thread. */
    String holderText(String thread) {
        String printable =
                isPrintable(thread) ? thread : UNPRINTABLE.matcher(thread).replaceAll("?");
        return options.process() + " " + printable.substring(0, Math.min(printable.length(), THREAD_NAME_LENGTH_MAX));
    }

    /** Asked first, since nearly all names are printable and each attempt has one. */
    private static boolean isPrintable(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /** How operators see a holder in this process. */
    LocalLock.Holder describe(LockHandle held, Waiter waiter, Duration heldFor) {
        return new LocalLock.Holder(
                waiter.thread(),
                runtime.wallClock().instant().minus(heldFor),
                held.fencingToken(),
                held.remainingLease());
    }

    /** Empty once the engine has ended. */
    Optional<Future<?>> schedule(Runnable task, Duration delay) {
        try {
            return Optional.of(runtime.timer().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException e) {
            return Optional.empty();
        }
    }

    /** Runs what users gave on a thread of theirs; once the engine has ended here, as nobody is left to be held up. */
    void callback(Runnable task) {
        try {
            runtime.callbacks().execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Runs a listener of a lost lock. */
    void tellLost(Runnable listener) {
        callback(() -> {
            try {
                listener.run();
            } catch (RuntimeException e) {
                logger.warn("A listener of a lost lock failed", e);
            }
        });
    }

    /** What a call to the store failed with, as the exception that callers know. */
    static LockStoreException causeOf(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof LockStoreException known) {
            return known;
        }
        return cause == null
                ? new LockStoreException("The lock store returned no result")
                : new LockStoreException("The lock store failed: " + cause, cause);
    }

    /** As {@link #causeOf}, but keeps the exception with which the engine itself has ended a wait. */
    static DistributedLockException refusalOf(@Nullable Throwable failure) {
        return failure instanceof DistributedLockException known ? known : causeOf(failure);
    }

    /** Completes a future with the result of a call to the store, or with its {@linkplain #causeOf failure}. */
    static <T> void settle(CompletableFuture<T> target, T result, @Nullable Throwable failure) {
        if (failure == null) {
            target.complete(result);
        } else {
            target.completeExceptionally(causeOf(failure));
        }
    }

    static String randomId(RandomGenerator random, int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        random.nextBytes(bytes);
        return ID_ENCODER.encodeToString(bytes);
    }
}
