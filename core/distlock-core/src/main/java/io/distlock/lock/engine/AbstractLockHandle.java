package io.distlock.lock.engine;

import io.distlock.concurrent.Waits;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.ReleaseOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the release of a handle, and closes it. Thread-safe. */
abstract class AbstractLockHandle implements LockHandle {

    private static final Logger logger = LoggerFactory.getLogger(AbstractLockHandle.class);

    private final EngineServices services;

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
