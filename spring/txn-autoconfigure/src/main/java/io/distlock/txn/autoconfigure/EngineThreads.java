package io.distlock.txn.autoconfigure;

import io.distlock.concurrent.ApplicationLoader;
import io.distlock.concurrent.BoundedExecutor;
import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.ThreadPools;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties.Participants;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.springframework.core.task.VirtualThreadTaskExecutor;

/** The threads of one engine: a timer, and bounded executors for calls that block, which share threads that start with demand. Thread-safe. */
final class EngineThreads {

    private static final int TIMER_THREADS = 2;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final Participants settings;
    private final List<TransactionEngineCustomizer> customizers;
    private final ScheduledThreadPoolExecutor timer;
    private final ExecutorService callThreads;
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();
    private final ExecutorService calls;

    /**
     * @param virtual whether calls run on virtual threads, with the same limit, because the resources that they use are limited too
     * @param customizers pass context from the calling thread to each call
     */
    EngineThreads(String log, Participants settings, boolean virtual, List<TransactionEngineCustomizer> customizers) {
        this.settings = settings;
        this.customizers = customizers;
        this.timer = ThreadPools.timer(TIMER_THREADS, DaemonThreads.numbered("distlock-txn-%s-timer-".formatted(log)));
        String prefix = "distlock-txn-%s-call-".formatted(log);
        this.callThreads = BoundedExecutor.onDemand(
                virtual
                        ? ApplicationLoader.current()
                                .threads(new VirtualThreadTaskExecutor(prefix).getVirtualThreadFactory())
                        : DaemonThreads.numbered(prefix).withoutThreadLocals(),
                IDLE_TIMEOUT);
        this.calls = newCallPool();
    }

    /** Runs short tasks of the engine and its log. */
    ScheduledExecutorService timer() {
        return timer;
    }

    /** Runs blocking work that belongs to no participant. */
    ExecutorService calls() {
        return calls;
    }

    /** Creates an executor with its own limit and queue, which is closed together with the others. */
    ExecutorService newCallPool() {
        ExecutorService pool = new BoundedExecutor(callThreads, settings.threads(), settings.queueSize()) {

            @Override
            public void execute(Runnable call) {
                Runnable task = call;
                for (TransactionEngineCustomizer customizer : customizers) {
                    task = customizer.handOver(task);
                }
                super.execute(task);
            }
        };

        pools.add(pool);
        return pool;
    }

    /** Rejects new calls. Running and queued calls continue. */
    void rejectCalls() {
        pools.forEach(ExecutorService::shutdown);
    }

    /** Stops the threads, and waits up to the timeout for the interrupted calls. */
    void close(Duration timeout) {
        pools.forEach(ExecutorService::shutdownNow);
        callThreads.shutdownNow();
        timer.shutdownNow();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            for (ExecutorService pool : pools) {
                pool.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
