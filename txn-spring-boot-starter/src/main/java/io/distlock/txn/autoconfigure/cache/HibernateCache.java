package io.distlock.txn.autoconfigure.cache;

import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import jakarta.persistence.EntityManagerFactory;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.LogFactory;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.QueryResultsRegion;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.cache.spi.support.AbstractCachedDomainDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.NativeDetector;
import org.springframework.util.ReflectionUtils;

/**
 * The second-level cache of one session factory. Hibernate locks an entry when it writes the row, and stores the new state at the local
 * commit. In a distributed transaction, the entry instead stays locked until the outcome, and nothing is stored after a write. This
 * intercepts the cache's access strategies, because a cache mode cannot reach the sessions that Spring opens for one call. Thread-safe.
 */
final class HibernateCache {

    private final CacheImplementor cache;
    private final Region queries;
    private final IdentityHashMap<Object, Entries> entries = new IdentityHashMap<>();
    private final Set<String> mappedTables = new HashSet<>();
    private boolean cachesQueries;

    private HibernateCache(CacheImplementor cache) {
        this.cache = cache;
        this.queries = Region.whole("JPA queries", cache, cache::evictQueryRegions);
    }

    /** Returns empty for another provider, or if the strategies cannot be replaced. */
    static Optional<HibernateCache> install(EntityManagerFactory factory) {
        try {
            SessionFactoryImplementor sessions = factory.unwrap(SessionFactoryImplementor.class);
            HibernateCache tracked = new HibernateCache(sessions.getCache());
            if (!sessions.getCache().getCacheRegionNames().isEmpty()) {
                if (NativeDetector.inNativeImage()) {
                    return Optional.empty();
                }
                tracked.intercept(sessions);
            }
            return Optional.of(tracked);
        } catch (RuntimeException | LinkageError e) {
            LogFactory.getLog(HibernateCache.class).debug("Cannot track the entries of the second-level cache", e);
            return Optional.empty();
        }
    }

    void track(ThreadTransaction thread) {
        if (cachesQueries || !entries.isEmpty()) {
            CacheChanges changes = CacheChanges.of(thread);
            changes.beforeEnding(() -> evictWhatSqlWrote(thread, changes));
        }
    }

    private void intercept(SessionFactoryImplementor sessions) {
        sessions.getMappingMetamodel().forEachEntityDescriptor(entity -> {
            intercept(entity, entity.getSynchronizedQuerySpaces());
            if (entity.getNaturalIdMapping() != null) {
                intercept(entity.getNaturalIdMapping(), entity.getSynchronizedQuerySpaces());
            }
        });
        sessions.getMappingMetamodel()
                .forEachCollectionDescriptor(collection -> intercept(collection, collection.getCollectionSpaces()));
        cachesQueries = sessions.getSessionFactoryOptions().isQueryCacheEnabled();
        if (cachesQueries) {
            proxyFields(cache.getTimestampsCache(), TimestampsRegion.class, target -> call -> timestamp(target, call));
            proxyFields(cache.getDefaultQueryResultsCache(), QueryResultsRegion.class, target -> this::queryResult);
        }
    }

    private void intercept(Object persister, String[] spaces) {
        List<String> tables = Stream.of(spaces).map(HibernateSessions::tableOf).toList();
        mappedTables.addAll(tables);
        proxyFields(persister, CachedDomainDataAccess.class, target -> {
            Entries shared = entries.computeIfAbsent(target, any -> new Entries(target));
            shared.tables.addAll(tables);
            return shared;
        });
    }

    private static <T> void proxyFields(Object owner, Class<T> type, Function<T, MethodInterceptor> interceptors) {
        ReflectionUtils.doWithFields(
                owner.getClass(),
                field -> {
                    field.setAccessible(true);
                    Object target = field.get(owner);
                    if (target != null && !AopUtils.isAopProxy(target)) { // subclasses share a natural ID
                        ProxyFactory proxy = new ProxyFactory(field.getType(), interceptors.apply(type.cast(target)));
                        proxy.setTarget(target);
                        field.set(owner, proxy.getProxy(type.getClassLoader()));
                    }
                },
                field -> type.isAssignableFrom(field.getType()));
    }

    /** Hibernate does not know which rows other SQL has changed. A new row outdates no entity. */
    private void evictWhatSqlWrote(ThreadTransaction thread, CacheChanges changes) {
        Set<String> known = knownWrites(thread);
        for (Entries each : entries.values()) {
            if (each.target.getAccessType() != AccessType.READ_ONLY
                    && Collections.disjoint(known, each.tables)
                    && thread.work()
                            .mayHaveWritten(each.tables::contains, each.target instanceof CollectionDataAccess)) {
                changes.evictLater(each.region, CacheChanges.ALL, each.region.clear());
            }
        }
        if (cachesQueries
                && thread.work()
                        .mayHaveWritten(table -> mappedTables.contains(table) && !known.contains(table), true)) {
            changes.evictLater(queries, CacheChanges.ALL, queries.clear());
        }
    }

