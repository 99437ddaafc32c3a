package io.distlock.lock.engine;

import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.ReadableDuration;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.OptimisticConflictException;
import io.distlock.lock.VersionMark;
import io.distlock.lock.VersionOptions;
import io.distlock.lock.VersionedResource;
import io.distlock.lock.spi.MarkResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.UnconfirmedGrantException;
import io.distlock.lock.spi.VersionReading;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** A resource whose version is in a store. Immutable. */
record StoredResource(LockKey key, VersionOptions options, VersionEngine engine) implements VersionedResource {

    private static final Duration POLL_MIN = Duration.ofMillis(2);
    private static final Duration POLL_MAX = Duration.ofMillis(100);
    private static final Duration MARGIN = Duration.ofMillis(1);

    @Override
    public long read() {
        return read(options.waitTime());
    }

    /** A commit takes milliseconds, so the first looks are close to each other. */
    @Override
    public long read(Duration waitTime) {
        engine.listener().onOptimisticAttempt(key);
        WaitBudget budget = new WaitBudget(waitTime, engine.runtime().nanoTime());
        Duration poll = POLL_MIN;
        while (true) {
            VersionReading reading = answer(engine.store().read(key, options.workTime()));
            if (reading instanceof VersionReading.Stable stable) {
                return stable.version();
            }
            Duration end = ((VersionReading.Committing) reading).leaseLeft().plus(MARGIN);
            Duration pause = poll.compareTo(end) < 0 ? poll : end;
            if (!budget.allows(pause) || !engine.pause(pause)) {
                throw conflict("is being committed by others, for up to %s more".formatted(end));
            }
            Duration doubled = poll.multipliedBy(2);
            poll = doubled.compareTo(POLL_MAX) < 0 ? doubled : POLL_MAX;
        }
    }

    @Override
    public void validate(long version) {
        VersionReading reading = answer(engine.store().readNewest(key, options.workTime()));
        if (!(reading instanceof VersionReading.Stable stable) || stable.version() != version) {
            throw conflict("was changed since its version %d was read".formatted(version));
        }
    }

    /** Retries a mark that no replica has confirmed, within the wait time. */
    @Override
    public VersionMark mark(long version) {
        Owner owner = engine.newOwner();
        WaitBudget budget = new WaitBudget(options.waitTime(), engine.runtime().nanoTime());
        Duration delay = UnconfirmedGrantException.RETRY_DELAY;
        while (true) {
            StoredMark asked = new StoredMark(
                    this,
                    owner,
                    options.leaseTime(),
                    engine.runtime().nanoTime().getAsLong());
            try {
                return accept(asked, version, answer(engine.store().mark(key, version, owner, options.leaseTime())));
            } catch (LockStoreException unknown) {
                if (!(unknown instanceof UnconfirmedGrantException && budget.allows(delay) && engine.pause(delay))) {
                    asked.publishInBackground();
                    throw unknown;
                }
            }
        }
    }

    private VersionMark accept(StoredMark asked, long version, MarkResult result) {
        if (!(result instanceof MarkResult.Marked marked)) {
            throw conflict("was changed since its version %d was read".formatted(version));
        }
        StoredMark mark = asked.lasting(marked.lease());
        if (!mark.isValid()) {
            mark.publishInBackground();
            throw conflict("was marked too late: the store took longer to respond than the lease of %s allows"
                    .formatted(ReadableDuration.of(marked.lease())));
        }
        return mark;
    }

    OptimisticConflictException conflict(String what) {
        engine.listener().onOptimisticConflict(key);
        return new OptimisticConflictException("Resource '%s' %s".formatted(key, what));
    }

    /** Waits without end, because the store ends each call in time. */
    static <T> T answer(CompletionStage<T> call) {
        try {
            return Waits.join(call);
        } catch (CompletionException e) {
            if (e.getCause() instanceof LockStoreException known) {
                throw known;
            }
            throw new LockStoreException("The version store failed", e.getCause() == null ? e : e.getCause());
        }
    }
}
