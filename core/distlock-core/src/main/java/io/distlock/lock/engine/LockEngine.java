package io.distlock.lock.engine;

import io.distlock.concurrent.Stages;
import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.ReadableDuration;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock manager of one process on one store.
 *
 * <p>However many threads want a lock, the process has one contender for it in the store; its threads queue here in arrival order,
 * and the lock passes from one to the next without a call to the store, each time with a new token, as far as {@link HandOver}
 * allows while other processes wait. Leases of all locks are renewed by one timer, many in one request.
 *
 * <pre>{@code
 * try (LockStore store = MemoryLockStore.create();
 *         LockEngine locks = LockEngine.start(store);
 *         LockHandle lock = locks.acquire(LockRequest.of("stock", "sku-1"))) {
 *     // this process has stock:sku-1
 * }
 * }</pre>
 *
 * <p>Thread-safe. Two daemon threads wait in the background, none per lock.
 */
public final class LockEngine implements PlainLockManager, AutoCloseable {

    private static final Logger logger = LoggerFactory.getLogger(LockEngine.class);

    /** Longest wait for a store that breaks its promise to complete every stage. */
    private static final Duration TRY_ONCE_MAX = Duration.ofMinutes(1);

    /** How long a call waits for the first answer of the store, should its own wait time be shorter. */
    private static final Duration FIRST_ANSWER_MAX = Duration.ofSeconds(2);

    private static final Duration LONG_WAIT = Duration.ofSeconds(5);

    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

    private final EngineServices services;
    private final KeyQueues queues;
    private final Runnable afterClose;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile Problems problems = Problems.withDefaults();
    private final AtomicBoolean ending = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    LockEngine(
            LockStore store, LockEngineOptions options, LeaseRules rules, EngineRuntime runtime, Runnable afterClose) {
        this.services = EngineServices.create(store, options, rules, runtime);
        this.queues = new KeyQueues(services, this::endSoon);
        this.afterClose = afterClose;
        store.listen(services.process(), queues);
    }

    /** Starts an engine with the default options. */
    public static LockEngine start(LockStore store) {
        return start(store, LockEngineOptions.defaults());
    }

    /** Starts an engine on a store, which stays the caller's to close, after the engine. */
    public static LockEngine start(LockStore store, LockEngineOptions options) {
        EngineRuntime runtime = EngineRuntime.system();
        return new LockEngine(store, options, new LeaseRules(), runtime, runtime::shutdown);
    }

    /** Starts an engine with time, threads and randomness that stay the caller's, for simulations. */
    public static LockEngine start(LockStore store, LockEngineOptions options, EngineRuntime runtime) {
        return new LockEngine(store, options, new LeaseRules(), runtime, () -> {});
    }

    @Override
    public Optional<LockHandle> tryAcquire(LockRequest request) {
        try {
            return Optional.of(acquire(request));
        } catch (WaitRefusedException e) {
            throw e;
        } catch (LockNotAcquiredException e) {
            return Optional.empty();
        }
    }

    @Override
    public LockHandle acquire(LockRequest request) {
        Optional<LockHandle> nested = enterAgain(request);
        if (nested.isPresent()) {
            return nested.get();
        }
        Waiter waiter = new Waiter(keptIfPossible(request), null);
        Waiter.Place place = admit(waiter);
        try {
            LockHandle handle = await(waiter, place);
            logEnd(handle, null);
            return handle;
        } catch (DistributedLockException e) {
            logEnd(null, e);
            throw e;
        } finally {
            waiting.decrementAndGet();
        }
    }

