package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.runner;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tracking a cache must not change what its direct users get. */
@Tag("slow")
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
    void writeUnderAnEntryThatServesAsALockIsRejected() {
        Cache mutexes = new ConcurrentMapCache("mutexes");
        with(mutexes).run(context -> {
            DataSource database = context.getBean(DataSource.class);

            assertThatThrownBy(() -> commit(
                            context, () -> underEntry(context, mutexes, () -> JoinedApplication.insert(database, "a"))))
                    .hasStackTraceContaining(CacheProblem.ENTRY_AS_LOCK.tag());

            assertThat(JoinedApplication.notes(database)).isEmpty();
            assertThat(mutexes.get("a", String.class)).isEqualTo("theirs");
        });
    }

    @Test
    void entryThatServesAsALockWithoutWritesIsEvictedOnce() {
        Cache mutexes = new ConcurrentMapCache("mutexes");

        with(mutexes).run(context -> commit(context, () -> underEntry(context, mutexes, () -> {})));

        assertThat(mutexes.get("a", String.class)).isEqualTo("theirs");
    }

    @Test
    void entryOfALookupIsNoLock() {
        Cache stock = new ConcurrentMapCache("stock");

        with(stock)
                .withUserConfiguration(Lookups.class)
                .run(context -> commit(
                        context,
                        () -> underEntry(
                                context,
                                stock,
                                () -> JoinedApplication.insert(context.getBean(DataSource.class), "a"))));

        assertThat(stock.get("a")).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitEvictsAPutOnlyIfAnotherRequestHasOverwrittenIt(boolean isOverwritten) {
        Cache stock = new ConcurrentMapCache("stock");

        with(stock)
                .withUserConfiguration(Lookups.class)
                .run(context -> commit(context, () -> {
                    JoinedApplication.insert(context.getBean(DataSource.class), "new");
                    context.getBean(CacheManager.class).getCache("stock").put("a", List.of(9));
                    if (isOverwritten) {
                        stock.put("a", List.of(10));
                    }
                }));

        assertThat(stock.get("a", Object.class)).isEqualTo(isOverwritten ? null : List.of(9));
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
                        assertThat(output).doesNotContain(CacheProblem.INDEPENDENT_EVICTION.tag());
                        JoinedApplication.insert(context.getBean(DataSource.class), "new");
                        evict.run();
                    });

                    assertThat(output).contains(CacheProblem.INDEPENDENT_EVICTION.tag(), "cache 'stock'");
                });
    }

    @Test
    void cacheInAFieldIsReported(CapturedOutput output) {
        record Prices(Cache cache) {}
        Cache cache = new ConcurrentMapCache("stock");

        with(cache).withBean("prices", Prices.class, () -> new Prices(cache)).run(context -> assertThat(output)
                .containsOnlyOnce(CacheProblem.IN_FIELD.tag())
                .contains("Bean 'prices'"));
    }

    @Test
    void cacheInAFieldOfItsOwnClassIsReported(CapturedOutput output) {
        record Prices(ConcurrentMapCache cache) {}
        ConcurrentMapCache cache = new ConcurrentMapCache("stock");

        with(cache).withBean("prices", Prices.class, () -> new Prices(cache)).run(context -> assertThat(output)
                .contains(CacheProblem.IN_FIELD.tag(), "Bean 'prices'"));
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

    @Test
    void managerKeepsItsPrivateFields() {
        with(new ConcurrentMapCache("stock")).run(context -> assertThat(
                        new DirectFieldAccessor(context.getBean(CacheManager.class)).getPropertyValue("caches"))
                .isNotNull());
    }

    @Test
    void trackingCanBeDisabled() {
        with(new ConcurrentMapCache("stock"))
                .withPropertyValues("distlock.txn.caches.enabled=false")
                .run(context -> assertThat(AopUtils.isAopProxy(context.getBean(CacheManager.class)))
                        .isFalse());
    }

    @Test
    void rollbackKeepsAPutThatNoLookupCanRestore(CapturedOutput output) {
        Cache attempts = new ConcurrentMapCache("attempts");
        with(attempts).withUserConfiguration(Lookups.class).run(context -> {
            for (int i = 0; i < 5; i++) {
                writeAndRollBack(context, "attempts", cache -> {
                    Integer before = cache.get("card", Integer.class);
                    cache.put("card", before == null ? 1 : before + 1);
                });
            }
            writeAndRollBack(context, "attempts", cache -> cache.putIfAbsent("blocked", true));
        });

        assertThat(attempts.get("card", Integer.class)).isEqualTo(5);
        assertThat(attempts.get("blocked")).isNotNull();
        assertThat(output).contains(CacheProblem.PUT_STAYS.tag(), "cache 'attempts'");
    }

    @Test
    void rollbackKeepsAPutAfterAClear() {
        Cache carts = new ConcurrentMapCache("carts");
        with(carts)
                .run(context -> writeAndRollBack(context, "carts", cache -> {
                    cache.clear();
                    cache.put("a", "book");
                }));

        assertThat(carts.get("a", String.class)).isEqualTo("book");
    }

    @Test
    void manyChangesDoNotClearACacheThatNoLookupCanRestore() {
        Cache carts = new ConcurrentMapCache("carts");
        carts.put("a", "book");

        with(carts)
                .run(context -> writeAndRollBack(context, "carts", cache -> {
                    IntStream.range(0, 10_100).forEach(cache::evict);
                    cache.put("b", "pen");
                }));

        assertThat(carts.get("a", String.class)).isEqualTo("book");
    }

    @Test
    void rollbackEvictsAPutIntoACacheOfALookupThatHasNotRunYet() {
        Cache stock = new ConcurrentMapCache("stock");
        with(stock)
                .withUserConfiguration(Lookups.class)
                .run(context -> writeAndRollBack(context, "stock", cache -> cache.put("a", 99)));

        assertThat(stock.get("a")).isNull();
    }

    @Test
    void rollbackEvictsAPutIfTheManagerRenamesTheCache() {
        Cache ofTenant = new ConcurrentMapCache("stock:acme");
        runner().withBean(DataSource.class, JoinedApplication::database)
                .withBean(CacheManager.class, () -> new ConcurrentMapCacheManager() {
                    @Override
                    public Cache getCache(String name) {
                        return ofTenant;
                    }
                })
                .withUserConfiguration(Lookups.class)
                .run(context -> writeAndRollBack(context, "stock", cache -> cache.put("a", 99)));

        assertThat(ofTenant.get("a")).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackEvictsAReadOfAJCacheOnlyIfItReadsThrough(boolean isReadThrough) {
        Cache carts = new JCache(isReadThrough);
        carts.put("a", "book");

        with(carts).run(context -> writeAndRollBack(context, "carts", cache -> cache.get("a")));

        assertThat(carts.get("a") == null).isEqualTo(isReadThrough);
    }

    @Test
    void rollbackEvictsAPutAfterAnEvictionAndAMiss(CapturedOutput output) {
        Cache own = new ConcurrentMapCache("own");

        with(own)
                .run(context -> writeAndRollBack(context, "own", cache -> {
                    cache.evict("a");
                    assertThat(cache.get("a")).isNull();
                    cache.put("a", 5);
                    assertThat(cache.get("a", Integer.class)).isEqualTo(5);
                }));

        assertThat(own.get("a")).isNull();
        assertThat(output).contains(CacheProblem.PUT_EVICTED.tag()).doesNotContain(CacheProblem.PUT_STAYS.tag());
    }

    /** Another request adds the entry as soon as it has been evicted. */
    private static void underEntry(ApplicationContext context, Cache shared, Runnable work) {
        Cache cache = context.getBean(CacheManager.class).getCache(shared.getName());
        cache.putIfAbsent("a", "mine");
        work.run();
        cache.evict("a");
        assertThat(shared.putIfAbsent("a", "theirs")).isNull();
    }

    private static void writeAndRollBack(ApplicationContext context, String cache, Consumer<Cache> work) {
        rollBack(context, () -> {
            JoinedApplication.insert(context.getBean(DataSource.class), "new");
            work.accept(context.getBean(CacheManager.class).getCache(cache));
        });
    }

    @EnableCaching
    static class Lookups {

        @Cacheable("stock")
        public int free(String sku) {
            return 100;
        }
    }

    /** Like Spring's adapter for JCache. */
    static class JCache extends AbstractValueAdaptingCache {

        private final Cache entries = new ConcurrentMapCache("carts");
        private final javax.cache.Cache<Object, Object> provider = mock();

        @SuppressWarnings("unchecked")
        JCache(boolean isReadThrough) {
            super(true);
            when(provider.getConfiguration(CompleteConfiguration.class))
                    .thenReturn(new MutableConfiguration<>().setReadThrough(isReadThrough));
        }

        @Override
        public String getName() {
            return entries.getName();
        }

        @Override
        public Object getNativeCache() {
            return provider;
        }

        @Override
        protected @Nullable Object lookup(Object key) {
            return entries.get(key, Object.class);
        }

        @Override
        public <T> @Nullable T get(Object key, Callable<T> loader) {
            return entries.get(key, loader);
        }

        @Override
        public void put(Object key, @Nullable Object value) {
            entries.put(key, value);
        }

        @Override
        public void evict(Object key) {
            entries.evict(key);
        }

        @Override
        public void clear() {
            entries.clear();
        }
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
