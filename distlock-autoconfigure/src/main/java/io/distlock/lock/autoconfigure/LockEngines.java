package io.distlock.lock.autoconfigure;

import io.distlock.concurrent.Waits;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.VersionManager;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.spi.LockStore;
import io.distlock.spring.EngineLifecycle;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * The engines of an application, one for each store in use. An engine starts when its store is first asked for, and ends with
 * the context; a restarted context gets new ones. Thread-safe.
 *
 * <p>They stop after the web server has drained and after the task executors, including those that await termination. Work that
 * goes on nevertheless keeps the locks that it holds, and may enter them again: they are renewed until it releases them or the process
 * ends. Until then their engine and the client that was made for it go on; a client of the application ends with the context, and its locks
 * with it.
 */
public final class LockEngines extends EngineLifecycle<RunningEngine> implements SmartInitializingSingleton {

    /** Above connection factories (0), below {@code ExecutorConfigurationSupport.DEFAULT_PHASE}. */
    static final int PHASE = Integer.MAX_VALUE / 4;

    private static final Logger log = LoggerFactory.getLogger(LockEngines.class);
    private static final int PING_SECONDS_MAX = 10;

    private final LockEngineAssembly assembly;
    private final Set<String> pingedAtStart;

    /** What the application has said it will ask for, an empty name for the default. */
    private final Set<String> announced = ConcurrentHashMap.newKeySet();

    private volatile boolean beansAreMade;

    /** @param pingedAtStart stores without which the application shall not start, an empty name for the default */
    LockEngines(LockEngineAssembly assembly, Set<String> pingedAtStart) {
        super(PHASE);
        this.assembly = assembly;
        this.pingedAtStart = Set.copyOf(pingedAtStart);
    }

    /**
     * The engine of a store, started if need be.
     *
     * @param store empty for the default store
     * @throws LockConfigurationException if there is no such store
     * @throws LockNotAcquiredException if the context is stopped
     */
    public LockEngine engine(String store) {
        return running(store).engine();
    }

    /**
     * The optimistic locks of a store, whose engine is started if need be.
     *
     * @param store empty for the default store
     * @throws LockConfigurationException if there is no such store, or it keeps no versions
     * @throws LockNotAcquiredException if the context is stopped
     */
    public VersionManager versions(String store) {
        String name = nameOf(store);
        return running(name)
                .versions()
                .orElseThrow(() -> new LockConfigurationException(
                        "Lock store '%s' keeps no versions for optimistic locks".formatted(name),
                        "Use mode EXCLUSIVE, or a store that keeps versions: %s."
                                .formatted(assembly.stores().alternativesTo(name, LockMode.OPTIMISTIC))));
    }

    /** The engines that were started, by the names of their stores. */
    public Map<String, LockEngine> started() {
        return engines().values().stream()
                .collect(Collectors.toUnmodifiableMap(RunningEngine::name, RunningEngine::engine));
    }

    /** Whether the application has asked for locks of that store, or its settings or annotations name it. */
    public boolean isNamed(String store) {
        return engines().containsKey(store)
                || announced.stream().anyMatch(named -> nameOf(named).equals(store));
    }

    /** Names of the stores whose engines were started, and of those that are wanted, as far as their engines are here. */
    public Set<String> inUse(Set<String> wanted) {
        Set<String> names = new TreeSet<>(engines().keySet());
        if (isRunning()) {
            Set<String> here = new HashSet<>(wanted);
            here.retainAll(announced);
            names.addAll(namesOf(here));
        }
        return names;
    }

    private Set<String> namesOf(Set<String> stores) {
        Set<String> names = new TreeSet<>();
        for (String store : stores) {
            names.add(nameOf(store));
        }
        return names;
    }

    /** Asks a store that is named. One whose engine was not started is opened for that only, so that a look changes nothing here. */
    public <T> T look(String store, Function<LockStore, T> question) {
        RunningEngine running = engines().get(store);
        if (running != null) {
            return question.apply(running.engine().store());
        }
        try (LockStoreFactory.Created opened = assembly.stores().create(store)) {
            return question.apply(opened.store());
        }
    }

    /** What other processes see as the holder of this one's locks, without the thread. */
    public String process() {
        return assembly.process();
    }

    /**
     * Says that locks of a store will be asked for, which does not start its engine.
     *
     * @throws LockConfigurationException if there is no such store, or it cannot work
     */
    void announce(String store) {
        String name = nameOf(store);
        assembly.stores().requireKnown(name);
        if (beansAreMade) {
            assembly.stores().requireUsable(name);
        }
        announced.add(store);
    }

    /** Refuses a store that does not offer READ or WRITE. */
    void requireMode(String store, LockMode mode) {
        if (mode == LockMode.READ || mode == LockMode.WRITE) {
            assembly.stores().requireMode(nameOf(store), mode);
        }
    }

    /** Refuses stores that cannot work. Not earlier, since some are made of beans that other beans may still change. */
    @Override
    public void afterSingletonsInstantiated() {
        beansAreMade = true;
        for (String store : namesOf(announced)) {
            assembly.stores().requireUsable(store);
        }
    }

    @Override
    public void start() {
        super.start();
        Set<String> stores = inUse(announced);
        if (!stores.isEmpty()) {
            log.info(
                    "Locks are kept in {}; this process is {}",
                    assembly.stores().describe(stores),
                    process());
        }
        for (String store : pingedAtStart) {
            requireReachable(nameOf(store));
        }
    }

    @Override
    protected String canonicalName(String name) {
        return assembly.stores().canonicalName(name);
    }

    @Override
    protected String findDefaultName() {
        return assembly.stores().defaultName();
    }

    @Override
    protected RunningEngine startEngine(String name) {
        return assembly.start(name);
    }

    /** Work that still holds locks may enter them again until it has released them; others are refused. */
    @Override
    protected CompletionStage<?> stopEngine(RunningEngine engine) {
        engine.close();
        return engine.engine().stop();
    }

    @Override
    protected RuntimeException refusal(String name) {
        return new LockNotAcquiredException(
                ("Locks of store '%s' cannot be acquired: the application is stopped. Run work at shutdown in a"
                                + " ContextClosedEvent listener or a SmartLifecycle bean")
                        .formatted(name));
    }

    private void requireReachable(String name) {
        try {
            Waits.get(engine(name).store().ping(), Duration.ofSeconds(PING_SECONDS_MAX));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockStoreUnreachableException(name, e);
        } catch (ExecutionException e) {
            throw new LockStoreUnreachableException(name, e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw new LockStoreUnreachableException(name, e);
        }
    }
}