    private @Nullable Object queryResult(MethodInvocation call) throws Throwable {
        boolean isPut = call.getMethod().getName().equals("putIntoCache");
        return isPut && !mayStore(queries, CacheChanges.ALL, table -> true) ? null : call.proceed();
    }

    /** JTA does not tell a write from a read, so what it loads is stored, and evicted after a rollback. */
    private boolean mayStore(Region region, Object key, Predicate<String> tables) {
        CacheChanges changes = CacheChanges.current();
        if (changes == null) {
            return true;
        }
        ThreadTransaction thread = changes.thread();
        if (!thread.work().runsLocalTransactions() && thread.mayHaveWritten()) {
            changes.filled(region, key);
        }
        return !changes.hides(region, key) && !thread.work().mayHaveWritten(tables, true);
    }

    /** No cached query is used while the timestamp of one of its tables is in the future. Hibernate resets it at the local commit. */
    private @Nullable Object timestamp(TimestampsRegion target, MethodInvocation call) throws Throwable {
        CacheChanges changes = CacheChanges.current();
        if (changes != null
                && changes.thread().work().runsLocalTransactions()
                && call.getMethod().getName().equals("putIntoCache")) {
            @Nullable Object[] arguments = call.getArguments();
            String space = String.valueOf(arguments[0]);
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) arguments[2];
            arguments[1] = now() + cache.getRegionFactory().getTimeout();
            knownWrites(changes.thread()).add(HibernateSessions.tableOf(space));
            if (!changes.hides(queries, space)) {
                changes.evictLater(queries, space, () -> target.putIntoCache(space, now(), session));
            }
        }
        return call.proceed();
    }

    private long now() {
        return cache.getRegionFactory().nextTimestamp();
    }

    private Set<String> knownWrites(ThreadTransaction thread) {
        return ((KnownWrites) thread.joined(this, () -> new KnownWrites(new HashSet<>()))).tables();
    }

    /** The tables for which Hibernate has reported changes in one transaction. */
    private record KnownWrites(Set<String> tables) implements JoinedResource {}

    /** The cached state of one entity hierarchy, natural ID or collection. */
    private final class Entries implements MethodInterceptor {

        final CachedDomainDataAccess target;
        final Set<String> tables = new HashSet<>();
        final Region region;

        Entries(CachedDomainDataAccess target) {
            this.target = target;
            this.region = Region.of(target.getRegion().getName(), target, target::evict, target::evictAll);
        }

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            String method = call.getMethod().getName();
            if (method.equals("putFromLoad")) {
                // A trigger or view can show a write to another table, except in data that never changes.
                boolean isConstant = target.getAccessType() == AccessType.READ_ONLY;
                return mayStore(region, argument(call, 1), table -> !isConstant || tables.contains(table))
                        && Boolean.TRUE.equals(call.proceed());
            }
            CacheChanges changes = CacheChanges.current();
            if (changes == null || !changes.thread().work().runsLocalTransactions()) {
                return call.proceed();
            }
            switch (method) {
                case "get" -> {
                    return changes.hides(region, argument(call, 1)) ? null : call.proceed();
                }
                case "update" -> {
                    if (target.getAccessType() == AccessType.TRANSACTIONAL) {
                        return false;
                    }
                    if (!(target instanceof AbstractCachedDomainDataAccess)) { // Infinispan stores the state here
                        SecondLevelCaches.warnOfUncommittedEntities(changes.thread());
                    }
                }
                case "insert", "afterInsert" -> {
                    knownWrites(changes.thread()).addAll(tables);
                    return false;
                }
                case "afterUpdate", "unlockItem" -> {
                    invalidateLater(changes, call, (SoftLock) call.getArguments()[call.getArguments().length - 1]);
                    return false;
                }
                case "remove" -> invalidateLater(changes, call, null);
                case "evict" -> changes.evictLater(region, argument(call, 0), region.eviction(argument(call, 0)));
                case "removeAll", "unlockRegion", "evictAll" -> {
                    if (!changes.hides(region, CacheChanges.ALL)) {
                        changes.evictLater(region, CacheChanges.ALL, region.clear());
                    }
                }
                default -> {}
            }
            return call.proceed();
        }

        /** Unlike an eviction, a released lock also rejects the old row of a request that is still loading it. Can run twice. */
        private void invalidateLater(CacheChanges changes, MethodInvocation call, @Nullable SoftLock lock) {
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) argument(call, 0);
            Object key = argument(call, 1);
            AtomicBoolean isHeld = new AtomicBoolean(lock != null);
            knownWrites(changes.thread()).addAll(tables);
            changes.evictLater(region, key, () -> {
                SoftLock held = isHeld.getAndSet(false) ? lock : target.lockItem(session, key, null);
                target.remove(session, key);
                target.unlockItem(session, key, held);
            });
        }

        private static Object argument(MethodInvocation call, int index) {
            return Objects.requireNonNull(call.getArguments()[index]);
        }
    }
}
