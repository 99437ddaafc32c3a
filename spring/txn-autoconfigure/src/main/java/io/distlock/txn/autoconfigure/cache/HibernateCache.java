package io.distlock.txn.autoconfigure.cache;

import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.xa.joined.JoinedWork;
import jakarta.persistence.EntityManagerFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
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
import org.hibernate.cache.spi.QueryResultsCache;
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
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * The second-level cache of one session factory. Hibernate locks an entry when it writes the row, and stores the new state at the local
 * commit. In a distributed transaction, the entry instead stays locked until the outcome, and nothing is stored that a write may have changed.
 * This intercepts the cache's access strategies, because a cache mode cannot reach the sessions that Spring opens for one call. Thread-safe.
 */
final class HibernateCache {

    private final CacheImplementor cache;
    private final Region queries;
    private final IdentityHashMap<Object, Entries> entries = new IdentityHashMap<>();
    private final Set<String> mappedTables = new HashSet<>();
    private final Set<String> cachedTables = new HashSet<>();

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

    void track(ThreadTransaction thread, @Nullable JoinedWork work) {
        if (work != null && (cachesQueries || !entries.isEmpty())) {
            CacheChanges changes = CacheChanges.of(thread);
            JoinedEntries own = (JoinedEntries) thread.joined(this, () -> new JoinedEntries(work, cachedTables));
            changes.beforeEnding(() -> evictWhatSqlWrote(own, changes));
        }
    }

    /** Returns null under JTA. */
    private @Nullable JoinedEntries entriesOf(@Nullable CacheChanges changes) {
        return changes == null
                ? null
                : (JoinedEntries) changes.thread().joined(this).orElse(null);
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
        cache.getCacheRegionNames().forEach(name -> interceptClear(cache.getRegion(name)));
        cachesQueries = sessions.getSessionFactoryOptions().isQueryCacheEnabled();
        if (cachesQueries) {
            proxyFields(cache.getTimestampsCache(), TimestampsRegion.class, target -> call -> timestamp(target, call));
            proxyFields(cache.getDefaultQueryResultsCache(), QueryResultsRegion.class, target -> this::queryResult);
            replaceMaps(cache, QueryResultsCache.class, named -> {
                named.values().forEach(this::interceptNamed);
                return proxy(
                        named,
                        call -> { // Hibernate adds a named region at its first use
                            if (call.getMethod().getName().equals("put")) {
                                interceptNamed(argument(call, 1));
                            }
                            return call.proceed();
                        });
            });
        }
    }

    /** {@code evictRegion} reaches the strategies through their region. */
    private void interceptClear(Object region) {
        replaceMaps(region, CachedDomainDataAccess.class, strategies -> {
            Map<Object, Object> tracked = new HashMap<>(strategies);
            tracked.replaceAll((role, each) -> entries.containsKey(each) ? proxy(each, entries.get(each)) : each);
            return tracked;
        });
    }

    /** A named query region shares what is loaded after a write, until a rollback. */
    private void interceptNamed(@Nullable Object results) {
        if (results instanceof QueryResultsCache) {
            proxyFields(results, QueryResultsRegion.class, target -> call -> {
                if (call.getMethod().getName().equals("putIntoCache")) {
                    evictOnRollback(Region.whole(target.getName(), target, target::clear), CacheChanges.ALL);
                }
                return call.proceed();
            });
        }
    }

