package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.runner;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.autoconfigure.VisibleWarnings;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tracking a cache must not change what its direct users get. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class ProgrammaticCacheTests {

    @Test
    void readThroughCacheLoadsAfterAnEviction() {
        with(new ReadThrough())
                .run(context -> commit(context, () -> {
                    Cache cache = context.getBean(CacheManager.class).getCache("stock");
                    cache.evict("a");
                    assertThat(cache.get("a", String.class)).isEqualTo("loaded");
                }));
    }

    @Test
    void commitDoesNotRestoreAValueThatAnotherRequestEvicted() {
        Cache shared = new ConcurrentMapCache("stock");
        with(shared)
                .run(context -> commit(context, () -> {
                    CacheManager manager = context.getBean(CacheManager.class);
                    manager.getCache("stock").clear();
                    manager.getCache("stock").put("a", "old");
                    CompletableFuture.runAsync(
                                    () -> manager.getCache("stock").evict("a"), task -> new Thread(task).start())
                            .join();
                }));
        assertThat(shared.get("a", String.class)).isNull();
    }

    @Test
    void cacheThatServesAsALockIsReported(CapturedOutput output) {
        with(new ConcurrentMapCache("stock"))
                .run(context -> commit(context, () -> {
                    Cache cache = context.getBean(CacheManager.class).getCache("stock");
                    cache.putIfAbsent("mutex", "mine");
                    cache.evict("other");
                    assertThat(output).doesNotContain("putIfAbsent");
                    cache.evict("mutex");
                }));

        assertThat(output).contains("uses putIfAbsent and then evicts");
    }

    @Test
    void putIsReportedIfTheTransactionWrites(CapturedOutput output) {
        with(new ConcurrentMapCache("stock")).run(context -> {
            Runnable put =
                    () -> context.getBean(CacheManager.class).getCache("stock").put("a", List.of("new"));
            commit(context, put);
            assertThat(output).doesNotContain("puts a value");

            commit(context, () -> {
                put.run();
                JoinedApplication.insert(context.getBean(DataSource.class), "new");
            });

            assertThat(output).contains("puts a value into cache 'stock'");
        });
    }

    @Test
    void independentEvictionIsReportedAfterAWrite(CapturedOutput output) {
        runner().withUserConfiguration(OpenInViewTests.Accounts.class)
                .withBean(CacheManager.class, ConcurrentMapCacheManager::new)
                .run(context -> {
                    TransactionTemplate independent =
                            new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                    independent.setPropagationBehaviorName("PROPAGATION_NOT_SUPPORTED");
                    Runnable evict =
                            () -> independent.executeWithoutResult(status -> context.getBean(CacheManager.class)
                                    .getCache("stock")
                                    .evict("a"));

                    commit(context, () -> {
                        evict.run();
                        assertThat(output).doesNotContain("Independent work evicts");
                        JoinedApplication.insert(context.getBean(DataSource.class), "new");
                        evict.run();
                    });

                    assertThat(output).contains("Independent work evicts from cache 'stock'");
                });
    }

    @Test
    void cacheInAFieldIsReported(CapturedOutput output) {
        record Prices(Cache cache) {}
        Cache cache = new ConcurrentMapCache("stock");

        with(cache).withBean("prices", Prices.class, () -> new Prices(cache)).run(context -> assertThat(output)
                .containsOnlyOnce("keeps a Cache")
                .contains("Bean 'prices'"));
    }

    @Test
    void cacheInAFieldOfItsOwnClassIsReported(CapturedOutput output) {
        record Prices(ConcurrentMapCache cache) {}
        ConcurrentMapCache cache = new ConcurrentMapCache("stock");

        with(cache).withBean("prices", Prices.class, () -> new Prices(cache)).run(context -> assertThat(output)
                .contains("Bean 'prices' keeps a Cache"));
    }

    @Test
    void putAfterAnEvictionIsKept() {
        Cache shared = new ConcurrentMapCache("stock");
        with(shared)
                .run(context -> commit(context, () -> {
                    Cache cache = context.getBean(CacheManager.class).getCache("stock");
                    cache.evict("a");
                    cache.put("a", "new");
                }));
        assertThat(shared.get("a", String.class)).isEqualTo("new");
    }

    @Test
    void managerKeepsItsFieldsWithoutAnyTransaction() {
        runner().withBean(DataSource.class, JoinedApplication::database)
                .withBean(CountingManager.class)
                .run(context -> assertThat(context.getBean(CountingManager.class).misses)
                        .isNotNull());
    }

    @Test
    void valueOfAnUnflushedEntityDoesNotOutlastTheRollback() {
        runner().withUserConfiguration(OpenInViewTests.Accounts.class)
                .withBean(CacheManager.class, ConcurrentMapCacheManager::new)
                .run(context -> {
                    CacheManager caches = context.getBean(CacheManager.class);
                    EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(
                            context.getBean(EntityManagerFactory.class));

                    JoinedApplication.rollBack(context, () -> new TransactionTemplate(
                                    context.getBean(PlatformTransactionManager.class))
                            .executeWithoutResult(status -> {
                                OpenInViewTests.Account account = entities.find(OpenInViewTests.Account.class, 1);
                                account.balance = 30;
                                caches.getCache("balance").get(1, () -> account.balance);
                            }));

                    assertThat(caches.getCache("balance").get(1)).isNull();
                });
    }

    static class CountingManager extends ConcurrentMapCacheManager {
        public final AtomicInteger misses = new AtomicInteger();
    }

    /** Like a CaffeineCache over a LoadingCache. */
    static class ReadThrough extends ConcurrentMapCache {
        ReadThrough() {
            super("stock", new LoadingCache(), true);
        }

        @Override
        protected Object lookup(Object key) {
            return getNativeCache().computeIfAbsent(key, any -> "loaded");
        }
    }

    private static final class LoadingCache extends ConcurrentHashMap<Object, Object> {

        private static final long serialVersionUID = 1L;
    }

    private static ApplicationContextRunner with(Cache cache) {
        return runner().withBean(DataSource.class, JoinedApplication::database)
                .withBean(SimpleCacheManager.class, () -> {
                    SimpleCacheManager manager = new SimpleCacheManager();
                    manager.setCaches(List.of(cache));
                    return manager;
                });
    }
}
