package io.distlock.txn.autoconfigure.joined;

import jakarta.persistence.Cache;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.util.Optional;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** What JPA needs in addition to joined connections. Only loaded if Spring ORM is present. */
final class JpaWork {

    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Session", JpaWork.class.getClassLoader());

    private JpaWork() {}

    /** A second-level cache is filled from the branch, so it is cleared if the distributed transaction does not commit. */
    static Optional<TransactionSynchronization> cacheEviction(Object manager) {
        EntityManagerFactory factory =
                manager instanceof JpaTransactionManager jpa ? jpa.getEntityManagerFactory() : null;
        return factory != null && (!HAS_HIBERNATE || OfHibernate.mayCache(factory))
                ? Optional.of(new CacheEviction(factory))
                : Optional.empty();
    }

    /**
     * A context that outlives the transaction, such as that of open-in-view, would write its rolled-back entities again. Spring clears it
     * only if a local transaction rolls back, and those have usually committed into the branch.
     */
    static TransactionSynchronization contextClearing() {
        return new ContextClearing();
    }

    private static final class ContextClearing implements TransactionSynchronization {

        /** Precedes the application's callbacks, which may use the context. */
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCompletion(int status) {
            if (status != STATUS_COMMITTED) {
                TransactionSynchronizationManager.getResourceMap().values().stream()
                        .filter(EntityManagerHolder.class::isInstance)
                        .map(holder -> ((EntityManagerHolder) holder).getEntityManager())
                        .filter(context ->
                                context.isOpen() && !context.getTransaction().isActive())
                        .forEach(EntityManager::clear);
            }
        }
    }

    private record CacheEviction(EntityManagerFactory factory) implements TransactionSynchronization {

        @Override
        public void afterCompletion(int status) {
            Cache cache = status == STATUS_COMMITTED ? null : factory.getCache();
            if (cache != null) {
                cache.evictAll();
                if (HAS_HIBERNATE) {
                    OfHibernate.evictOtherRegions(cache);
                }
            }
        }
    }

    /** Separate, because its classes may be missing. */
    private static final class OfHibernate {

        /** JPA's eviction leaves collections, natural ids and query results. */
        static void evictOtherRegions(Cache cache) {
            if (cache instanceof org.hibernate.Cache regions) {
                regions.evictAllRegions();
            }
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
    }
}
