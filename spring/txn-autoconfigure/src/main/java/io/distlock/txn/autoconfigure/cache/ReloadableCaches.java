package io.distlock.txn.autoconfigure.cache;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.util.ReflectionUtils;

/** The names of the caches that a {@code @Cacheable} method fills. Any other cache may hold the only copy of a value. Thread-safe. */
final class ReloadableCaches {

    private final ConfigurableListableBeanFactory beans;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private volatile boolean hasDeclared;

    ReloadableCaches(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** A resolver or manager can choose another name than the annotation's. */
    void usedByLookup(@Nullable String name) {
        if (name != null && !names.contains(name)) {
            names.add(name);
        }
    }

    /**
     * Reads the annotations when they are first needed, because another instance may have filled a shared cache.
     *
     * @param requested the names for which a resolver or manager has returned the cache
     */
    boolean includes(Cache cache, Set<String> requested) {
        if (!hasDeclared) {
            for (CacheOperationSource source : beans.getBeanProvider(CacheOperationSource.class, false)) {
                beans.getBeanNamesIterator().forEachRemaining(bean -> addDeclared(source, bean));
            }
            hasDeclared = true;
        }
        return (!requested.isEmpty() && names.containsAll(requested))
                || names.contains(String.valueOf(cache.getName()));
    }

    private void addDeclared(CacheOperationSource source, String bean) {
        try {
            Class<?> type = beans.containsSingleton(bean)
                    ? AutoProxyUtils.determineTargetClass(beans, bean)
                    : beans.getType(bean, false);
            if (type != null && source.isCandidateClass(type)) {
                for (Method method : ReflectionUtils.getAllDeclaredMethods(type)) {
                    add(source.getCacheOperations(method, type));
                }
            }
        } catch (RuntimeException | LinkageError e) {
            LogFactory.getLog(ReloadableCaches.class).debug("Cannot read the cache annotations of bean " + bean, e);
        }
    }

    private void add(@Nullable Collection<CacheOperation> operations) {
        if (operations != null) {
            operations.stream()
                    .filter(CacheableOperation.class::isInstance)
                    .forEach(lookup -> names.addAll(lookup.getCacheNames()));
        }
    }
}
