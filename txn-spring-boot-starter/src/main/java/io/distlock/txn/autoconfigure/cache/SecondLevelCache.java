package io.distlock.txn.autoconfigure.cache;

import io.distlock.txn.autoconfigure.manager.CacheCallback;
import jakarta.persistence.Cache;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Clears a JPA second-level cache when a transaction that wrote has ended. Only loaded if JPA is present. Thread-safe. */
public final class SecondLevelCache {

    private static final Log logger = LogFactory.getLog(SecondLevelCache.class);
    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Session", SecondLevelCache.class.getClassLoader());

    private SecondLevelCache() {}

    /** Whether the factory may cache anything. */
    public static boolean isUsedBy(EntityManagerFactory factory) {
        return factory.isOpen() && (!HAS_HIBERNATE || OfHibernate.mayCache(factory));
    }

    /** For a provider that follows local commits. A commit keeps the entities that Hibernate caches as read-only. */
    public static CacheCallback clearedAfterOutcome(EntityManagerFactory factory) {
        return new AfterOutcome(factory);
    }

    /** For a provider that takes part through JTA. An incoming call does not record its outcome for this alone. */
    public static CacheCallback clearedOnRollback(EntityManagerFactory factory) {
        return new OnRollback(factory);
    }

    private static void clear(EntityManagerFactory factory, boolean isCommitted) {
        try {
            Cache cache = factory.getCache();
            if (cache != null && !(HAS_HIBERNATE && OfHibernate.clear(cache, isCommitted))) {
                cache.evictAll();
            }
        } catch (RuntimeException e) {
            logger.warn("Cannot clear the JPA second-level cache. It may serve outdated entities until they expire", e);
        }
    }

    private record AfterOutcome(EntityManagerFactory factory) implements CacheCallback {

        @Override
        public boolean needsOutcome() {
            return HAS_HIBERNATE && OfHibernate.hasReadOnlyEntities(factory.getCache());
        }

        @Override
        public void afterCommit() {
            clear(factory, true);
        }

        /** Clears again after a commit, because a branch can complete after {@link #afterCommit}. */
        @Override
        public void afterCompletion(int status) {
            clear(factory, status == STATUS_COMMITTED);
        }
    }

    private record OnRollback(EntityManagerFactory factory) implements CacheCallback {

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_ROLLED_BACK) {
                clear(factory, false);
            }
        }
    }

    /** Separate, because its classes may be missing. */
    private static final class OfHibernate {

        /** JPA's eviction leaves collections, natural ids and query results. Returns false for another provider. */
        static boolean clear(Cache cache, boolean keepsReadOnly) {
            if (!(cache instanceof org.hibernate.Cache regions)) {
                return false;
            }
            cachedEntities(regions)
                    .filter(entity -> !keepsReadOnly || !isReadOnly(entity))
                    .forEach(entity -> regions.evictEntityData(entity.getEntityName()));
            regions.evictNaturalIdData();
            regions.evictCollectionData();
            regions.evictQueryRegions();
            return true;
        }

        static boolean hasReadOnlyEntities(@Nullable Cache cache) {
            return cache instanceof org.hibernate.Cache regions
                    && cachedEntities(regions).anyMatch(OfHibernate::isReadOnly);
        }

        static boolean mayCache(EntityManagerFactory factory) {
            try {
                return !factory.unwrap(SessionFactoryImplementor.class)
                        .getCache()
                        .getCacheRegionNames()
                        .isEmpty();
            } catch (PersistenceException otherProvider) {
                return true;
            }
        }

        private static Stream<EntityPersister> cachedEntities(org.hibernate.Cache cache) {
            Stream.Builder<EntityPersister> entities = Stream.builder();
            cache.getSessionFactory()
                    .unwrap(SessionFactoryImplementor.class)
                    .getMappingMetamodel()
                    .forEachEntityDescriptor(entities);
            return entities.build().filter(EntityPersister::canWriteToCache);
        }

        private static boolean isReadOnly(EntityPersister entity) {
            return entity.getCacheAccessStrategy().getAccessType() == AccessType.READ_ONLY;
        }
    }
}
