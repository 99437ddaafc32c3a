package io.distlock.txn.engine;

import io.distlock.concurrent.Stages;
import io.distlock.txn.BranchId;
import io.distlock.txn.spi.HeuristicException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the rollbacks that one participant has not acknowledged when their transactions ended. The log has no record of a rollback, and a
 * restarted service has forgotten its deadlines, so its branches would keep their locks for recovery's whole patience.
 *
 * <p>One rollback per interval probes the participant. Once it succeeds, all others follow. The oldest are kept and go first, because
 * their calls were running when the participant failed. Thread-safe: guarded by itself, and no call is made under that lock.
 */
final class RemainingRollbacks {

    static final Duration INTERVAL = Duration.ofSeconds(2);
    static final Duration KEPT_FOR = Duration.ofHours(1);
    static final int KEPT_MAX = 1000;

    private static final Logger log = LoggerFactory.getLogger(RemainingRollbacks.class);

    private final Function<BranchId, CompletionStage<Void>> rollback;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private final Map<BranchId, Long> addedNanos = new LinkedHashMap<>();
    private boolean isRunning;
    private int probes;

    /** @param rollback makes one call, which ends within a bounded time; reports a failure through the stage */
    RemainingRollbacks(
            Function<BranchId, CompletionStage<Void>> rollback, ScheduledExecutorService timer, LongSupplier nanoTime) {
        this.rollback = rollback;
        this.timer = timer;
        this.nanoTime = nanoTime;
    }

    synchronized void add(BranchId branch) {
        if (addedNanos.size() < KEPT_MAX) {
            addedNanos.putIfAbsent(branch, nanoTime.getAsLong());
        }
        if (!isRunning) {
            isRunning = true;
            schedule(timer, this::probe, INTERVAL);
        }
    }

    /** The branches take turns, so that one that always fails does not hide a participant that is available. */
    private void probe() {
        BranchId branch;
        synchronized (this) {
            addedNanos.values().removeIf(added -> nanoTime.getAsLong() - added >= KEPT_FOR.toNanos());
            isRunning = !addedNanos.isEmpty();
            if (!isRunning) {
                return;
            }
            branch = branches().get(Math.floorMod(probes++, addedNanos.size()));
        }
        var unused = send(branch).thenAccept(ended -> {
            List<BranchId> others = ended ? branches() : List.of();
            sendAll(others.iterator());
        });
    }

    private void sendAll(Iterator<BranchId> branches) {
        if (branches.hasNext()) {
            var unused = send(branches.next()).thenRun(() -> schedule(timer, () -> sendAll(branches), Duration.ZERO));
        } else {
            schedule(timer, this::probe, INTERVAL);
        }
    }

    private CompletionStage<Boolean> send(BranchId branch) {
        return rollback.apply(branch).handle((done, failure) -> {
            if (!hasEnded(failure)) {
                log.debug("Branch {} has still not acknowledged its rollback", branch, failure);
                return false;
            }
            synchronized (this) {
                addedNanos.remove(branch);
            }
            return true;
        });
    }

    static boolean hasEnded(@Nullable Throwable failure) {
        return failure == null || Stages.cause(failure) instanceof HeuristicException;
    }

    private synchronized List<BranchId> branches() {
        return new ArrayList<>(addedNanos.keySet());
    }

    static void schedule(ScheduledExecutorService timer, Runnable task, Duration delay) {
        try {
            var unused = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("The remaining rollbacks are left to recovery, because this process is shutting down", e);
        }
    }
}
