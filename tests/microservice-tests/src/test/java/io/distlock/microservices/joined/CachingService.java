package io.distlock.microservices.joined;

import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A stock service with several kinds of caches. Its only handler runs the work that a test has set. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@EnableCaching
@Import({CachingService.Stock.class, CachingService.Handler.class})
class CachingService implements CachingConfigurer {

    /** The default of the annotations, whose manager is not a bean. */
    @Override
    public CacheResolver cacheResolver() {
        return new SimpleCacheResolver(new ConcurrentMapCacheManager());
    }

    @Bean
    ConcurrentMapCacheManager plain() {
        return new ConcurrentMapCacheManager();
    }

    @Bean
    CacheManager aware(ConcurrentMapCacheManager plain) {
        return new TransactionAwareCacheManagerProxy(plain);
    }

    @Bean
    Interceptor otherPlugin() {
        return new OtherPlugin();
    }

    @Bean
    Items cachedItems(SqlSessionTemplate sessions) {
        sessions.getConfiguration().addMapper(Items.class);
        return sessions.getMapper(Items.class);
    }

    @CacheNamespace
    interface Items {

        @Select("SELECT free FROM item WHERE id = #{id}")
        int free(int id);

        @Update("UPDATE item SET free = free - 1 WHERE id = #{id}")
        void take(int id);
    }

    @Intercepts(@Signature(type = Executor.class, method = "commit", args = boolean.class))
    static class OtherPlugin implements Interceptor {

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            return invocation.proceed();
        }
    }

    @RestController
    static class Handler {

        volatile Runnable work = () -> {};

        @PostMapping("/work")
        void run() {
            work.run();
        }
    }

    static class Stock {

        private final JdbcClient jdbc;

        Stock(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Cacheable("stock")
        public int free(int id) {
            return jdbc.sql("SELECT free FROM item WHERE id = ?")
                    .param(id)
                    .query(Integer.class)
                    .single();
        }

        @CacheEvict("stock")
        public void take(int id) {
            jdbc.sql("UPDATE item SET free = free - 1 WHERE id = ?").param(id).update();
        }

        @Cacheable(cacheNames = "stock", sync = true)
        public int freeSync(int id) {
            return free(id);
        }

        @CacheEvict(cacheNames = "stock", allEntries = true, beforeInvocation = true)
        public void clearAndTake(int id) {
            take(id);
        }

        @Cacheable(cacheNames = "stock", cacheManager = "aware")
        public int freeAware(int id) {
            return free(id);
        }

        @CacheEvict(cacheNames = "stock", cacheManager = "aware")
        public void takeAware(int id) {
            take(id);
        }

        @CachePut(cacheNames = "tokens", cacheManager = "plain")
        public String issue(int id) {
            return "token";
        }

        @Cacheable(cacheNames = "tokens", cacheManager = "plain")
        public String token(int id) {
            return "token";
        }

        public void takeWithoutEviction(int id) {
            take(id);
        }

        @Transactional
        public void locally(Runnable work) {
            work.run();
        }
    }
}
