package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.DatabaseRouting;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.AuthenticationCredentialsNotFoundException;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.context.SecurityContextHolder;

/** Confirm and cancel run on other threads than the try, which know neither the tenant nor the user of the caller. */
class ParticipantThreadTests {

    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionTccAutoConfiguration.class))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @AfterEach
    void forget() {
        TENANT.remove();
        SecurityContextHolder.clearContext();
    }

    @Test
    void tryInADatabaseThatItsCancelWouldNotFindIsRefused() {
        runner.withUserConfiguration(Tenants.class).run(context -> {
            TENANT.set("north");

            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> order(context, false))
                    .withMessageContaining(TccProblem.OTHER_DATABASE.tag())
                    .withMessageContaining("io.distlock.txn.tcc.DatabaseRouting");

            assertThat(free(context)).isEqualTo(10);
            TENANT.remove();
            order(context, false);
            assertThat(free(context)).isEqualTo(7);
        });
    }

    @Test
    void databaseThatOnlyCallersHaveFailsTheStart() {
        runner.withUserConfiguration(Tenants.class)
                .withBean("withoutDefault", String.class, () -> "yes")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(TransactionConfigurationException.class)
                        .hasMessageContaining("Confirm and cancel would have no database"));
    }

    @Test
    void branchesEndInTheDatabaseOfTheirTenant() {
        runner.withUserConfiguration(Tenants.class, Routing.class).run(context -> {
            TENANT.set("north");
            order(context, false);
            assertThat(free(context)).isEqualTo(7);
            assertThat(reserved(context)).isZero();

            TENANT.set("south");
            assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> order(context, true));
            assertThat(free(context)).isEqualTo(10);
            assertThat(reserved(context)).isZero();
        });
    }

    @Test
    void methodSecurityConcernsTheCallerOnly() {
        runner.withUserConfiguration(Secured.class).run(context -> {
            assertThatExceptionOfType(AuthenticationCredentialsNotFoundException.class)
                    .isThrownBy(() -> order(context, false));

            SecurityContextHolder.getContext()
                    .setAuthentication(new TestingAuthenticationToken("ann", "", "ROLE_CUSTOMER"));
            order(context, false);
            assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> order(context, true));

            assertThat(free(context)).isEqualTo(7);
            assertThat(reserved(context)).isZero();
        });
    }

    private static void order(ApplicationContext context, boolean failing) throws Exception {
        context.getBean(SpringTransactionCoordinator.class).execute(TransactionOptions.of("order"), () -> {
            context.getBean(Stock.class).reserve(3);
            if (failing) {
                throw new IllegalArgumentException("changed my mind");
            }
            return "";
        });
    }

    private static int free(ApplicationContext context) {
        return context.getBean(JdbcTemplate.class).queryForObject("SELECT free FROM stock", Integer.class);
    }

    private static int reserved(ApplicationContext context) {
        return context.getBean(JdbcTemplate.class).queryForObject("SELECT reserved FROM stock", Integer.class);
    }

    private static DataSource database() {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "sa", "");
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("CREATE TABLE stock (free INT, reserved INT)");
        jdbc.execute("INSERT INTO stock VALUES (10, 0)");
        return database;
    }

    @Configuration(proxyBeanMethods = false)
    static class Tenants {

        @Bean
        DataSource dataSource(ApplicationContext context) {
            Map<Object, Object> databases = new LinkedHashMap<>();
            databases.put("north", database());
            databases.put("south", database());
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return TENANT.get();
                }
            };
            routing.setTargetDataSources(databases);
            if (!context.containsBean("withoutDefault")) {
                routing.setDefaultTargetDataSource(database());
            }
            return routing;
        }

        @Bean
        Stock stock(JdbcTemplate jdbc) {
            return new Stock(jdbc);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Routing {

        @Bean
        DatabaseRouting databaseRouting() {
            return new DatabaseRouting() {
                @Override
                public String current() {
                    return TENANT.get();
                }

                @Override
                public Collection<String> all() {
                    return List.of("north", "south");
                }

                @Override
                public <T> T within(String key, Callable<T> work) throws Exception {
                    String before = TENANT.get();
                    TENANT.set(key);
                    try {
                        return work.call();
                    } finally {
                        TENANT.set(before);
                    }
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableMethodSecurity
    static class Secured {

        @Bean
        DataSource dataSource() {
            return database();
        }

        @Bean
        Stock stock(JdbcTemplate jdbc) {
            return new SecuredStock(jdbc);
        }
    }

    @TccParticipant("stock")
    static class Stock {

        private final JdbcTemplate jdbc;

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try
        public void reserve(int pieces) {
            jdbc.update("UPDATE stock SET free = free - ?, reserved = reserved + ?", pieces, pieces);
        }

        @Confirm
        public void ship(int pieces) {
            jdbc.update("UPDATE stock SET reserved = reserved - ?", pieces);
        }

        @Cancel
        public void release(int pieces) {
            jdbc.update("UPDATE stock SET free = free + ?, reserved = reserved - ?", pieces, pieces);
        }
    }

    /** Participant by its superclass. */
    @PreAuthorize("hasRole('CUSTOMER')")
    static class SecuredStock extends Stock {

        SecuredStock(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @Override
        public void reserve(int pieces) {
            super.reserve(pieces);
        }

        @Override
        public void ship(int pieces) {
            super.ship(pieces);
        }

        @Override
        public void release(int pieces) {
            super.release(pieces);
        }
    }
}
