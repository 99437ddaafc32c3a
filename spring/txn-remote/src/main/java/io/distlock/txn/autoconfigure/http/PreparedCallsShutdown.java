package io.distlock.txn.autoconfigure.http;

import io.distlock.concurrent.ApplicationLoader;
import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.BranchId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Delays shutdown until the branches that this instance prepared have ended. The remaining instances may be unable to complete them, because
 * a deployment changes their database role or removes a data source. Thread-safe.
 */
final class PreparedCallsShutdown implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(PreparedCallsShutdown.class);

    private final Executor afterPause = ApplicationLoader.current().delayed(Duration.ofMillis(100));
    private final Supplier<CompletionStage<List<BranchId>>> awaited;
    private final Duration timeout;
    private volatile boolean running;

    PreparedCallsShutdown(Supplier<CompletionStage<List<BranchId>>> awaited, Duration timeout) {
        this.awaited = awaited;
        this.timeout = timeout;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        Waits.join(awaitBranches());
    }

    /** Does not block, so that the wait overlaps the others of this phase. */
    @Override
    public void stop(Runnable callback) {
        var unused = awaitBranches().thenRun(callback);
    }

    private CompletableFuture<Void> awaitBranches() {
        running = false;
        CompletableFuture<Void> ended = new CompletableFuture<>();
        poll(ended);
        return ended.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).exceptionally(failure -> {
            log.warn(
                    "Stopping while branches of incoming calls may still be prepared. Completing them requires an instance with the"
                            + " same data sources and database role: {}",
                    Printable.of(failure));
            return null;
        });
    }

    private void poll(CompletableFuture<Void> ended) {
        var unused = awaited.get().whenComplete((branches, failure) -> {
            if (failure != null) {
                ended.completeExceptionally(failure);
            } else if (branches.isEmpty()) {
                ended.complete(null);
            } else if (!ended.isDone()) {
                afterPause.execute(() -> poll(ended));
            }
        });
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Stops after the web server, and before recovery and the clients through which it queries other services. */
    @Override
    public int getPhase() {
        return ExecutorConfigurationSupport.DEFAULT_PHASE + 1;
    }
}
