package io.distlock.txn.autoconfigure.cache;

import io.distlock.spring.settings.StrictMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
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

    private static final Log logger = LogFactory.getLog(CachePostProcessor.class);
    private static final boolean HAS_MYBATIS = ClassUtils.isPresent(
            "org.apache.ibatis.session.SqlSessionFactory", CachePostProcessor.class.getClassLoader());

    private final BeanFactory beans;
    private final StrictMode warnings = new StrictMode(false);
    private final ReloadableCaches reloadable;
    private final CacheManagerProxies managers;

    /** Spring rejects the replacement of a bean that it has already injected into a circular reference. */
    private final Set<String> injectedEarly = ConcurrentHashMap.newKeySet();

    CachePostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.reloadable = new ReloadableCaches(beans);
        this.managers = new CacheManagerProxies(reloadable, warnings);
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
            warnings.report(
                    logger,
                    ("Bean '%s' keeps a Cache in a field. If it uses that cache in a distributed transaction, its entries do not follow the"
                                    + " outcome and can be outdated.")
                            .formatted(name),
                    "Call CacheManager.getCache for each use, or use the cache annotations.");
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
            return new TrackingCacheInterceptor((CacheInterceptor) bean, beans, reloadable, warnings);
        }
        if (HAS_MYBATIS) {
            MyBatisCaches.install(bean, warnings);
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
