package io.distlock.txn.autoconfigure.cache;

import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.io.Serial;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;

/** Tracks the caches of annotated methods, whichever resolver or manager provides them. Thread-safe. */
final class TrackingCacheInterceptor extends CacheInterceptor {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient ReloadableCaches reloadable;

    TrackingCacheInterceptor(CacheInterceptor original, BeanFactory beans, ReloadableCaches reloadable) {
        this.reloadable = reloadable;
        configure(original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
        setCacheOperationSource(original.getCacheOperationSource());
        setBeanFactory(beans);
    }

    @Override
    protected Collection<? extends Cache> getCaches(
            CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
        CacheChanges changes = CacheChanges.enclosing();
        boolean isLookup = context.getOperation() instanceof CacheableOperation;
        try (Scope untracked = changes == null ? () -> {} : changes.delegate()) {
            Collection<? extends Cache> caches = super.getCaches(context, resolver);
            if (isLookup) {
                caches.forEach(cache -> reloadable.usedByLookup(cache.getName()));
            }
            return changes == null
                    ? caches
                    : caches.stream()
                            .map(cache -> new TrackedCache(
                                    cache,
                                    isLookup,
                                    () -> reloadable.includes(
                                            cache, context.getOperation().getCacheNames())))
                            .toList();
        }
    }

    /** An error handler may cast the cache, so it receives the original. */
    @Override
    public CacheErrorHandler getErrorHandler() {
        CacheErrorHandler handler = super.getErrorHandler();
        return ThreadTransaction.current().isPresent() ? new Unwrapping(handler) : handler;
    }

    private record Unwrapping(CacheErrorHandler handler) implements CacheErrorHandler {

        @Override
        public void handleCacheGetError(RuntimeException failure, Cache cache, Object key) {
            handler.handleCacheGetError(failure, unwrap(cache), key);
        }

        @Override
        public void handleCachePutError(RuntimeException failure, Cache cache, Object key, @Nullable Object value) {
            handler.handleCachePutError(failure, unwrap(cache), key, value);
        }

        @Override
        public void handleCacheEvictError(RuntimeException failure, Cache cache, Object key) {
            handler.handleCacheEvictError(failure, unwrap(cache), key);
        }

        @Override
        public void handleCacheClearError(RuntimeException failure, Cache cache) {
            handler.handleCacheClearError(failure, unwrap(cache));
        }

        private static Cache unwrap(Cache cache) {
            return cache instanceof TrackedCache tracked ? tracked.target() : cache;
        }
    }
}
