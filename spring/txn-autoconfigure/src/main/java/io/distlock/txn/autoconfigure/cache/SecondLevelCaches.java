package io.distlock.txn.autoconfigure.cache;

import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.xa.joined.JoinedWork;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Makes JPA second-level caches follow the outcome of distributed transactions. Thread-safe. */
public final class SecondLevelCaches {

    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Session", SecondLevelCaches.class.getClassLoader());

    private final Map<EntityManagerFactory, Optional<HibernateCache>> tracked = new ConcurrentHashMap<>();

    /** To be called before the transaction uses the factory. Under JTA, there is no joined work. */
    public void track(EntityManagerFactory factory, ThreadTransaction thread, @Nullable JoinedWork work) {
        if (!factory.isOpen()) {
            return;
        }
        Optional<HibernateCache> hibernate = tracked.computeIfAbsent(
                factory, any -> HAS_HIBERNATE ? HibernateCache.install(factory) : Optional.empty());
        if (hibernate.isPresent()) {
            hibernate.get().track(thread, work);
        } else if (factory.getCache() != null) {
            CacheChanges changes = CacheChanges.of(thread);
            changes.beforeEnding(() -> clearLater(factory, thread, changes));
        }
    }

    /** JPA alone cannot tell which entries a transaction affects. Under JTA, the provider follows a commit by itself. */
    private void clearLater(EntityManagerFactory factory, ThreadTransaction thread, CacheChanges changes) {
        Region all = Region.whole("JPA", factory, () -> factory.getCache().evictAll());
        if (!thread.work().runsLocalTransactions()) {
            changes.loaded(all, CacheChanges.ALL);
        } else if (thread.work().mayHaveWritten(table -> true, true)) {
            changes.evictLater(all, CacheChanges.ALL, all.clear());
            warnOfUncommittedEntities(thread);
        }
    }

    static void warnOfUncommittedEntities(ThreadTransaction thread) {
        thread.problems().reportAtCommit(CacheProblem.UNCOMMITTED_ENTITIES);
    }
}
