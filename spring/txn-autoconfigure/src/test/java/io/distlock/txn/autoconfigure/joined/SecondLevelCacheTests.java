package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;

import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.assertj.core.api.SoftAssertions;
import org.h2.api.Trigger;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.support.DomainDataStorageAccess;
import org.hibernate.cache.spi.support.RegionFactoryTemplate;
import org.hibernate.cache.spi.support.StorageAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.hibernate.SpringJtaPlatform;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Hibernate updates its cache at a local commit, although the rows are not committed until the outcome. */
@Tag("slow")
class SecondLevelCacheTests {

    @Test
    void rolledBackDataLeavesEveryRegion() {
        JoinedApplication.runner().withUserConfiguration(Cached.class).run(context -> {
            DataSource database = context.getBean(DataSource.class);
            EntityManager entities =
                    SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
            TransactionTemplate writing = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            TransactionTemplate reading = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            reading.setReadOnly(true);
            Supplier<List<String>> names = () -> entities.createQuery("SELECT n.name FROM note n", String.class)
                    .setHint("org.hibernate.cacheable", true)
                    .getResultList();
            SoftAssertions softly = new SoftAssertions();

            rollBack(context, () -> {
                insert(database, "a");
                reading.executeWithoutResult(status -> entities.find(Note.class, "a"));
            });
            softly.assertThat(entities.find(Note.class, "a")).as("read-only").isNull();

            rollBack(context, () -> {
                insert(database, "b");
                entities.find(Note.class, "b");
            });
            softly.assertThat(entities.find(Note.class, "b"))
                    .as("no local transaction")
                    .isNull();

            rollBack(context, () -> {
                insert(database, "c");
                writing.executeWithoutResult(status -> assertThat(names.get()).containsExactly("c"));
            });
            softly.assertThat(names.get()).as("query").isEmpty();

            softly.assertAll();
        });
    }

