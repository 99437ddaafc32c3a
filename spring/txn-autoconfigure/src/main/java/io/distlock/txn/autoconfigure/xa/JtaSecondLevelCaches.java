package io.distlock.txn.autoconfigure.xa;

import io.distlock.txn.autoconfigure.cache.SecondLevelCaches;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import jakarta.persistence.EntityManagerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Under JTA, a JPA provider updates its cache after the outcome by itself. It still caches uncommitted rows that it loads after JDBC or
 * another persistence context has written them, so a rollback evicts those. Thread-safe.
 */
final class JtaSecondLevelCaches {

    private final ConfigurableListableBeanFactory beans;
    private final SecondLevelCaches caches = new SecondLevelCaches();

    JtaSecondLevelCaches(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** To be called only if JPA is present. */
    void track(ThreadTransaction thread) {
        if (thread.isPlainJta()) {
            return;
        }
        for (String name : beans.getBeanNamesForType(EntityManagerFactory.class)) {
            if (beans.containsSingleton(name) // a lazy factory has cached nothing
                    && !beans.isCurrentlyInCreation(name)
                    && beans.getBean(name) instanceof EntityManagerFactory factory) {
                caches.track(factory, thread, null);
            }
        }
    }
}
