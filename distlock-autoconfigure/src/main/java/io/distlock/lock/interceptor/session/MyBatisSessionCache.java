package io.distlock.lock.interceptor.session;

import io.distlock.spring.LibraryInternals;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.ibatis.cache.impl.PerpetualCache;
import org.apache.ibatis.executor.BaseExecutor;
import org.apache.ibatis.executor.CachingExecutor;
import org.apache.ibatis.executor.ErrorContext;
import org.apache.ibatis.plugin.Plugin;
import org.apache.ibatis.session.defaults.DefaultSqlSession;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.beans.DirectFieldAccessor;

/**
 * MyBatis's local cache. Finds calls that receive a result which was cached before the call, and then write through the same mapper.
 *
 * <p>MyBatis has no API for cache hits, and a plugin would wrap every session of the application. The cache of the one session is
 * therefore wrapped for the duration of the call, and keeps its content and behavior. Thread-safe.
 */
final class MyBatisSessionCache implements SessionCache {

    private static final String LOCAL_CACHE = "localCache";

    static LibraryInternals internals() {
        return LibraryInternals.of("MyBatis")
                .field(DefaultSqlSession.class, "executor")
                .field(Plugin.class, "target")
                .field(CachingExecutor.class, "delegate")
                .field(BaseExecutor.class, LOCAL_CACHE)
                .calledBy(MyBatisSessionCache.class.getName());
    }

    @Override
    public Optional<Watch> watch(Object resource, Predicate<String> relevant) {
        if (!(resource instanceof SqlSessionHolder holder
                && unwrap(field(holder.getSqlSession(), "executor")) instanceof BaseExecutor executor
                && field(executor, LOCAL_CACHE) instanceof PerpetualCache cache
                && cache.getSize() > 0)) {
            return Optional.empty();
        }
        WatchedCache watched = new WatchedCache(cache, relevant);
        new DirectFieldAccessor(executor).setPropertyValue(LOCAL_CACHE, watched);
        return Optional.of(() -> {
            if (!executor.isClosed()) {
                new DirectFieldAccessor(executor).setPropertyValue(LOCAL_CACHE, cache);
            }
            return Optional.ofNullable(watched.staleStatement).map(MyBatisSessionCache::describe);
        });
    }

    /** Removes the application's plugins and the second-level cache. */
    private static @Nullable Object unwrap(@Nullable Object executor) {
        if (executor != null && Proxy.isProxyClass(executor.getClass())) {
            return unwrap(field(Proxy.getInvocationHandler(executor), "target"));
        }
        return executor instanceof CachingExecutor ? unwrap(field(executor, "delegate")) : executor;
    }

    private static @Nullable Object field(Object owner, String name) {
        return new DirectFieldAccessor(owner).getPropertyValue(name);
    }

    private static String describe(String statement) {
        return ("it writes after MyBatis answered %s with a result cached before the lock was acquired, so it can overwrite the changes"
                        + " of the previous holder. Acquire the lock before the first read, call SqlSession.clearCache under the lock, set"
                        + " flushCache on that statement, or set mybatis.configuration.local-cache-scope=statement.")
                .formatted(statement);
    }

    /** Delegates to the cache of a session, and records hits on its earlier content. Confined to one thread. */
    private static final class WatchedCache extends PerpetualCache {

        private final PerpetualCache cache;
        private final Predicate<String> relevant;
        private final Set<Object> freshKeys = new HashSet<>();
        private final Set<String> staleReads = new LinkedHashSet<>();
        private boolean cleared;
        private @Nullable String staleStatement;

        WatchedCache(PerpetualCache cache, Predicate<String> relevant) {
            super(cache.getId());
            this.cache = cache;
            this.relevant = relevant;
        }

        @Override
        public @Nullable Object getObject(Object key) {
            Object result = cache.getObject(key);
            if (result != null && !cleared && !freshKeys.contains(key)) {
                // hash code, checksum, statement, offset, limit, and the SQL with its parameters
                String[] parts = key.toString().split(":", 6);
                if (parts.length == 6 && relevant.test(parts[5])) {
                    staleReads.add(parts[2]);
                }
            }
            return result;
        }

        @Override
        public void putObject(Object key, Object value) {
            if (!cleared) {
                freshKeys.add(key);
            }
            cache.putObject(key, value);
        }

        /** Precedes every write, whose statement the error context names at that point. Any other clear precedes a fresh read. */
        @Override
        public void clear() {
            cleared = true;
            if (!staleReads.isEmpty() && staleStatement == null) {
                String activity = ErrorContext.instance().toString();
                if (activity.contains("executing an update")) {
                    staleStatement = staleReads.stream()
                            .filter(read -> activity.contains(" " + read.substring(0, read.lastIndexOf('.') + 1)))
                            .findFirst()
                            .orElse(null);
                } else {
                    staleReads.clear();
                }
            }
            cache.clear();
        }

        @Override
        public @Nullable Object removeObject(Object key) {
            return cache.removeObject(key);
        }

        @Override
        public int getSize() {
            return cache.getSize();
        }
    }
}
