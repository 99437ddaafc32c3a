package io.distlock.lock.autoconfigure.endpoint;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.LockEngineCustomizer;
import io.distlock.lock.autoconfigure.endpoint.ScheduledJobs.ScheduledJob;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.engine.PlainLockManager;
import io.distlock.lock.spi.LockRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Remembers which other process ran a job last. A process that finds the lock of its job taken asks the store who has it: one read for each
 * run that it leaves to others, and none for locks that are not of jobs. In memory, of the last 256 locks. Thread-safe.
 */
final class RunsElsewhere implements LockEngineCustomizer, ApplicationListener<ContextRefreshedEvent> {

    private static final Logger log = LoggerFactory.getLogger(RunsElsewhere.class);
    private static final int LOCKS_MAX = 256;

    private final ScheduledJobs jobs;
    private final Map<String, LockEngine> engines = new ConcurrentHashMap<>(); // the newest of each store
    private final Map<LockKey, LockRecord> runs = new BoundedMap<>(LOCKS_MAX); // guarded by itself
    private volatile Set<String> locks = Set.of();

    RunsElsewhere(ScheduledJobs jobs) {
        this.jobs = jobs;
    }

    /** The last run of this job that was seen, with the lock as it was then. */
    Optional<LockRecord> last(ScheduledJob job) {
        return seen().stream()
                .filter(run -> job.runsUnder(run.key()))
                .max(Comparator.comparingLong(LockRecord::lastToken));
    }

    /** All scheduled methods are known by now. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        locks = jobs.all().stream().map(ScheduledJob::lock).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public LockManager manager(String store, LockManager manager) {
        return new RefusalWatch(manager, key -> {
            if (locks.contains(key.name())) {
                look(store, key);
            }
        });
    }

    @Override
    public void started(String store, LockEngine engine) {
        engines.put(store, engine);
    }

    private void look(String store, LockKey key) {
        LockEngine engine = engines.get(store);
        if (engine == null) {
            return;
        }
        try {
            engine.store().inspect(key).thenAccept(taken -> taken.ifPresent(this::remember));
        } catch (RuntimeException e) { // whoever was refused has to hear of that, and of nothing else
            log.debug("Cannot determine the holder of lock '{}'", key, e);
        }
    }

    private List<LockRecord> seen() {
        synchronized (runs) {
            return List.copyOf(runs.values());
        }
    }

    private void remember(LockRecord run) {
        synchronized (runs) {
            runs.remove(run.key());
            runs.put(run.key(), run);
        }
    }

    /** Tells which locks were asked for and not given. */
    private record RefusalWatch(LockManager delegate, Consumer<LockKey> refused) implements PlainLockManager {

        @Override
        public Optional<LockHandle> tryAcquire(LockRequest request) {
            Optional<LockHandle> handle = delegate.tryAcquire(request);
            if (handle.isEmpty()) {
                refused.accept(request.key());
            }
            return handle;
        }

        @Override
        public boolean isLocked(LockKey key) {
            return delegate.isLocked(key);
        }

        @Override
        public LockHandle acquire(LockRequest request) {
            try {
                return delegate.acquire(request);
            } catch (LockNotAcquiredException e) {
                refused.accept(request.key());
                throw e;
            }
        }

        /** Gives out the stage of the delegate itself, as cancelling a dependent one would not end the wait. */
        @Override
        public CompletionStage<LockHandle> acquireAsync(LockRequest request) {
            CompletionStage<LockHandle> stage = delegate.acquireAsync(request);
            stage.whenComplete((@Nullable LockHandle handle, @Nullable Throwable failure) -> {
                if (failure instanceof LockNotAcquiredException
                        || failure != null && failure.getCause() instanceof LockNotAcquiredException) {
                    refused.accept(request.key());
                }
            });
            return stage;
        }
    }
}
