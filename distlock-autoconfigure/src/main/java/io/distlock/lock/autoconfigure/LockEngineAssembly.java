package io.distlock.lock.autoconfigure;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockListener;
import io.distlock.lock.LockManager;
import io.distlock.lock.VersionManager;
import io.distlock.lock.VersionOptions;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.engine.LockEngineOptions;
import io.distlock.lock.engine.LockListeners;
import io.distlock.lock.engine.VersionEngine;
import io.distlock.lock.spi.LockStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;

/** Puts engines together from their stores, the customizers and the listeners of the application. Thread-safe. */
record LockEngineAssembly(
        LockStores stores,
        String process,
        DistlockProperties properties,
        ObjectProvider<LockEngineCustomizer> customizers,
        ObjectProvider<LockListener> listeners,
        Problems problems) {

    private static final Logger log = LoggerFactory.getLogger(LockEngineAssembly.class);

    RunningEngine start(String name) {
        LockStoreFactory.Created created = stores.create(name);
        try {
            return start(name, created, customizers.orderedStream().toList());
        } catch (RuntimeException e) {
            created.close();
            throw e;
        }
    }

    private RunningEngine start(String name, LockStoreFactory.Created created, List<LockEngineCustomizer> parts) {
        LockStore store = created.store();
        LockEngineOptions all = LockEngineOptions.defaults()
                .withProcess(process)
                .withWaitersMax(properties.maxWaiters())
                .withReleaseMode(properties.releaseMode());
        List<LockListener> told = new ArrayList<>(listeners.orderedStream().toList());
        for (LockEngineCustomizer part : parts) {
            store = part.store(name, store);
            all = part.options(name, all);
            part.listener(name).ifPresent(told::add);
        }
        LockListener listener = new LockListeners(told);
        LockEngine engine = LockEngine.start(store, all.withListener(listener));
        engine.reportTo(problems);
        LockManager manager = engine;
        VersionOptions versionOptions =
                VersionOptions.defaults().withWaitTime(properties.waitTime()).withLeaseTime(properties.leaseTime());
        Optional<VersionManager> versions =
                store.versions().map(kept -> VersionEngine.create(kept, versionOptions, listener));
        for (LockEngineCustomizer part : parts) {
            manager = part.manager(name, manager);
            versions = versions.map(optimistic -> part.versions(name, optimistic));
            part.started(name, engine);
        }
        log.debug("Started the engine of store '{}'", name);
        return new RunningEngine(name, created, engine, manager, versions);
    }
}