    @Override
    public CompletionStage<LockHandle> acquireAsync(LockRequest request) {
        Optional<LockHandle> nested = enterAgain(request);
        if (nested.isPresent()) {
            return CompletableFuture.completedFuture(nested.get());
        }
        Waiter waiter = new Waiter(keptIfPossible(request), services::callback);
        Waiter.Place place;
        try {
            place = admit(waiter);
        } catch (DistributedLockException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (!waiter.triesOnce()) {
            unlessDone(waiter, waiter.waitTime(), () -> {
                place.timeIsOver(waiter, waited(waiter));
                unlessDone(waiter, answerTime(waiter), () -> place.giveUp(waiter, waited(waiter)));
            });
        }
        waiter.result().whenComplete((handle, failure) -> {
            waiting.decrementAndGet();
            logEnd(handle, failure);
            if (failure != null || handle == null) {
                place.giveUp(
                        waiter,
                        "cancelled"); // by the caller, who may also have completed the future, as a time-out does
            }
        });
        return waiter.result();
    }

    @Override
    public boolean isLocked(LockKey key) {
        FollowedFuture.releaseFinished(List.of(key));
        try {
            return Waits.join(Stages.start(() -> store().inspect(key)).toCompletableFuture())
                    .isPresent();
        } catch (CompletionException e) {
            LockStoreException cause = EngineServices.causeOf(e);
            throw new LockStoreException(String.valueOf(cause.getMessage()), cause);
        }
    }

    /** The store, which the engine does not close. */
    public LockStore store() {
        return services.store();
    }

    /** The locks that this process holds or waits for, at about this moment. */
    public List<LocalLock> locks() {
        return queues.locks();
    }

    /** Calls that wait now. */
    public int waiting() {
        return waiting.get();
    }

    /** Releases that the store has not confirmed, and that go on in the background. */
    public int pendingReleases() {
        return services.releases().pending();
    }

    /**
     * Stops, and leaves to callers what they hold: calls that wait get an exception, and so do later ones, but a lock that somebody works
     * under is renewed until it is released, and may be entered again. Does not block. Idempotent.
     *
     * @return done when nothing is held any more and the engine has ended; only then the store should be closed, as that gives up the locks
     */
    public CompletionStage<Void> stop() {
        queues.close();
        return ended.copy();
    }

    /**
     * Stops like {@link #stop()}, and waits at most 5 seconds until the store has taken back what nobody holds. If callers hold locks, it
     * returns nevertheless: they are renewed on daemon threads until the last is released, the store is closed or the process ends.
     */
    @Override
    public void close() {
        try {
            Waits.get(queues.close(), CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            logger.warn("Some locks were not released on close and will expire with their leases: {}", e.toString());
        }
        List<HeldLock> held = queues.held();
        if (!held.isEmpty()) {
            logger.info(
                    "Stopped while {} locks are held; they are renewed until they are released. One is '{}', taken by thread '{}'",
                    held.size(),
                    held.get(0).key(),
                    held.get(0).waiter().thread());
        } else if (!queues.isEntered()) {
            end();
            Waits.join(ended); // the timer may have been first
        }
    }

    /** After the last release of a stopped engine. May be called under the monitor of a queue. */
    private void endSoon() {
        if (services.schedule(this::end, Duration.ZERO).isEmpty()) {
            end();
        }
    }

    private void end() {
        if (ending.compareAndSet(false, true)) {
            services.renewer().stop();
            afterClose.run();
            ended.complete(null);
        }
    }

    /** Locks that leave a trace here, also those that are free and whose release has not been answered. */
    int queueCount() {
        return queues.count();
    }

    // ---- acquiring

    private Optional<LockHandle> enterAgain(LockRequest request) {
        FollowedFuture.releaseFinished(request.keys());
        boolean offered =
                switch (request.mode()) {
                    case EXCLUSIVE -> true;
                    case READ, WRITE -> services.store().capabilities().contains(LockCapability.READ_WRITE);
                    case OPTIMISTIC -> false;
                };
        if (!offered) {
            throw new IllegalArgumentException("Lock '%s': mode %s is not available on store '%s'"
                    .formatted(request.key(), request.mode(), services.store().name()));
        }
        return LockContext.current() == LockContext.empty() ? Optional.empty() : NestedLock.enter(services, request);
    }

    /**
     * Replaces the default actions of problems with those of an application. Internal.
     *
     * @hidden
     */
    public void reportTo(Problems application) {
        problems = application;
    }

    /** Without {@code keepIdle}, which only makes calls quicker, where others could not get the lock back. */
    private LockRequest keptIfPossible(LockRequest request) {
        if (request.keepIdle().isEmpty() || services.store().capabilities().contains(LockCapability.RECALL)) {
            return request;
        }

        problems.report(
                LockProblem.KEEP_IDLE_UNSUPPORTED,
                new Detail(request.key()),
                new Detail(request.keepIdle().get()),
                services.store().name());
        return request.withKeepIdle(Duration.ZERO);
    }

    private Waiter.Place admit(Waiter waiter) {
        problems.startup().failIfAny();
        if (waiting.incrementAndGet() > services.options().waitersMax()) {
            waiting.decrementAndGet();
            throw waiter.withKeys(new WaitRefusedException(
                    "Lock '%s': %d calls of this process are already waiting for locks, which is the limit"
                            .formatted(
                                    waiter.request().key(), services.options().waitersMax())));
        }
        if (logger.isDebugEnabled()) {
            LockRequest request = waiter.request();
            logger.debug(
                    "Requesting lock '{}', {}, waiting at most {}", request.key(), request.mode(), waiter.waitTime());
        }
        try {
            return queues.enter(waiter);
        } catch (DistributedLockException e) {
            waiting.decrementAndGet();
            throw waiter.withKeys(e);
        }
    }

    /** For who follows a call in the log, where {@link #admit} has told its begin. */
    private static void logEnd(@Nullable LockHandle handle, @Nullable Throwable failure) {
        if (logger.isDebugEnabled()) {
            logger.debug("{}", handle == null ? "Not acquired: " + failure : "Acquired " + handle);
        }
    }

    private LockHandle await(Waiter waiter, Waiter.Place place) {
        boolean interrupted = false;
        try {
            if (!waiter.triesOnce() && !isDoneInTime(waiter)) {
                place.timeIsOver(waiter, waited(waiter));
            }
            if (!isDone(waiter, answerTime(waiter))) {
                place.giveUp(waiter, waited(waiter));
            }
        } catch (InterruptedException e) {
            interrupted = true;
            place.giveUp(waiter, "interrupted");
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            waiter.result().thenAccept(LockHandle::releaseAsync); // the caller will never see a grant
            place.giveUp(waiter, "the wait failed");
            throw e;
        }
        try {
            return Waits.join(waiter.result()); // settled by now; a grant that came just before counts
        } catch (CompletionException e) {
            DistributedLockException failure = forCaller(waiter, e);
            // the store had less time for its answer than it was given
            throw interrupted && failure instanceof LockStoreException
                    ? new LockNotAcquiredException(
                            "Lock '%s' was not acquired: interrupted"
                                    .formatted(waiter.request().key()),
                            waiter.request().keys(),
                            failure)
                    : failure;
        }
    }

    /** An unlimited wait can be a deadlock with a transaction that keeps the lock, which the application's code does not show. */
    private boolean isDoneInTime(Waiter waiter) throws InterruptedException {
        Duration time = waiter.waitTime();
        if (LockRequest.isUnlimited(time) && !isDone(waiter, LONG_WAIT)) {
            time = time.minus(LONG_WAIT);
            for (HeldLock held : queues.held()) {
                if (held.isReleaseRequested() && waiter.request().keys().contains(held.key())) {
                    problems.warn(
                            LockProblem.KEPT_FOR_TRANSACTION,
                            held.key().name(),
                            new Detail(held.waiter().thread()));
                }
            }
        }
        return isDone(waiter, time);
    }

    /** What the store has left for its first answer when the wait time is over. */
    private static Duration answerTime(Waiter waiter) {
        if (waiter.triesOnce()) {
            return TRY_ONCE_MAX;
        }
        Duration left = FIRST_ANSWER_MAX.minus(waiter.waitTime());
        return left.isNegative() ? Duration.ZERO : left;
    }

    private static boolean isDone(Waiter waiter, Duration within) throws InterruptedException {
        try {
            Waits.get(waiter.result(), within);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            return true;
        }
    }

    private void unlessDone(Waiter waiter, Duration after, Runnable action) {
        services.schedule(action, after)
                .ifPresent(timer -> waiter.result().whenComplete((handle, failure) -> timer.cancel(false)));
    }

    private static String waited(Waiter waiter) {
        return "waited " + ReadableDuration.of(waiter.waitTime());
    }

    /** The failure with the stack of the caller, which is the one that helps. */
    private static DistributedLockException forCaller(Waiter waiter, CompletionException wrapper) {
        Throwable failure = wrapper.getCause();
        if (failure instanceof LockNotAcquiredException refusal) {
            return waiter.withKeys(refusal);
        }
        LockStoreException known = EngineServices.causeOf(failure);
        return new LockStoreException(String.valueOf(known.getMessage()), known);
    }
}
