package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockLostException;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Hibernate would write its changes as a part of the commit; the locks are checked when they are written. */
@Tag("slow")
class FencedJpaTransactionTests {

    private static final String URL = "jdbc:h2:mem:fencedjpa;DB_CLOSE_DELAY=-1";

    private final Application application = Application.start(Database.class, Stock.class);
    private final Stock stock = application.bean(Stock.class);

    /** On connections of its own, outside of the transactions. */
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(URL));

    @BeforeEach
    void createTable() {
        new ResourceDatabasePopulator(new ClassPathResource("io/distlock/lock/fencing/schema.sql"))
                .execute(application.bean(DataSource.class));
    }

    @AfterEach
    void end() {
        jdbc.execute("drop all objects");
        application.close();
    }

    @Test
    void currentHolderCommits() {
        stock.insert(1, () -> {});

        assertThat(movements()).isEqualTo(1);
        assertThat(jdbc.queryForObject("select token from distlock_fence", Long.class))
                .isEqualTo(1);
    }

    @Test
    void staleHolderIsRolledBack() {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> stock.insert(1, () -> jdbc.update("insert into distlock_fence values ('stock', 7)")));

        assertThat(movements()).isZero();
        assertThat(jdbc.queryForObject("select token from distlock_fence", Long.class))
                .isEqualTo(7);
    }

    @Test
    void tokenThatIsSeenWhileChangesAreWrittenRollsBack() {
        application.bean(Statements.class).duringInsert =
                () -> jdbc.update("insert into distlock_fence values ('stock', 7)");

        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock.insert(1, () -> {}));

        assertThat(movements()).isZero();
    }

    @Test
    void lockThatIsLostWhileChangesAreWrittenRollsBack() {
        application.bean(Statements.class).duringInsert =
                () -> application.locks.holder("plain").expire();

        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock.insertUnfenced(1, () -> {}));

        assertThat(movements()).isZero();
    }

    @Test
    void lossAfterTheCommitIsNoFailureOfTheCall() {
        stock.insertUnfenced(
                1,
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        application.locks.holder("plain").expire();
                    }
                }));

        assertThat(movements()).isEqualTo(1);
    }

    @Test
    void sessionThatKeepsItsChangesIsNotFlushed() {
        stock.insertUnfenced(1, stock::keepChanges);

        assertThat(movements()).isZero();
    }

    private int movements() {
        Integer count = jdbc.queryForObject("select count(*) from Movement", Integer.class);
        return count == null ? 0 : count;
    }

    @Entity(name = "Movement")
    static class Movement {

        @Id
        private long id;

        protected Movement() {}

        Movement(long id) {
            this.id = id;
        }
    }

    /** Something that happens while Hibernate writes. */
    static class Statements {

        private Runnable duringInsert = () -> {};

        String inspect(String sql) {
            if (sql.startsWith("insert")) {
                duringInsert.run();
            }
            return sql;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Database {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource(URL);
        }

        @Bean
        Statements statements() {
            return new Statements();
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource, Statements statements) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Movement.class.getName()));
            factory.setJpaPropertyMap(Map.of(
                    "hibernate.hbm2ddl.auto",
                    "create",
                    "hibernate.session_factory.statement_inspector",
                    (StatementInspector) statements::inspect));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        LockLostListenerRegistrar registrar(
                ObjectProvider<ConfigurableTransactionManager> managers, DistributedLockAdvisor advisor) {
            return new LockLostListenerRegistrar(
                    managers::forEach,
                    new LockLostTransactionListener(advisor),
                    new FencingTransactionListener(advisor, key -> key.name().equals("stock")));
        }
    }

    static class Stock {

        private final EntityManager entities;

        Stock(EntityManagerFactory factory) {
            this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Transactional
        @DistributedLock("stock")
        public void insert(long id, Runnable action) {
            entities.persist(new Movement(id));
            action.run();
        }

        @Transactional
        @DistributedLock("plain")
        public void insertUnfenced(long id, Runnable action) {
            entities.persist(new Movement(id));
            action.run();
        }

        void keepChanges() {
            entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
        }
    }
}
