package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.autoconfigure.synchronization.SpringInternals;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import jakarta.persistence.Cache;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.EntityTransaction;
import jakarta.persistence.PersistenceException;
import java.util.Optional;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.dao.DataAccessException;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** What JPA needs in addition to joined connections. Only loaded if Spring ORM is present. */
final class JpaWork {

    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Session", JpaWork.class.getClassLoader());

    private JpaWork() {}

    /**
     * Writes and ends the persistence contexts that a {@code @DistributedTransaction} method has used outside any local transaction. Spring
     * would drop their changes, and would hide an open-in-view context from the next local transaction.
     */
    static void completeContexts() {
        Predicate<TransactionSynchronization> isContext = one -> one instanceof ResourceHolderSynchronization
                && SynchronizationKind.of(one).isOrm()
                && SpringInternals.holderOf(one) instanceof EntityManagerHolder;
        TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(isContext)
                .map(one -> ((EntityManagerHolder) SpringInternals.holderOf(one)).getEntityManager())
                .filter(EntityManager::isOpen)
                .forEach(JpaWork::commit);
        Synchronizations.release(Synchronizations.take(isContext));
    }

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

    private static void commit(EntityManager manager) {
        try {
            EntityTransaction local = manager.getTransaction();
            if (!local.isActive()) {
                local.begin();
            }
            local.commit();
        } catch (RuntimeException e) {
            RuntimeException cause =
                    e instanceof jakarta.persistence.RollbackException && e.getCause() instanceof RuntimeException inner
                            ? inner
                            : e;
            DataAccessException translated = manager.getEntityManagerFactory() instanceof EntityManagerFactoryInfo info
                            && info.getJpaDialect() != null
                    ? info.getJpaDialect().translateExceptionIfPossible(cause)
                    : EntityManagerFactoryUtils.convertJpaAccessExceptionIfPossible(cause);
            throw translated != null ? translated : e;
        }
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
