package io.distlock.txn.autoconfigure.incoming;

import io.distlock.concurrent.ApplicationLoader;
import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.Waits;
import io.distlock.txn.BranchId;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.RetryPause;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Notices when the branches of incoming calls have ended, whichever instance ended them, and then runs their completions. It polls each
 * participant once for all calls; a command that reaches this instance triggers a check at once, which concurrent commands share. Thread-safe.
 */
public final class BranchWatcher implements SmartLifecycle, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(BranchWatcher.class);

    private static final Duration POLL = Duration.ofMillis(40);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final Duration COMMAND_WAIT = Duration.ofSeconds(1);
    private static final int WATCHES_MAX = 10_000;

    /** As many as a web server has: the callbacks would otherwise have run on its threads. */
    private static final int THREADS_MAX = 200;

    private final Duration shutdownTimeout;
    private final LongSupplier nanoTime;
    private final RetryPause pause = new RetryPause(new Random(), POLL.multipliedBy(2), PAUSE_MAX);
    private final Map<Participant, PreparedListing> listings = new ConcurrentHashMap<>();
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean polling = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.numbered("distlock-txn-watch-"));
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            THREADS_MAX,
            30,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.numbered("distlock-txn-callback-"));
    private volatile boolean running;

    public BranchWatcher(Duration shutdownTimeout) {
        this(shutdownTimeout, System::nanoTime);
    }

    BranchWatcher(Duration shutdownTimeout, LongSupplier nanoTime) {
        this.shutdownTimeout = shutdownTimeout;
        this.nanoTime = nanoTime;
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Rejects further work while too many calls wait for their outcome. */
    public void requireCapacity() {
        if (watches.size() >= WATCHES_MAX) {
            throw new IllegalStateException(
                    "%d incoming calls are already waiting for their outcome".formatted(WATCHES_MAX));
        }
    }

    /** Runs a short task after a delay. */
    public Future<?> schedule(Runnable task, Duration delay) {
        return timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Checks the calls that a phase-two command has just ended. Its response waits briefly for this, so that the initiator normally returns
     * after locks are released and caches evicted. Never exceptional.
     */
    public CompletionStage<Void> commandExecuted(String transaction, String branch) {
        List<Watch> ended = watches.stream()
                .filter(watch -> watch.call.branch().equals(branch)
                        || watch.call.isBelow(branch)
                        || watch.branches.stream().anyMatch(own -> own.isBelow(branch)))
                .filter(watch -> watch.call.transaction().toString().equals(transaction))
                .toList();
        check(ended, PreparedListing::request);
        return completionOf(ended, COMMAND_WAIT);
    }

    @Override
    public void start() {
        running = true;
    }

    /** Calls that are still in doubt keep their locks until the leases expire. */
    @Override
    public void stop() {
        Waits.join(completionOf(List.copyOf(watches), shutdownTimeout));
        if (!watches.isEmpty()) {
            log.warn(
                    "Stopping while {} incoming calls wait for their outcome; their after-commit callbacks are lost when this process ends: {}",
                    watches.size(),
                    watches.stream().limit(10).map(watch -> watch.call).toList());
        }
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Stops after the web server and before the task executors and engines, which callbacks need. */
    @Override
    public int getPhase() {
        return ExecutorConfigurationSupport.DEFAULT_PHASE + 1;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        threads.shutdown();
    }

    /** The completion runs once none of the branches is prepared, and is retried if it throws. */
    void watch(BranchId call, List<BranchId> branches, BranchCalls participants, Runnable completion) {
        watches.add(new Watch(call, branches, participants, completion, new Backoff(pause, nanoTime)));
        schedulePoll();
    }

    private void schedulePoll() {
        if (!watches.isEmpty() && !timer.isShutdown() && polling.compareAndSet(false, true)) {
            var unused = schedule(this::poll, POLL);
        }
    }

    /** Does not wait for the listings, so a participant that hangs delays only its own calls. */
    private void poll() {
        try {
            check(watches.stream().filter(watch -> watch.lastCheck.isDone()).toList(), PreparedListing::poll);
        } finally {
            polling.set(false);
            schedulePoll();
        }
    }

    /** The listings begin after these calls were prepared, so a branch that they lack has ended. */
    private void check(List<Watch> calls, Function<PreparedListing, CompletableFuture<Predicate<BranchId>>> list) {
        Map<PreparedListing, CompletableFuture<Predicate<BranchId>>> results = new HashMap<>();
        for (Watch watch : calls) {
            if (watch.claimed.get() || watch.backoff.isPausing()) {
                continue;
            }
            CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);
            for (BranchId branch : watch.branches) {
                ended = ended.thenCombine(
                        results.computeIfAbsent(listingOf(watch.participants, branch.participant()), list),
                        (others, prepared) -> others && !prepared.test(branch));
            }
            watch.lastCheck = ended.thenAccept(all -> {
                if (all) {
                    dispatch(watch);
                }
            });
        }
    }

    private PreparedListing listingOf(BranchCalls calls, String name) {
        return listings.computeIfAbsent(
                new Participant(calls, name), key -> new PreparedListing(calls, name, new Backoff(pause, nanoTime)));
    }

    private void dispatch(Watch watch) {
        if (watch.claimed.compareAndSet(false, true)) {
            try {
                threads.execute(() -> complete(watch));
            } catch (RejectedExecutionException e) {
                watch.claimed.set(false); // until the next poll
            }
        }
    }

    private void complete(Watch watch) {
        boolean retry = false;
        try {
            watch.completion.run();
        } catch (RuntimeException e) {
            retry = true;
            if (watch.backoff.failed()) {
                log.warn(
                        "Cannot determine the outcome of branch {}; its callbacks and locks keep waiting",
                        watch.call,
                        e);
            }
        } finally {
            if (retry) {
                watch.claimed.set(false);
            } else {
                watches.remove(watch);
                watch.completed.complete(true);
            }
        }
    }

    private static CompletableFuture<Void> completionOf(List<Watch> calls, Duration limit) {
        CompletableFuture<Void> all = CompletableFuture.allOf(
                calls.stream().map(watch -> watch.completed).toArray(CompletableFuture<?>[]::new));
        return all.isDone() ? all : ApplicationLoader.current().completeOnTimeout(all, limit);
    }

    private record Participant(BranchCalls calls, String name) {}

    private static final class Watch {

        final BranchId call;
        final List<BranchId> branches;
        final BranchCalls participants;
        final Runnable completion;
        final AtomicBoolean claimed = new AtomicBoolean();
        final CompletableFuture<Boolean> completed = new CompletableFuture<>();
        final Backoff backoff;
        volatile Future<?> lastCheck = CompletableFuture.allOf();

        Watch(BranchId call, List<BranchId> branches, BranchCalls participants, Runnable completion, Backoff backoff) {
            this.backoff = backoff;
            this.call = call;
            this.branches = branches;
            this.participants = participants;
            this.completion = completion;
        }
    }
}
