package io.distlock.diagnostics;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Collects the rejections of an application that is starting, so that one failure can report all of them. Thread-safe. */
public final class StartupRejections {

    private final List<RuntimeException> rejections = new CopyOnWriteArrayList<>(); // written under this
    private final Queue<Runnable> lastChecks = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Function<List<RuntimeException>, RuntimeException> failure; // written under this

    StartupRejections() {}

    /**
     * Begins to collect. The caller must call {@link #end} before the application serves anything.
     *
     * @param failure combines one or more rejections
     */
    public synchronized void begin(Function<List<RuntimeException>, RuntimeException> failure) {
        this.failure = failure;
    }

    /** Throws the collected rejections, if any. Later ones are thrown as they occur. */
    public synchronized void end() {
        lastChecks.clear();
        failIfAny();
        failure = null;
    }

    /** Throws the collected rejections, if any. Precedes work that they could affect, such as a lock in an init method. */
    public void failIfAny() {
        Function<List<RuntimeException>, RuntimeException> combine = failure;
        if (combine != null && !rejections.isEmpty()) {
            throw combine.apply(finish());
        }
    }

    /** Registers a check that completes the report if startup fails before the check's regular time. */
    public void beforeFailure(Runnable check) {
        lastChecks.add(check);
    }

    /** Returns all rejections of a startup that has failed. */
    public List<RuntimeException> finish() {
        for (Runnable check = lastChecks.poll(); check != null; check = lastChecks.poll()) {
            try {
                check.run();
            } catch (RuntimeException e) {
                LoggerFactory.getLogger(StartupRejections.class).debug("A check cannot run after the failure", e);
            }
        }
        return collected();
    }

    public List<RuntimeException> collected() {
        return List.copyOf(rejections);
    }

    /** Collects the rejection unless it repeats an earlier one. Outside of startup, throws it. */
    synchronized void add(RuntimeException rejection) {
        if (failure == null) {
            throw rejection;
        }
        if (rejections.stream().map(Throwable::toString).noneMatch(rejection.toString()::equals)) {
            rejections.add(rejection);
        }
    }
}
