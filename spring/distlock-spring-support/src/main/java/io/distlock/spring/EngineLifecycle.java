package io.distlock.spring;

import io.distlock.concurrent.DaemonThreads;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.SmartLifecycle;

/**
 * The engines of an application, one for each store or log in use. An engine starts when it is first asked for, and ends with the context;
 * a restarted context gets new ones. Thread-safe.
 */
public abstract class EngineLifecycle<E> implements SmartLifecycle, DisposableBean, ApplicationContextAware {

    private final int phase;
    private final ReentrantLock changes = new ReentrantLock();
    private final Map<String, E> engines = new ConcurrentHashMap<>(); // changed under the lock

    /** Those that have work to end after the context has stopped. */
    private final Map<String, E> stopping = new ConcurrentHashMap<>();

    private volatile @Nullable ApplicationContext context;
    private volatile @Nullable String defaultName;
    private volatile boolean running; // changed under the lock
    private volatile boolean stopped; // changed under the lock

    protected EngineLifecycle(int phase) {
        this.phase = phase;
    }

    /** Makes and starts the engine of that name. */
    protected abstract E startEngine(String name);

    /** Looks for the name that an empty one stands for, which takes longer the more beans there are. */
    protected abstract String findDefaultName();

    /** The registered spelling of a name, so that all spellings share one engine. */
    protected abstract String canonicalName(String name);

    /** Begins to end an engine. Completes when it has no more work. */
    protected abstract CompletionStage<?> stopEngine(E engine);

    /** Runs in the lifecycle phase if the stop is postponed. May wait for current work, but must not reject new work. */
    protected void awaitCurrentWork(E engine) {}

    /** What a caller gets who asks for an engine after the context has stopped. */
    protected abstract RuntimeException refusal(String name);

    /** The name, or that of the default for an empty one. Once the context has started the default stays the same. */
    public final String nameOf(String name) {
        if (!name.isEmpty()) {
            return canonicalName(name);
        }
        String known = defaultName;
        if (known == null) {
            known = findDefaultName();
            if (running) {
                defaultName = known;
            }
        }
        return known;
    }

    /** The engine of that name, or of the default for an empty one, started if need be. After a stop it is the last one as long as that has work to end. */
    public final E running(String nameOrEmpty) {
        String name = nameOf(nameOrEmpty);
        E present = engines.get(name);
        if (present != null) {
            return present;
        }
        changes.lock();
        try {
            if (stopped) {
                E last = stopping.get(name);
                if (last == null) {
                    throw refusal(name);
                }
                return last;
            }
            E started = engines.get(name);
            if (started == null) {
                started = startEngine(name);
                E nested = engines.putIfAbsent(name, started);
                if (nested != null) { // started by a bean that startEngine created, such as a migration
                    stopEngine(started);
                    return nested;
                }
            }
            return started;
        } finally {
            changes.unlock();
        }
    }

    /** The engines that were started and not stopped, by name. */
    protected final Map<String, E> engines() {
        return Map.copyOf(engines);
    }

    /** The engines by name, with those that still have work to end. */
    protected final Collection<E> enginesWithWork() {
        Map<String, E> all = new HashMap<>(stopping);
        all.putAll(engines);
        return all.values();
    }

    @Override
    public final void setApplicationContext(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void start() {
        changes.lock();
        try {
            stopped = false;
            running = true;
        } finally {
            changes.unlock();
        }
    }

    /**
     * Stops all engines on a separate thread, so that the context bounds the wait. If executors finish their tasks after this phase,
     * {@link LateShutdown} stops the engines instead.
     */
    @Override
    public final void stop(Runnable callback) {
        boolean postponed = LateShutdown.postpone(context, this::stop);
        Runnable stopping = () -> {
            try {
                if (postponed) {
                    engines().values().forEach(this::awaitCurrentWork);
                } else {
                    stop();
                }
            } finally {
                callback.run();
            }
        };
        DaemonThreads.named("distlock-stop").newThread(stopping).start();
    }

    @Override
    public final void stop() {
        Map<String, E> ended;
        changes.lock();
        try {
            running = false;
            stopped = true;
            ended = Map.copyOf(engines);
            stopping.putAll(ended);
            engines.clear();
        } finally {
            changes.unlock();
        }
        ended.forEach((name, engine) -> stopEngine(engine).thenRun(() -> stopping.remove(name, engine)));
    }

    @Override
    public final boolean isRunning() {
        return running;
    }

    @Override
    public final int getPhase() {
        return phase;
    }

    /** For engines that were used by beans of a context that never started. */
    @Override
    public final void destroy() {
        stop();
    }
}
