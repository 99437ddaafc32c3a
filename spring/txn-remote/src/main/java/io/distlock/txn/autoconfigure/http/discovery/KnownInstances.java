package io.distlock.txn.autoconfigure.http.discovery;

import io.distlock.txn.autoconfigure.OutsideText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The last known instances of one service. They outlast a registry that fails or hangs. They also outlast an empty response, which a
 * restarted registry gives, or one whose health checks time out on a saturated service.
 *
 * <p>Thread-safe: guarded by itself. The registry is called on the executor, without the lock.
 */
final class KnownInstances {

    private static final Logger log = LoggerFactory.getLogger(KnownInstances.class);

    /** How often commands may cause a lookup, and how long they wait for it. */
    private static final Duration DEMAND_INTERVAL = Duration.ofSeconds(1);

    /** There is no alternative to the first lookup, which may also have to connect. */
    private static final Duration FIRST_LOOKUP_WAIT = Duration.ofSeconds(10);

    private static final Duration HANGING_AFTER = Duration.ofSeconds(30);

    /** Each lookup that hangs keeps a thread. */
    private static final int LOOKUPS_MAX = 10;

    private enum Lookup {
        NONE,
        LISTED,
        UNLISTED,
        FAILED
    }

    private final String service;
    private final Supplier<List<ServiceInstance>> registry;
    private final Executor executor;
    private final LongSupplier nanoTime;

    private List<ServiceInstance> instances = List.of();
    private Lookup last = Lookup.NONE;
    private int lookups; // including those that hang and were replaced
    private long newest;
    private long newestFinished;
    private long waitUntilNanos;
    private long nextDemandNanos;
    private int turn;

    KnownInstances(String service, Supplier<List<ServiceInstance>> registry, Executor executor, LongSupplier nanoTime) {
        this.service = service;
        this.registry = registry;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.nextDemandNanos = nanoTime.getAsLong();
    }

    /** Returns the next instance in turn. Waits for the registry only if none is known. */
    synchronized Optional<ServiceInstance> next() {
        if (instances.isEmpty()) {
            demandLookup();
        }
        return instances.isEmpty()
                ? Optional.empty()
                : Optional.of(instances.get(Math.floorMod(turn++, instances.size())));
    }

    /**
     * Returns all known instances. Waits only for the first lookup, because a call to an instance that is not known yet would leave its
     * transaction.
     */
    synchronized List<ServiceInstance> all() {
        if (last == Lookup.NONE) {
            demandLookup();
        }
        return instances;
    }

    /** Updates the list because an instance accepted no connection, and drops that instance if the registry lists none. */
    synchronized void unreachable(Predicate<ServiceInstance> instance) {
        demandLookup();
        if (last == Lookup.UNLISTED) {
            instances = instances.stream().filter(instance.negate()).toList();
        }
    }

    /** Starts a lookup unless one is in progress. A lookup that hangs is reported and replaced. */
    synchronized void refresh() {
        if (isLookingUp()) {
            if (lookups == LOOKUPS_MAX || nanoTime.getAsLong() - waitUntilNanos < HANGING_AFTER.toNanos()) {
                return;
            }
            failed(new IllegalStateException("No response within " + HANGING_AFTER.toSeconds() + " s"));
        }
        lookups++;
        long number = ++newest;
        waitUntilNanos = nanoTime.getAsLong() + (last == Lookup.NONE ? FIRST_LOOKUP_WAIT : DEMAND_INTERVAL).toNanos();
        try {
            executor.execute(() -> lookUp(number));
        } catch (RejectedExecutionException closed) {
            finished(number);
        }
    }

    private boolean isLookingUp() {
        return newestFinished < newest;
    }

    /** Starts a lookup unless a command has caused one recently. Does not wait for it. */
    synchronized void refreshEarly() {
        long now = nanoTime.getAsLong();
        if (now - nextDemandNanos >= 0) {
            nextDemandNanos = now + DEMAND_INTERVAL.toNanos();
            refresh();
        }
    }

    private synchronized void demandLookup() {
        refreshEarly();
        try {
            while (isLookingUp() && waitUntilNanos - nanoTime.getAsLong() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, waitUntilNanos - nanoTime.getAsLong());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void lookUp(long number) {
        try {
            List<ServiceInstance> listed = List.copyOf(registry.get());
            unlessOvertaken(number, () -> found(listed));
        } catch (RuntimeException e) {
            unlessOvertaken(number, () -> failed(e));
        } finally {
            finished(number);
        }
    }

    private synchronized void unlessOvertaken(long number, Runnable update) {
        if (number > newestFinished) {
            update.run();
        }
    }

    private synchronized void found(List<ServiceInstance> listed) {
        last = listed.isEmpty() ? Lookup.UNLISTED : Lookup.LISTED;
        if (!listed.isEmpty()) {
            instances = listed;
        }
    }

    private synchronized void failed(RuntimeException cause) {
        if (last != Lookup.FAILED) {
            log.warn(
                    "Cannot look up service '{}' in the service registry. Until it responds, commands and log queries go to {}: {}",
                    service,
                    instances.isEmpty() ? "the configured address" : "the last known instances",
                    OutsideText.of(cause));
        }
        last = Lookup.FAILED;
    }

    private synchronized void finished(long number) {
        lookups--;
        newestFinished = Math.max(newestFinished, number);
        notifyAll();
    }
}
