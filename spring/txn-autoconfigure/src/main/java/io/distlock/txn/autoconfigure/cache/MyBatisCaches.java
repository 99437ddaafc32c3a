package io.distlock.txn.autoconfigure.cache;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.spring.LibraryInternals;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.lang.reflect.Proxy;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.ibatis.cache.Cache;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.cache.TransactionalCacheManager;
import org.apache.ibatis.executor.CachingExecutor;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Plugin;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;

/**
 * Tracks the second-level caches of the MyBatis sessions that a distributed transaction opens. It replaces their cache manager, because
 * nested selects bypass plugins. Only loaded if MyBatis is present. Thread-safe.
 */
final class MyBatisCaches implements Interceptor {

    private static final Log logger = LogFactory.getLog(MyBatisCaches.class);
    private static final String UNTRACKED =
            "MyBatis second-level caches do not follow the outcome of distributed transactions.";

    private final Configuration configuration;
    private final Problems problems;

    private MyBatisCaches(Configuration configuration, Problems problems) {
        this.configuration = configuration;
        this.problems = problems;
    }

    static void install(Object bean, Problems problems) {
        Configuration configuration = bean instanceof SqlSessionFactory factory ? factory.getConfiguration() : null;
        if (configuration != null
                && configuration.isCacheEnabled()
                && configuration.getInterceptors().stream().noneMatch(MyBatisCaches.class::isInstance)
                && LibraryInternals.of("MyBatis")
                        .field(CachingExecutor.class, "tcm")
                        .field(Plugin.class, "target")
                        .calledBy(MyBatisCaches.class.getName())
                        .checkOrWarn(logger, UNTRACKED)) {
            configuration.addInterceptor(new MyBatisCaches(configuration, problems));
        }
    }

    @Override
    public Object intercept(Invocation invocation) throws Throwable {
        return invocation.proceed();
    }

    @Override
    public Object plugin(Object target) {
        if (!(target instanceof Executor)
                || ThreadTransaction.current().isEmpty()
                || configuration.getCacheNames().isEmpty()) {
            return target;
        }
        Object executor = target;
        while (executor instanceof Proxy && Proxy.getInvocationHandler(executor) instanceof Plugin plugin) {
            executor = new DirectFieldAccessor(plugin).getPropertyValue("target");
        }
        if (executor instanceof CachingExecutor caching) {
            new DirectFieldAccessor(caching).setPropertyValue("tcm", new SessionCaches());
        } else {
            problems.report(CacheProblem.MYBATIS_PLUGIN);
        }
        return target;
    }

    /** MyBatis does not require a cache to remove single entries. */
    private static Region regionOf(Cache cache) {
        return Region.whole(cache.getId(), cache, cache::clear);
    }

    private static final class SessionCaches extends TransactionalCacheManager {

        @Override
        public void clear(Cache cache) {
            super.clear(cache);
            CacheChanges changes = CacheChanges.current();
            if (changes != null && !isHidden(cache)) {
                changes.evictLater(regionOf(cache), CacheChanges.ALL, cache::clear);
            }
        }

        @Override
        public @Nullable Object getObject(Cache cache, CacheKey key) {
            return isHidden(cache) ? null : super.getObject(cache, key);
        }

        @Override
        public void putObject(Cache cache, CacheKey key, Object value) {
            if (!isHidden(cache)) {
                super.putObject(cache, key, value);
                CacheChanges changes = CacheChanges.current();
                if (changes != null) {
                    changes.filled(regionOf(cache), CacheChanges.ALL);
                }
            }
        }

        private boolean isHidden(Cache cache) {
            CacheChanges changes = CacheChanges.current();
            return changes != null && changes.hides(regionOf(cache), CacheChanges.ALL);
        }
    }
}
