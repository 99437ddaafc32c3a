package io.distlock.lock.interceptor.session;

import static io.distlock.lock.interceptor.session.Shop.acquireHandle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.interceptor.session.Shop.Item;
import io.distlock.spring.ConfigurationException;
import jakarta.persistence.EntityManager;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.hibernate.Hibernate;
import org.hibernate.Interceptor;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.internal.BytecodeProviderInitiator;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.support.DomainDataStorageAccess;
import org.hibernate.cache.spi.support.RegionFactoryTemplate;
import org.hibernate.cache.spi.support.StorageAccess;
import org.hibernate.engine.jdbc.internal.JdbcServicesImpl;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.sql.results.jdbc.internal.JdbcValuesMappingProducerProviderStandard;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducerProvider;
import org.hibernate.type.Type;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Covers libraries and their settings, whereas {@link EntityReloadTests} covers mappings. */
@Tag("slow")
class SessionSetupTests {

    private static final Map<String, Object> RELEASES_CONNECTIONS =
            Map.of("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");

    private final DriverManagerDataSource database = database();

    @ParameterizedTest
    @EnumSource(ExecutorType.class)
    void myBatisReadsAgainAndKeepsItsPendingWrites(ExecutorType executor) throws Exception {
        try (Shop shop = shop(database, Map.of())) {
            SqlSessionFactoryBean myBatis = new SqlSessionFactoryBean();
            myBatis.setDataSource(database);
            SqlSessionFactory sessions = myBatis.getObject();
            sessions.getConfiguration().addMapper(Items.class);
            Items items = new SqlSessionTemplate(sessions, executor).getMapper(Items.class);
            shop.rival(session -> session.persist(new Item("ink")));

            shop.inTransaction(() -> {
                items.pieces("pen");
                takePen(shop);
                acquireHandle();
                items.set("pen", items.pieces("pen") - 1);
                items.set("ink", 3);
                acquireHandle();
            });

            assertThat(pens(shop)).isEqualTo(8);
            assertThat(shop.number("select pieces from item where sku = 'ink'")).isEqualTo(3);
        }
    }

    @Test
    void interceptorSeesTheReloadedState() {
        Interceptor doubling = new Interceptor() {
            @Override
            public boolean onLoad(Object entity, Object id, Object[] state, String[] names, Type[] types) {
                int pieces = List.of(names).indexOf("pieces");
                state[pieces] = 2 * (Integer) state[pieces];
                return true;
            }
        };
        try (Shop shop = shop(database, Map.of("hibernate.session_factory.interceptor", doubling))) {
            shop.inView(() -> {
                Item pen = shop.entities.find(Item.class, "pen");
                shop.jdbc.update("update item set pieces = 4");

                acquireHandle();

                assertThat(pen.pieces).isEqualTo(8);

                shop.jdbc.update("delete from item");
                acquireHandle();
                assertThat(pen.pieces).isEqualTo(8);
            });
        }
    }

