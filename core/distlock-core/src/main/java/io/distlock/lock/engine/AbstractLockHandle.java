package io.distlock.lock.engine;

import io.distlock.concurrent.Retainable;
import io.distlock.concurrent.Waits;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.ReleaseOutcome;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the release of a handle, and closes it. Thread-safe. */
abstract class AbstractLockHandle implements LockHandle, Retainable {

    private static final Logger logger = LoggerFactory.getLogger(AbstractLockHandle.class);

    private final EngineServices services;

    private volatile @Nullable Caller caller;

    // guarded by this
    private int extensions;
    private boolean isReleaseRequested;
    private volatile @Nullable Acquisition acquisition;

    AbstractLockHandle(EngineServices services) {
        this.services = services;
    }

    @Override
    public abstract CompletableFuture<ReleaseOutcome> releaseAsync();

    @Override
    public final ReleaseOutcome release() {
        try {
            return Waits.join(releaseAsync());
        } catch (CompletionException e) {
            throw new LockStoreException(
                    "Release of %s was not confirmed; it continues in the background".formatted(title()),
                    EngineServices.causeOf(e));
        }
    }

    @Override
    public final void close() {
        CompletableFuture<ReleaseOutcome> released = releaseAsync();
        if (services.options().releaseMode() == ReleaseMode.ASYNC) {
            return;
        }
        try {
            Waits.join(released);
        } catch (CompletionException e) {
            // the caller cannot do anything about it, and an exception would hide the result of the work
            logger.debug("Release of {} was not confirmed; it continues in the background", title(), e);
        }
    }

    @Override
    public final LockContext.Scope bind() {
        Acquisition.of(this).forEach(Acquisition::bound);
        return LockHandle.super.bind();
    }

    @Override
    public final void setCaller(@Nullable Caller caller) {
        this.caller = caller;
    }

    @Override
    public final @Nullable Caller caller() {
        return caller;
    }

    /** The request of the call that has acquired this handle. */
    abstract LockRequest request();

    final synchronized Acquisition acquisition() {
        Acquisition known = Objects.requireNonNullElseGet(acquisition, () -> new Acquisition(this, request()));
        acquisition = known;
        return known;
    }

    final synchronized boolean isReleaseRequested() {
        return isReleaseRequested;
    }

    final synchronized boolean hasReleaseBegun() {
        return isReleaseRequested && extensions == 0;
    }

    /** Postpones the release until {@link #endExtension}. Returns false if the release has already begun. */
    final synchronized boolean extend() {
        if (hasReleaseBegun()) {
            return false;
        }
        extensions++;
        return true;
    }

    /** Returns whether a release was postponed, which the caller must now repeat. */
    final synchronized boolean endExtension() {
        return --extensions == 0 && isReleaseRequested;
    }

    /** Runs the release, unless a nested handle extends this one. */
    final CompletableFuture<ReleaseOutcome> unlessExtended(Supplier<CompletableFuture<ReleaseOutcome>> release) {
        Acquisition known = acquisition;
        if (known != null) {
            known.releasing();
        }
        boolean isFirst;
        boolean isExtended;
        synchronized (this) {
            isFirst = !isReleaseRequested;
            isExtended = extensions > 0;
            isReleaseRequested = true;
        }
        return isExtended
                ? CompletableFuture.completedFuture(
                        isFirst && isValid() ? ReleaseOutcome.RELEASED : ReleaseOutcome.NOT_HELD)
                : release.get();
    }

    /** For who follows a lock by its token, on the thread that gives it back. */
    final void logReleased() {
        if (logger.isDebugEnabled()) {
            logger.debug("Releases {}", title());
        }
    }

    /** The lock for messages, as in "lock 'stock:sku-1' with token 17". */
    abstract String title();

    /** Whether the lock ended without a release. */
    abstract boolean isLost();

    final EngineServices services() {
        return services;
    }
}
