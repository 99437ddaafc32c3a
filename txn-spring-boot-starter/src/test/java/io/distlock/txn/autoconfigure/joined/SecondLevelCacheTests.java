package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.concurrent.Waits;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.assertj.core.api.SoftAssertions;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.support.DomainDataStorageAccess;
import org.hibernate.cache.spi.support.RegionFactoryTemplate;
import org.hibernate.cache.spi.support.StorageAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.hibernate.SpringJtaPlatform;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Hibernate fills its cache from the branch, and from other requests, so either outcome has to clear it. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class SecondLevelCacheTests {

    @Test
    void rolledBackDataLeavesEveryRegion(CapturedOutput output) {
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

            softly.assertThat(output.getAll().contains("second-level cache"))
                    .as("warning")
                    .isTrue();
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
            factory.setManagedTypes(PersistenceManagedTypes.of(Note.class.getName(), Constant.class.getName()));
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