    @Test
    void optimisticCallReloadsEntities() {
        try (Shop shop = shop(database, Map.of())) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistlockAutoConfiguration.class,
                            DistlockAdviceAutoConfiguration.class,
                            DistlockTransactionAutoConfiguration.class))
                    .withPropertyValues("distlock.store=memory")
                    .withUserConfiguration(Transactions.class)
                    .withBean(JpaTransactionManager.class, () -> shop.transactions)
                    .withBean(Optimistic.class)
                    .run(context -> {
                        Runnable request = () -> {
                            pen(shop);
                            takePen(shop);
                            context.getBean(Optimistic.class).run(() -> pen(shop).pieces--);
                        };
                        shop.inView(request);
                        shop.inTransaction(request);
                    });

            assertThat(pens(shop)).isEqualTo(6);
        }
    }

    @Test
    void sessionWithoutAConnectionIsLeftWithoutOne() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database.getUrl());
            try (Shop shop = shop(pool, Map.of())) {
                shop.inView(() -> {
                    Item pen = pen(shop);
                    takePen(shop);
                    shop.entities
                            .unwrap(SharedSessionContractImplementor.class)
                            .getJdbcCoordinator()
                            .getLogicalConnection()
                            .manualDisconnect();

                    acquireHandle();

                    assertThat(pen.pieces).isEqualTo(9);
                    assertThat(pool.getHikariPoolMXBean().getActiveConnections())
                            .isZero();
                });
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reloadChoosesNoRoute(boolean inTransaction) {
        AtomicReference<String> route = new AtomicReference<>("orders");
        try (Shop shop = shop(lazyRouter(route), RELEASES_CONNECTIONS)) {
            Runnable lock = () -> {
                route.set("unrelated");
                acquireHandle();
                route.set("orders");
            };
            Runnable take = () -> shop.inTransaction(() -> {
                if (inTransaction) {
                    lock.run();
                }
                pen(shop).pieces--;
            });

            shop.inView(() -> {
                for (boolean hasRival : new boolean[] {false, true}) {
                    pen(shop);
                    if (hasRival) {
                        takePen(shop);
                    }
                    if (!inTransaction) {
                        lock.run();
                    }
                    take.run();
                }
            });

            assertThat(pens(shop)).isEqualTo(7);
        }
    }

    @Test
    void reloadUsesTheRouteThatTheSessionHas() {
        AtomicReference<String> route = new AtomicReference<>("orders");
        try (Shop shop = shop(lazyRouter(route), Map.of())) {
            shop.inView(() -> {
                Item pen = pen(shop);
                takePen(shop);
                route.set("unrelated");

                acquireHandle();

                assertThat(pen.pieces).isEqualTo(9);
            });
        }
    }

    @Test
    void reloadBypassesTheSecondLevelCache() {
        Map<String, Object> cached = Map.of(
                "hibernate.cache.region.factory_class",
                new MapRegions(),
                "jakarta.persistence.sharedCache.mode",
                "ALL");
        try (Shop shop = shop(database, cached)) {
            shop.jdbc.update("update item set pieces = 9");

            shop.inView(() -> {
                assertThat(pen(shop).pieces).isEqualTo(10);
                acquireHandle();
                shop.inTransaction(() -> pen(shop).pieces--);
            });

            assertThat(pens(shop)).isEqualTo(8);
        }
    }

    @Test
    void enhancedEntitiesAreReloadedAndStayLazy() throws Exception {
        Class<? extends Stock> type = enhance("EnhancedItem").asSubclass(Stock.class);
        try (Shop shop = new Shop(database, Map.of(), type)) {
            shop.jdbc.update("insert into enhanced (id, pieces, history) values (0, 10, '-')");

            shop.inView(() -> {
                Stock stock = shop.entities.getReference(type, 0);
                acquireHandle();
                assertThat(Hibernate.isInitialized(stock)).isFalse();

                Hibernate.initialize(stock);
                shop.rival(type, 0, Stock::take);
                acquireHandle();
                assertThat(Hibernate.isPropertyInitialized(stock, "history")).isFalse();
                shop.inTransaction(stock::take);

                assertThat(stock.describe()).isEqualTo("8 - []");
                shop.rival(type, 0, other -> other.record("a"));
                acquireHandle();
                shop.inTransaction(() -> stock.record("b"));
            });

            shop.rival(type, 0, stock -> assertThat(stock.describe()).isEqualTo("8 -ab [a, b]"));
        }
    }

    @Test
    void withoutTheRefreshTheFlushStillRejectsAStaleWrite() {
        try (Shop shop = shop(database, Map.of(SessionServices.REFRESH, "false"))) {
            shop.inTransaction(() -> {
                pen(shop);
                acquireHandle();
                pen(shop).pieces--;
            });
            assertThatExceptionOfType(OptimisticLockingFailureException.class)
                    .isThrownBy(() -> shop.inTransaction(() -> {
                        pen(shop);
                        takePen(shop);
                        acquireHandle();
                        pen(shop).pieces--;
                    }));

            assertThat(pens(shop)).isEqualTo(8);
            assertThat(shop.factory.unwrap(SessionFactoryImplementor.class).getJdbcServices())
                    .isExactlyInstanceOf(JdbcServicesImpl.class);
        }
    }

    @Test
    void serviceOfAnotherLibraryFailsTheStartUnlessTheRefreshIsOff() {
        Function<String, SessionFactory> start = refresh -> new MetadataSources(new StandardServiceRegistryBuilder()
                        .applySetting("hibernate.connection.datasource", database)
                        .applySetting(SessionServices.REFRESH, refresh)
                        .addService(
                                JdbcValuesMappingProducerProvider.class,
                                new JdbcValuesMappingProducerProviderStandard())
                        .build())
                .buildMetadata()
                .buildSessionFactory();

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> start.apply("true"))
                .withMessageContaining("another library has replaced");
        try (SessionFactory factory = start.apply("false")) {
            assertThat(factory.isOpen()).isTrue();
        }
    }

    @Test
    void sessionThatIsNeverClosedIsCollected() {
        try (Shop shop = shop(database, Map.of())) {
            EntityManager abandoned = shop.factory.createEntityManager();
            TransactionSynchronizationManager.bindResource(shop.factory, new EntityManagerHolder(abandoned));
            WeakReference<Item> pen = new WeakReference<>(pen(shop));
            acquireHandle();
            TransactionSynchronizationManager.unbindResource(shop.factory);
            abandoned = null;

            await().atMost(TestTimeout.LIMIT).until(() -> {
                System.gc();
                return pen.refersTo(null);
            });
        }
    }

    @Test
    void sessionOfAnotherProviderIsLeftAlone() {
        EntityManager other = mock(EntityManager.class);
        when(other.isOpen()).thenReturn(true);
        when(other.getDelegate()).thenReturn(other);
        TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(other));
        try {
            Shop.CACHES.acquired(() -> true);
        } finally {
            TransactionSynchronizationManager.unbindResource(this);
        }

        verify(other).isOpen();
        verify(other).getDelegate();
        verifyNoMoreInteractions(other);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "org.hibernate",
                "org.mybatis org.apache.ibatis",
                "org.springframework.orm",
                "org.springframework.transaction org.springframework.orm org.mybatis"
            })
    void librariesAreOptional(String absent) throws Exception {
        URL[] classes = {
            SessionCaches.class.getProtectionDomain().getCodeSource().getLocation()
        };
        ClassLoader parent =
                new FilteredClassLoader((absent + " " + SessionCaches.class.getPackageName()).split(" ", -1));
        TransactionSynchronizationManager.bindResource(this, "unrelated");
        try (URLClassLoader loader = new URLClassLoader(classes, parent)) {
            Class<?> type = loader.loadClass(SessionCaches.class.getName());

            Object caches = type.getConstructor(BeanFactory.class).newInstance(new DefaultListableBeanFactory());
            type.getMethod("acquired", BooleanSupplier.class).invoke(caches, (BooleanSupplier) () -> true);
            type.getMethod("refreshArguments", Object.class).invoke(caches, List.of());
            type.getMethod("refreshAll").invoke(caches);
            type.getMethod("backedUp").invoke(caches);

            assertThat(type.getClassLoader()).isSameAs(loader);
        } finally {
            TransactionSynchronizationManager.unbindResource(this);
        }
    }

    private static Class<?> enhance(String simpleName) throws Exception {
        try (InputStream file = SessionSetupTests.class.getResourceAsStream(simpleName + ".class")) {
            return MethodHandles.lookup()
                    .defineClass(BytecodeProviderInitiator.buildDefaultBytecodeProvider()
                            .getEnhancer(new DefaultEnhancementContext())
                            .enhance(SessionSetupTests.class.getPackageName() + "." + simpleName, file.readAllBytes()));
        }
    }

    /** Only the route "orders" has tables. */
    private DataSource lazyRouter(AtomicReference<String> route) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return route.get();
            }
        };
        router.setTargetDataSources(Map.of("orders", database, "unrelated", database()));
        router.afterPropertiesSet();
        return new LazyConnectionDataSourceProxy(router);
    }

    private static DriverManagerDataSource database() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private static Shop shop(DataSource dataSource, Map<String, Object> settings) {
        Shop shop = new Shop(dataSource, settings, Item.class);
        shop.rival(session -> session.persist(new Item("pen")));
        return shop;
    }

    private static Item pen(Shop shop) {
        return shop.entities.find(Item.class, "pen");
    }

    private static void takePen(Shop shop) {
        shop.rival(Item.class, "pen", pen -> pen.pieces--);
    }

    private static int pens(Shop shop) {
        return shop.number("select pieces from item where sku = 'pen'");
    }

    interface Stock {

        void take();

        void record(String event);

        String describe();
    }

    interface Items {

        @Select("select pieces from item where sku = #{sku}")
        int pieces(String sku);

        @Update("update item set pieces = #{pieces} where sku = #{sku}")
        void set(String sku, int pieces);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Transactions {}

    static class Optimistic {

        @DistributedLock(name = "stock", mode = LockMode.OPTIMISTIC)
        @Transactional
        public void run(Runnable work) {
            work.run();
        }
    }

    /** A second-level cache that, like one per instance, does not learn of the changes of others. */
    @SuppressWarnings("serial")
    private static final class MapRegions extends RegionFactoryTemplate implements DomainDataStorageAccess {

        private final Map<Object, Object> entries = new ConcurrentHashMap<>();

        @Override
        protected DomainDataStorageAccess createDomainDataStorageAccess(
                DomainDataRegionConfig config, DomainDataRegionBuildingContext context) {
            return this;
        }

        @Override
        protected StorageAccess createQueryResultsRegionStorageAccess(String name, SessionFactoryImplementor factory) {
            return this;
        }

        @Override
        protected StorageAccess createTimestampsRegionStorageAccess(String name, SessionFactoryImplementor factory) {
            return this;
        }

        @Override
        protected void prepareForUse(SessionFactoryOptions options, Map<String, Object> settings) {}

        @Override
        protected void releaseFromUse() {}

        @Override
        public Object getFromCache(Object key, SharedSessionContractImplementor session) {
            return entries.get(key);
        }

        @Override
        public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
            entries.put(key, value);
        }

        @Override
        public boolean contains(Object key) {
            return entries.containsKey(key);
        }

        @Override
        public void evictData() {
            entries.clear();
        }

        @Override
        public void evictData(Object key) {
            entries.remove(key);
        }

        @Override
        public void release() {}
    }
}
