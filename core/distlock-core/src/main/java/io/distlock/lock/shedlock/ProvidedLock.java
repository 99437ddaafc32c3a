package io.distlock.lock.shedlock;

import io.distlock.lock.LockHandle;
import io.distlock.lock.engine.HoldLimit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * The lock of one run of a job, until it is extended: then another one has the same handle. Its end is timed here, as an extension
 * moves it. Not to be used by two threads at once, as ShedLock does not.
 */
final class ProvidedLock extends AbstractSimpleLock {

    private final LockHandle handle;
    private final Function<Duration, CompletableFuture<Void>> timer;
    private final Future<?> tooLong;
    private final CompletableFuture<Void> keptLongEnough;
    private final Consumer<LockConfiguration> onExtended;

    /** @param keepFor how long this process keeps the lock taken from now on, beyond what the store does by itself */
    ProvidedLock(
            LockHandle handle,
            LockConfiguration configuration,
            Function<Duration, CompletableFuture<Void>> timer,
            Duration keepFor,
            Consumer<LockConfiguration> onExtended) {
        super(configuration);
        this.handle = handle;
        this.timer = timer;
        this.onExtended = onExtended;
        this.keptLongEnough = keepFor.isZero() ? CompletableFuture.completedFuture(null) : timer.apply(keepFor);
        // The engine's timer already waits for an earlier renewal, so this task does not wake its thread.
        this.tooLong = HoldLimit.releaseAfter(handle, configuration.getLockAtMostFor())
                .orElseGet(() -> {
                    CompletableFuture<Void> due = timer.apply(configuration.getLockAtMostFor());
                    due.thenRun(handle::releaseAsync);
                    return due;
                });
    }

    @Override
    protected void doUnlock() {
        tooLong.cancel(false);
        if (keptLongEnough.isDone()) {
            handle.close();
        } else {
            keptLongEnough.thenRun(handle::releaseAsync);
        }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
        tooLong.cancel(false);
        keptLongEnough.cancel(false);
        if (!handle.isValid()) {
            return Optional.empty();
        }
        onExtended.accept(longer);
        return Optional.of(new ProvidedLock(handle, longer, timer, longer.getLockAtLeastFor(), onExtended));
    }
}
