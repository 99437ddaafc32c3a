package io.distlock.txn.autoconfigure.xa;

import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.autoconfigure.cache.SecondLevelCache;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import jakarta.persistence.EntityManagerFactory;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Under JTA, a JPA provider updates its cache after the outcome by itself. It still caches uncommitted rows that it loads after JDBC or
 * another persistence context has written them, so a rollback clears the cache. Thread-safe.
 */
final class JtaSecondLevelCaches {

    private final ConfigurableListableBeanFactory beans;
    private final StrictMode warnings = new StrictMode(false);

    JtaSecondLevelCaches(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** To be called only if JPA is present. */
    void ending(ThreadTransaction thread) {
        if (thread.isPlainJta() || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        for (String name : beans.getBeanNamesForType(EntityManagerFactory.class)) {
            if (beans.containsSingleton(name) // a lazy factory has cached nothing
                    && !beans.isCurrentlyInCreation(name)
                    && beans.getBean(name) instanceof EntityManagerFactory factory
                    && SecondLevelCache.isUsedBy(factory)
                    && thread.mayHaveWritten()) {
                TransactionSynchronizationManager.registerSynchronization(SecondLevelCache.clearedOnRollback(factory));
                if (!thread.isCoordinated()) {
                    warnings.report(
                            LogFactory.getLog(JtaSecondLevelCaches.class),
                            "An incoming call writes in an application with a JPA second-level cache. An entity that it loads after writing"
                                    + " its row with JDBC or in an earlier method can stay cached if the caller rolls back.",
                            "Load such entities with CacheStoreMode.BYPASS.");
                }
            }
        }
    }
}