    @Test
    void rolledBackDataLeavesTheCacheUnderJta() {
        JoinedApplication.runner()
                .withPropertyValues("distlock.txn.xa.enabled=true")
                .withUserConfiguration(CachedUnderJta.class)
                .run(context -> {
                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);

                    rollBack(context, () -> {
                        insert(context.getBean(DataSource.class), "a");
                        assertThat(entities.find(Note.class, "a")).isNotNull();
                    });

                    assertThat(factory.getCache().contains(Note.class, "a")).isFalse();
                });
    }

    @Test
    void commitEvictsWhatAnotherRequestCachedExceptReadOnlyEntities() {
        JoinedApplication.runner().withUserConfiguration(Cached.class).run(context -> {
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
            TransactionTemplate writing = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            insert(context.getBean(DataSource.class), "a");
            new JdbcTemplate(context.getBean(DataSource.class)).update("INSERT INTO tenant.note VALUES ('b')");
            entities.find(Constant.class, "b");

            JoinedApplication.commit(context, () -> {
                writing.executeWithoutResult(
                        status -> entities.createQuery("DELETE FROM note").executeUpdate());
                Waits.join(CompletableFuture.supplyAsync(
                        () -> entities.find(Note.class, "a"), task -> new Thread(task).start()));
            });

            assertThat(entities.find(Note.class, "a")).isNull();
            assertThat(factory.getCache().contains(Constant.class, "b")).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherRequestsNeverGetUncommittedData(boolean commits) {
        withWallets(wallets -> {
            wallets.end(commits, () -> {
                wallets.change(1, wallet -> {
                    wallet.balance = 999;
                    wallet.tags.add("rich");
                });
                assertThat(wallets.describe(1)).isEqualTo("999 [rich] [999]");
                assertThat(elsewhere(() -> wallets.describe(1))).isEqualTo("100 [] [100]");
                assertThat(wallets.describe(1)).isEqualTo("999 [rich] [999]");
            });

            assertThat(wallets.describe(1)).isEqualTo(commits ? "999 [rich] [999]" : "100 [] [100]");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowThatSqlChangesIsNotCachedBeforeTheOutcome(boolean commits) {
        withWallets(wallets -> {
            wallets.end(commits, () -> {
                wallets.jdbc.update("UPDATE wallet SET balance = 999");
                assertThat(wallets.describe(3)).isEqualTo("999 [] [999]");
                assertThat(elsewhere(() -> wallets.describe(3))).isEqualTo("100 [] [100]");
            });

            assertThat(wallets.describe(1)).isEqualTo(commits ? "999 [] [999]" : "100 [] [100]");
        });
    }

    @Test
    void uncommittedEntitiesOfANonStrictCacheAreInvisible() {
        withWallets(wallets -> {
            wallets.end(true, () -> {
                wallets.writing.executeWithoutResult(status -> wallets.entities.find(Draft.class, 1).balance = 999);
                assertThat(elsewhere(() -> wallets.entities.find(Draft.class, 1).balance))
                        .isEqualTo(100);
                assertThat(wallets.entities.find(Draft.class, 1).balance).isEqualTo(999);
            });

            assertThat(wallets.entities.find(Draft.class, 1).balance).isEqualTo(999);
        });
    }

    @Test
    void methodReadsItsFlushedChangeOfANonStrictEntity() {
        withWallets(wallets -> {
            wallets.entities.find(Draft.class, 1);

            wallets.end(
                    true,
                    () -> wallets.writing.executeWithoutResult(status -> {
                        wallets.entities.find(Draft.class, 1).balance -= 10;
                        wallets.entities.flush();
                        wallets.entities.clear();
                        wallets.entities.find(Draft.class, 1).balance -= 10;
                    }));

            assertThat(wallets.entities.find(Draft.class, 1).balance).isEqualTo(80);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entriesThatTheTransactionCannotOutdateStay(boolean commits) {
        withWallets(wallets -> {
            wallets.end(commits, () -> wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)"));
            assertThat(wallets.queriesFor(() -> wallets.describe(1))).isZero();

            wallets.end(commits, () -> wallets.jdbc.execute("INSERT INTO wallet VALUES (4, 0)"));
            wallets.end(commits, () -> wallets.change(1, wallet -> wallet.balance = 999));
            assertThat(wallets.queriesFor(() -> wallets.entities.find(Wallet.class, 2)))
                    .isZero();

            wallets.describe(1);
            assertThat(wallets.queriesFor(() -> wallets.entities.find(Wallet.class, 1)))
                    .as("the changed entry is cached again")
                    .isZero();
        });
    }

    @Test
    void rolledBackResultOfANativeQueryIsNotCached() {
        withWallets(wallets -> {
            Supplier<List<?>> ids = () -> wallets.entities
                    .createNativeQuery("SELECT id FROM unmapped")
                    .setHint("org.hibernate.cacheable", true)
                    .getResultList();

            wallets.end(false, () -> {
                wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");
                assertThat(ids.get()).hasSize(1);
            });

            assertThat(ids.get()).isEmpty();
        });
    }

    @Test
    void transactionReadsCachedEntitiesOfOtherTables() {
        withWallets(wallets -> wallets.end(true, () -> {
            wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");

            assertThat(wallets.queriesFor(() -> wallets.describe(1))).isZero();
        }));
    }

    @Test
    void rollbackUnderJtaKeepsOtherEntities() {
        JoinedApplication.runner()
                .withPropertyValues("distlock.txn.xa.enabled=true")
                .withUserConfiguration(CachedUnderJta.class)
                .run(context -> {
                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    insert(context.getBean(DataSource.class), "a");
                    SharedEntityManagerCreator.createSharedEntityManager(factory)
                            .find(Note.class, "a");

                    rollBack(context, () -> insert(context.getBean(DataSource.class), "b"));

                    assertThat(factory.getCache().contains(Note.class, "a")).isTrue();
                });
    }

    @Test
    @ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
    void writeBesideTheCacheOfAnotherProviderIsReported(CapturedOutput output) {
        JoinedApplication.runner().withUserConfiguration(OtherProvider.class).run(context -> {
            DataSource database = context.getBean(DataSource.class);
            JoinedApplication.commit(context, () -> JoinedApplication.notes(database));
            assertThat(output).doesNotContain(CacheProblem.UNCOMMITTED_ENTITIES.tag());

            JoinedApplication.commit(context, () -> insert(database, "a"));

            assertThat(output).contains(CacheProblem.UNCOMMITTED_ENTITIES.tag());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT take()", "CALL take()", "UPDATE wallet SET balance = 1000 WHERE id = 1"})
    void otherSqlOutdatesEntriesWithAndWithoutAWriteOfHibernate(String sql) {
        withWallets(wallets -> {
            wallets.jdbc.execute("CREATE ALIAS take FOR '%s.take'".formatted(Routines.class.getName()));

            wallets.end(true, () -> wallets.jdbc.execute(sql));
            assertThat(wallets.describe(1)).isEqualTo("1000 [] [1000]");

            wallets.change(1, wallet -> wallet.balance = 0);
            wallets.end(true, () -> {
                wallets.change(2, wallet -> wallet.balance = 0);
                wallets.jdbc.execute(sql);
            });
            assertThat(wallets.describe(1)).isEqualTo("1000 [] [1000]");
        });
    }

    @Test
    void builtInFunctionsAndBatchesOfHibernateOutdateNoOtherEntry() {
        withWallets(wallets -> {
            wallets.end(true, () -> {
                wallets.jdbc.execute("INSERT INTO unmapped VALUES (floor(1) + bitand(1, 3))");
                wallets.change(1, wallet -> {
                    wallets.entities.unwrap(Session.class).setJdbcBatchSize(10);
                    wallet.balance = 0;
                });
            });

            assertThat(wallets.queriesFor(() -> wallets.entities.find(Wallet.class, 2)))
                    .isZero();
        });
    }

    @Test
    void evictionOfARegionIsRepeated() {
        withWallets(wallets -> {
            wallets.addTrigger();

            wallets.end(true, () -> {
                wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");
                wallets.cache().evictRegion(Wallet.class.getName());
                assertThat(elsewhere(() -> wallets.balance(3))).isEqualTo(100);
            });

            assertThat(wallets.balance(3)).isEqualTo(99);
        });
    }

    @Test
    @ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
    void entityThatIsLoadedAfterAWriteFollowsLaterSql(CapturedOutput output) {
        withWallets(wallets -> wallets.end(true, () -> {
            wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");
            assertThat(wallets.balance(3)).isEqualTo(100);

            wallets.jdbc.execute("UPDATE wallet SET balance = balance - 30 WHERE id = 3");

            assertThat(wallets.balance(3)).isEqualTo(70);
        }));
        assertThat(output).contains(CacheProblem.NOT_STORED_AFTER_WRITE.tag());
    }

    @Test
    void lookupsAreNotRepeatedIfTheFirstPrecedesTheWrite() {
        withWallets(wallets -> wallets.end(true, () -> {
            wallets.display(3);

            wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");

            assertThat(wallets.queriesFor(() -> wallets.balance(3))).isZero();
        }));
    }

    @Test
    void lookupsAfterAWriteFollowAnInvalidation() {
        withWallets(wallets -> wallets.end(true, () -> {
            wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");
            wallets.display(3);

            assertThat(elsewhere(() -> wallets.jdbc.update("UPDATE wallet SET balance = 50 WHERE id = 3")))
                    .isOne();

            elsewhere(() -> {
                wallets.cache().evict(Wallet.class, 3);
                return true;
            });
            assertThat(wallets.display(3)).isEqualTo("50 [] [50]");
        }));
    }

    @Test
    void entityThatATriggerOrFormulaChangesIsNotCachedBeforeTheOutcome() {
        withWallets(wallets -> {
            wallets.addTrigger();
            wallets.end(false, () -> {
                wallets.jdbc.execute("INSERT INTO note VALUES ('a')");
                assertThat(wallets.entities.find(Summary.class, 3).notes).isOne();
                assertThat(elsewhere(() -> wallets.entities.find(Summary.class, 3).notes))
                        .isZero();

                wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");
                assertThat(wallets.balance(3)).isEqualTo(99);
                assertThat(elsewhere(() -> wallets.balance(3))).isEqualTo(100);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rolledBackResultLeavesANamedQueryRegion(boolean isJta) {
        (isJta
                        ? JoinedApplication.runner().withPropertyValues("distlock.txn.xa.enabled=true")
                        : JoinedApplication.runner())
                .withUserConfiguration(isJta ? CachedUnderJta.class : Cached.class)
                .run(context -> {
                    Wallets wallets = new Wallets(context);
                    Function<String, List<?>> ids = region -> wallets.entities
                            .createNativeQuery("SELECT id FROM unmapped")
                            .setHint("org.hibernate.cacheable", true)
                            .setHint("org.hibernate.cacheRegion", region)
                            .getResultList();
                    wallets.cache().evictQueryRegion("existing");

                    wallets.end(false, () -> {
                        wallets.jdbc.execute("INSERT INTO unmapped VALUES (1)");
                        assertThat(ids.apply("existing")).hasSize(1);
                        assertThat(ids.apply("new")).hasSize(1);
                    });

                    assertThat(ids.apply("existing")).isEmpty();
                    assertThat(ids.apply("new")).isEmpty();
                });
    }

    private static void withWallets(Consumer<Wallets> test) {
        JoinedApplication.runner()
                .withUserConfiguration(Cached.class)
                .run(context -> test.accept(new Wallets(context)));
    }

    private static <T> T elsewhere(Supplier<T> request) {
        return Waits.join(CompletableFuture.supplyAsync(request, task -> new Thread(task).start()));
    }

    /** Three wallets. The first two are in the cache, with their collections and the result of a query. */
    private static final class Wallets {

        final ApplicationContext context;
        final JdbcTemplate jdbc;
        final EntityManager entities;
        final TransactionTemplate writing;
        final TransactionTemplate reading;

        Wallets(ApplicationContext context) {
            this.context = context;
            this.jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            this.entities =
                    SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
            this.writing = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            this.reading = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            reading.setReadOnly(true);
            jdbc.execute("CREATE TABLE wallet (id INT PRIMARY KEY, balance INT); CREATE TABLE unmapped (id INT);"
                    + " CREATE TABLE wallet_tags (wallet_id INT, tags VARCHAR(20));"
                    + " INSERT INTO wallet VALUES (1, 100), (2, 100), (3, 100)");
            describe(1);
            describe(2);
        }

        void end(boolean commits, Runnable work) {
            if (commits) {
                assertThatNoException().isThrownBy(() -> JoinedApplication.commit(context, work));
            } else {
                rollBack(context, work);
            }
        }

        void change(int id, Consumer<Wallet> change) {
            writing.executeWithoutResult(status -> change.accept(entities.find(Wallet.class, id)));
        }

        void addTrigger() {
            jdbc.execute("CREATE TRIGGER fee AFTER INSERT ON unmapped CALL '%s'".formatted(Routines.class.getName()));
        }

        org.hibernate.Cache cache() {
            return context.getBean(EntityManagerFactory.class).getCache().unwrap(org.hibernate.Cache.class);
        }

        int balance(int id) {
            return reading.execute(status -> entities.find(Wallet.class, id).balance);
        }

        String describe(int id) {
            return describe(writing, id);
        }

        String display(int id) {
            return describe(reading, id);
        }

        private String describe(TransactionTemplate method, int id) {
            return method.execute(status -> {
                Wallet wallet = entities.find(Wallet.class, id);
                List<Integer> queried = entities.createQuery(
                                "SELECT w.balance FROM wallet w WHERE w.id = " + id, Integer.class)
                        .setHint("org.hibernate.cacheable", true)
                        .getResultList();
                return wallet.balance + " " + wallet.tags + " " + queried;
            });
        }

        long queriesFor(Runnable work) {
            Statistics statistics = context.getBean(EntityManagerFactory.class)
                    .unwrap(SessionFactory.class)
                    .getStatistics();
            statistics.setStatisticsEnabled(true);
            long before = statistics.getPrepareStatementCount();
            work.run();
            return statistics.getPrepareStatementCount() - before;
        }
    }

    public static class Routines implements Trigger {

        public static int take(Connection connection) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                return statement.executeUpdate("UPDATE wallet SET balance = 1000 WHERE id = 1");
            }
        }

        @Override
        public void fire(Connection connection, Object[] before, Object[] after) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("UPDATE wallet SET balance = balance - 1");
            }
        }
    }

    @Entity(name = "wallet")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Wallet {

        @Id
        int id;

        int balance;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "summary")
    @Table(name = "wallet")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Summary {

        @Id
        int id;

        @Formula("(SELECT COUNT(*) FROM note)")
        int notes;
    }

    @Entity(name = "draft")
    @Table(name = "wallet")
    @Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
    static class Draft {

        @Id
        int id;

        int balance;
    }

    @Entity(name = "constant")
    @Table(schema = "tenant", name = "note")
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY)
    static class Constant {

        @Id
        String name;
    }

    static class CachedUnderJta {

        @Bean
        DataSource dataSource(XADataSourceWrapper wrapper) throws Exception {
            return wrapper.wrapDataSource((XADataSource) database());
        }

        @Bean
        @SuppressWarnings("removal") // SpringJtaPlatform
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource, JtaTransactionManager jta) {
            LocalContainerEntityManagerFactoryBean factory = new Cached().entityManagerFactory(dataSource);
            factory.setJtaDataSource(dataSource);
            factory.getJpaPropertyMap().put("hibernate.transaction.jta.platform", new SpringJtaPlatform(jta));
            return factory;
        }
    }

    static class OtherProvider extends Cached {

        @Bean
        @Override
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            EntityManagerFactory other = mock(EntityManagerFactory.class, delegatesTo(factory));
            doThrow(new PersistenceException("not Hibernate")).when(other).unwrap(SessionFactoryImplementor.class);
            JpaTransactionManager manager = new JpaTransactionManager(other);
            manager.setDataSource(((EntityManagerFactoryInfo) factory).getDataSource());
            return manager;
        }
    }

    static class Cached {

        @Bean
        DataSource dataSource() {
            return database();
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(
                    Note.class.getName(),
                    Constant.class.getName(),
                    Wallet.class.getName(),
                    Draft.class.getName(),
                    Summary.class.getName()));
            factory.setJpaPropertyMap(Map.of(
                    "hibernate.cache.region.factory_class", new Regions(), "hibernate.cache.use_query_cache", true));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    @Entity(name = "note")
    @Cacheable
    static class Note {

        @Id
        String name;
    }

    private static final class Regions extends RegionFactoryTemplate {

        private static final long serialVersionUID = 1L;

        @Override
        protected DomainDataStorageAccess createDomainDataStorageAccess(
                DomainDataRegionConfig config, DomainDataRegionBuildingContext context) {
            return new Storage();
        }

        @Override
        protected StorageAccess createQueryResultsRegionStorageAccess(String name, SessionFactoryImplementor factory) {
            return new Storage();
        }

        @Override
        protected StorageAccess createTimestampsRegionStorageAccess(String name, SessionFactoryImplementor factory) {
            return new Storage();
        }

        @Override
        protected void prepareForUse(SessionFactoryOptions settings, Map<String, Object> values) {}

        @Override
        protected void releaseFromUse() {}
    }

    private static final class Storage implements DomainDataStorageAccess {

        private final Map<Object, Object> entries = new ConcurrentHashMap<>();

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
