package io.distlock.txn.autoconfigure.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.ibatis.cache.impl.PerpetualCache;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.defaults.DefaultSqlSessionFactory;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The edge cases of tracking, in an application with local transactions. */
@Tag("slow")
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class CacheTrackingTests {

    private final FailingCache shared = new FailingCache();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                            .filter(name ->
                                    name.startsWith("io.distlock.txn.") || name.startsWith("io.distlock.spring."))
                            .map(name -> ClassUtils.resolveClassName(name, null))
                            .toArray(Class<?>[]::new)))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true")
            .withBean(SimpleCacheManager.class, () -> {
                SimpleCacheManager manager = new SimpleCacheManager();
                manager.setCaches(List.of(shared));
                return manager;
            });

    @Test
    void cacheKeepsItsIdentityOutsideAndItsClassInside() {
        runner.run(context -> {
            assertThat(cache(context)).isSameAs(shared);
            commit(context, cache -> assertThat(((FailingCache) cache).getNativeCache())
                    .isSameAs(shared.getNativeCache()));
        });
    }

    @Test
    void evictionPrecedesAnEarlierCallbackOfHighestPrecedence() {
        runner.run(context -> commit(context, cache -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public int getOrder() {
                    return HIGHEST_PRECEDENCE;
                }

                @Override
                public void afterCommit() {
                    assertThat(cache.get("a")).isNull();
                }
            });
            cache.evict("a");
            shared.put("a", "old");
        }));
    }

    @Test
    void unavailableCacheIsAbandonedAndDoesNotFailTheCommit(CapturedOutput output) {
        runner.run(context -> commit(context, cache -> {
            IntStream.range(0, 100).forEach(cache::evict);
            shared.isDown = true;
        }));

        assertThat(shared.failures).isEqualTo(3);
        assertThat(output).contains("Cannot update cache 'stock'");
    }

    @Test
    void tooManyEvictionsClearTheCache(CapturedOutput output) {
        runner.withUserConfiguration(Annotated.class, Stock.class)
                .run(context -> commit(context, cache -> {
                    IntStream.range(0, 10_100).forEach(cache::evict);
                    shared.put(10_099, "old");
                }));

        assertThat(shared.getNativeCache()).isEmpty();
        assertThat(output).containsOnlyOnce(CacheProblem.TOO_MANY_ENTRIES.tag()).contains("more than 10000");
    }

    @Test
    void annotationsUseTheDefaultManagerAndTheErrorHandler() {
        runner.withUserConfiguration(Annotated.class, Stock.class).run(context -> {
            commit(context, cache -> {
                shared.isDown = true;
                context.getBean(Stock.class).take();
                shared.isDown = false;
                shared.put("a", "old");
            });

            assertThat(shared.get("a")).isNull();
            assertThat(context.getBean(Annotated.class).failed).containsExactly(shared);
        });
    }

    @Test
    void finalManagerIsReported(CapturedOutput output) {
        runner.withBean(FinalManager.class).run(context -> assertThat(context).hasSingleBean(FinalManager.class));

        assertThat(output).contains(CacheProblem.UNTRACKED_MANAGER.tag(), "FinalManager");
    }

    @Test
    void myBatisPluginThatReplacesTheExecutorIsReported(CapturedOutput output) {
        Configuration myBatis = new Configuration(
                new Environment("test", new JdbcTransactionFactory(), new DriverManagerDataSource("jdbc:h2:mem:")));
        myBatis.addCache(new PerpetualCache("notes"));
        myBatis.addInterceptor(new ReplacingPlugin());

        runner.withBean(SqlSessionFactory.class, () -> new DefaultSqlSessionFactory(myBatis))
                .run(context -> commit(context, cache -> context.getBean(SqlSessionFactory.class)
                        .openSession()
                        .close()));

        assertThat(output).contains(CacheProblem.MYBATIS_PLUGIN.tag());
    }

    private static Cache cache(ApplicationContext context) {
        return context.getBean(SimpleCacheManager.class).getCache("stock");
    }

    private static void commit(ApplicationContext context, Consumer<Cache> work) throws Exception {
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), () -> {
                    work.accept(cache(context));
                    return true;
                });
    }

    @EnableCaching
    static class Annotated implements CachingConfigurer {

        final List<Cache> failed = new ArrayList<>();

        @Bean
        String key() {
            return "a";
        }

        @Override
        public CacheErrorHandler errorHandler() {
            return new SimpleCacheErrorHandler() {
                @Override
                public void handleCacheEvictError(RuntimeException failure, Cache cache, Object key) {
                    failed.add(cache);
                }
            };
        }
    }

    static class Stock {

        @CacheEvict(cacheNames = "stock", key = "@key")
        public void take() {}

        @Cacheable("stock")
        public int free() {
            return 100;
        }
    }

    private static final class ReplacingPlugin implements Interceptor {

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            return invocation.proceed();
        }

        @Override
        public Object plugin(Object target) {
            return new ProxyFactory(target).getProxy();
        }
    }

    static final class FinalManager extends ConcurrentMapCacheManager {}

    static class FailingCache extends ConcurrentMapCache {

        boolean isDown;
        int failures;

        FailingCache() {
            super("stock");
        }

        @Override
        public void evict(Object key) {
            if (isDown) {
                failures++;
                throw new IllegalStateException("down");
            }
            super.evict(key);
        }
    }
}