    private void intercept(Object persister, String[] spaces) {
        List<String> tables = Stream.of(spaces).map(HibernateSessions::tableOf).toList();
        mappedTables.addAll(tables);
        proxyFields(persister, CachedDomainDataAccess.class, target -> {
            Entries shared = entries.computeIfAbsent(target, any -> new Entries(target));
            shared.tables.addAll(tables);
            cachedTables.addAll(tables);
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

    private static void replaceMaps(Object owner, Class<?> values, Function<Map<?, ?>, Object> replacement) {
        ReflectionUtils.doWithFields(owner.getClass(), field -> {
            Class<?> declared = ResolvableType.forField(field).getGeneric(1).toClass();
            if (field.getType() == Map.class && declared.isInterface() && values.isAssignableFrom(declared)) {
                field.setAccessible(true);
                if (field.get(owner) instanceof Map<?, ?> map) {
                    field.set(owner, replacement.apply(map));
                }
            }
        });
    }

    private static Object proxy(Object target, MethodInterceptor interceptor) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.addAdvice(interceptor);
        return proxy.getProxy(target.getClass().getClassLoader());
    }

    /** Hibernate does not know which rows other SQL has changed. A new row outdates no entity. */
    private void evictWhatSqlWrote(JoinedEntries own, CacheChanges changes) {
        boolean isAnyTable = own.work.transaction().rollbackCause().isEmpty() && own.work.hasWritingRoutine();
        if (isAnyTable
                && (cachesQueries
                        || entries.values().stream()
                                .anyMatch(each -> each.target.getAccessType() != AccessType.READ_ONLY))) {
            changes.thread().problems().reportAtCommit(CacheProblem.CLEARED_BY_ROUTINE);
        }
        for (Entries each : entries.values()) {
            if (each.target.getAccessType() != AccessType.READ_ONLY
                    && (isAnyTable || own.hasUnknownWrites(each.tables, each.target instanceof CollectionDataAccess))) {
                changes.evictLater(each.region, CacheChanges.ALL, each.region.clear());
            }
        }
        Predicate<String> unknown = table -> mappedTables.contains(table) && !own.knownWrites.contains(table);
        if (cachesQueries && (isAnyTable || own.work.mayHaveWritten(unknown, true))) {
            changes.evictLater(queries, CacheChanges.ALL, queries.clear());
        }
    }

    private @Nullable Object queryResult(MethodInvocation call) throws Throwable {
        if (call.getMethod().getName().equals("putIntoCache")) {
            JoinedEntries own = entriesOf(CacheChanges.current());
            if (own == null) {
                evictOnRollback(queries, CacheChanges.ALL);
            } else if (own.work.mayHaveWritten(table -> true, true)) {
                return null;
            }
        }
        return call.proceed();
    }

    /** JTA does not tell a write from a read, so what it loads is stored, and evicted after a rollback. */
    private static void evictOnRollback(Region region, Object key) {
        CacheChanges changes = CacheChanges.current();
        if (changes != null && changes.thread().mayHaveWritten()) {
            changes.loaded(region, key);
        }
    }

    /** No cached query is used while the timestamp of one of its tables is in the future. Hibernate resets it at the local commit. */
    private @Nullable Object timestamp(TimestampsRegion target, MethodInvocation call) throws Throwable {
        CacheChanges changes = CacheChanges.current();
        JoinedEntries own = entriesOf(changes);
        if (changes != null && own != null && call.getMethod().getName().equals("putIntoCache")) {
            @Nullable Object[] arguments = call.getArguments();
            String space = String.valueOf(arguments[0]);
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) arguments[2];
            arguments[1] = now() + cache.getRegionFactory().getTimeout();
            own.knownWrites.add(HibernateSessions.tableOf(space));
            if (!changes.hides(queries, space)) {
                changes.evictLater(queries, space, () -> target.putIntoCache(space, now(), session));
            }
        }
        return call.proceed();
    }

    private long now() {
        return cache.getRegionFactory().nextTimestamp();
    }

    private static Object argument(MethodInvocation call, int index) {
        return Objects.requireNonNull(call.getArguments()[index]);
    }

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

            CacheChanges changes = CacheChanges.current();
            JoinedEntries own = entriesOf(changes);
            if (changes == null || own == null) {
                if (method.equals("putFromLoad")) {
                    evictOnRollback(region, argument(call, 1));
                }
                return call.proceed();
            }
            switch (method) {
                case "get" -> {
                    return changes.hides(region, argument(call, 1)) ? null : call.proceed();
                }
                case "putFromLoad" -> {
                    if (changes.hides(region, argument(call, 1))) {
                        return false;
                    }
                    if (mayDiffer(own.work)) {
                        if (!own.work.mayHaveWritten(tables::contains, true)) {
                            changes.thread().problems().report(CacheProblem.NOT_STORED_AFTER_WRITE);
                        }
                        return false;
                    }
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
                    own.knownWrites.addAll(tables);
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

        /**
         * Whether what was loaded may differ from the committed rows. A trigger, view, formula or restriction can show a write to another table,
         * and the branch's snapshot can be older than the session. Neither applies to data that never changes.
         */
        private boolean mayDiffer(JoinedWork work) {
            if (target.getAccessType() == AccessType.READ_ONLY) {
                return work.mayHaveWritten(tables::contains, true) || work.hasWritingRoutine();
            }
            return work.mayHaveWritten(table -> true, true);
        }

        /** Unlike an eviction, a released lock also rejects the old row of a request that is still loading it. Can run twice. */
        private void invalidateLater(CacheChanges changes, MethodInvocation call, @Nullable SoftLock lock) {
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) argument(call, 0);
            Object key = argument(call, 1);
            AtomicBoolean isHeld = new AtomicBoolean(lock != null);
            Objects.requireNonNull(entriesOf(changes)).knownWrites.addAll(tables);
            changes.evictLater(region, key, () -> {
                SoftLock held = isHeld.getAndSet(false) ? lock : target.lockItem(session, key, null);
                target.remove(session, key);
                target.unlockItem(session, key, held);
            });
        }
    }
}
