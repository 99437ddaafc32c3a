package io.distlock.txn.autoconfigure.cache;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Installs the tracking of caches. It has priority, because Spring creates the cache interceptor along with other post-processors. Thread-safe. */
final class CachePostProcessor implements SmartInstantiationAwareBeanPostProcessor, PriorityOrdered {

    private static final boolean HAS_MYBATIS = ClassUtils.isPresent(
            "org.apache.ibatis.session.SqlSessionFactory", CachePostProcessor.class.getClassLoader());

    private final BeanFactory beans;
    private final Problems problems;
    private final ReloadableCaches reloadable;
    private final CacheManagerProxies managers;

    /** Spring rejects the replacement of a bean that it has already injected into a circular reference. */
    private final Set<String> injectedEarly = ConcurrentHashMap.newKeySet();

    CachePostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.problems = ApplicationProblems.of(beans);
        this.reloadable = new ReloadableCaches(beans);
        this.managers = new CacheManagerProxies(reloadable, problems);
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!(bean instanceof Cache || bean instanceof CacheManager)
                && Stream.of("org.springframework.", "org.springdoc.")
                        .noneMatch(bean.getClass().getName()::startsWith)
                && hasCacheField(bean.getClass())) {
            problems.report(CacheProblem.IN_FIELD, name);
        }
        return bean;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        injectedEarly.add(name);
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        boolean isInjected = injectedEarly.remove(name);
        // The load balancer caches addresses, which no transaction changes.
        if (bean instanceof CacheManager manager
                && !bean.getClass().getName().startsWith("org.springframework.cloud.loadbalancer.")) {
            return isInjected
                    ? managers.untracked(bean, "it is part of a circular reference")
                    : managers.proxy(manager);
        }
        if (bean.getClass() == CacheInterceptor.class && !isInjected) {
            return new TrackingCacheInterceptor((CacheInterceptor) bean, beans, reloadable);
        }
        if (HAS_MYBATIS) {
            MyBatisCaches.install(bean, problems);
        }
        return bean;
    }

    private static boolean hasCacheField(Class<?> owner) {
        try {
            List<Class<?>> types = new ArrayList<>();
            ReflectionUtils.doWithFields(owner, field -> types.add(field.getType()));
            return types.stream().anyMatch(Cache.class::isAssignableFrom);
        } catch (IllegalStateException missingFieldType) {
            return false;
        }
    }
}
