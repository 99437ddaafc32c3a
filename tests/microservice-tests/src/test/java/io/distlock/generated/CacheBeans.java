package io.distlock.generated;

import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import io.distlock.generated.Options.Item;
import java.util.List;
import java.util.Objects;
import javax.cache.configuration.MutableConfiguration;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.KeyGenerator;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** A cache manager for each {@link Item}, and Hibernate's second-level cache. */
@EnableCaching
class CacheBeans {

    /** Each application has its own provider, so that they share no cache. */
    @Bean
    javax.cache.CacheManager caffeine() {
        return new CaffeineCachingProvider().getCacheManager();
    }

    @Bean
    HibernatePropertiesCustomizer secondLevelCache(javax.cache.CacheManager caffeine) {
        return properties -> {
            properties.put("hibernate.cache.region.factory_class", "jcache");
            properties.put("hibernate.javax.cache.cache_manager", caffeine);
            properties.put("hibernate.javax.cache.missing_cache_strategy", "create");
        };
    }

    @Bean("PLAIN")
    @Primary
    CacheManager plainCaches() {
        return new ConcurrentMapCacheManager();
    }

    @Bean("TRANSACTION_AWARE")
    CacheManager transactionAwareCaches() {
        return new TransactionAwareCacheManagerProxy(new ConcurrentMapCacheManager());
    }

    @Bean("JCACHE")
    CacheManager providerCaches(javax.cache.CacheManager caffeine) {
        caffeine.createCache(Stock.CACHE, new MutableConfiguration<>());
        caffeine.createCache(SpringCaches.VISITS, new MutableConfiguration<>());
        return new JCacheCacheManager(caffeine);
    }

    @Bean
    CacheResolver cacheOfItem(BeanFactory beans) {
        return call -> List.of(new SpringCaches(beans).stock((Item) Objects.requireNonNull(call.getArgs()[0])));
    }

    @Bean
    KeyGenerator itemAsKey() {
        return (target, method, arguments) -> Objects.requireNonNull(arguments[0]);
    }
}
