package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.spring.starter.RedissonAutoConfigurationV4;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;

/** A database for each tenant, chosen by the thread, and another one for locks and decisions. */
@SpringBootTest(
        properties = {
            "distlock.store=jdbc",
            "distlock.wait-time=1m",
            "distlock.jdbc.data-source=common",
            "distlock.txn.log.jdbc.data-source=common"
        })
@Tag("slow")
class RoutingDataSourceTests {

    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();

    @Autowired
    private JdbcTemplate jdbc;

    @Autowired
    private Orders orders;

    @Autowired
    private Book book;

    @BeforeEach
    void chooseTenant() {
        TENANT.set("north");
        jdbc.execute("DROP TABLE IF EXISTS entry");
        jdbc.execute("CREATE TABLE entry (text VARCHAR(100))");
    }

    @AfterEach
    void forgetTenant() {
        TENANT.remove();
    }

    @Test
    void databaseOfTheTenantIsTheOnlyBranch() {
        book.order("lamp");

        assertThat(jdbc.queryForList("SELECT text FROM entry", String.class)).containsExactly("lamp");
    }

    @Test
    void besideAnotherBranchItIsRefused() {
        assertThatThrownBy(() -> orders.order(book::write, "lamp"))
                .isInstanceOf(UnexpectedRollbackException.class)
                .hasMessageContaining(JoinedProblem.PREPARE_WITHOUT_SERVICES.tag());

        assertThat(jdbc.queryForList("SELECT text FROM entry", String.class)).isEmpty();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = {
                RedissonAutoConfigurationV4.class,
                R2dbcAutoConfiguration.class,
                HibernateJpaAutoConfiguration.class
            })
    static class Application {

        @Bean(defaultCandidate = false)
        DataSource common() {
            return database("common");
        }

        @Bean
        DataSource dataSource(@Qualifier("common") DataSource common) {
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return TENANT.get();
                }
            };
            routing.setTargetDataSources(Map.of("north", database("north"), "south", database("south")));
            routing.setDefaultTargetDataSource(common); // where no tenant is known, as at the start
            return routing;
        }

        private static DataSource database(String name) {
            return DataSourceBuilder.create()
                    .url("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1")
                    .username("sa")
                    .build();
        }

        @Bean
        Mail mail() {
            return new Mail();
        }

        @Bean
        Orders orders(TransactionCoordinator transactions) {
            return new Orders(transactions);
        }

        @Bean
        Book book(JdbcTemplate jdbc) {
            return new Book(jdbc);
        }
    }

    static class Book {

        private final JdbcTemplate jdbc;

        Book(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @DistributedLock(name = "book")
        @DistributedTransaction
        @Transactional
        public void order(String text) {
            write(text);
        }

        @Transactional
        public void write(String text) {
            jdbc.update("INSERT INTO entry VALUES (?)", text);
        }
    }
}
