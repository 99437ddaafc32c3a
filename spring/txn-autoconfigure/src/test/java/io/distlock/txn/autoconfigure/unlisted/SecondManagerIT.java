package io.distlock.txn.autoconfigure.unlisted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Several transaction managers of one data source, in one distributed transaction. */
class SecondManagerIT {

    private static DatabaseServer server;

    private final ServiceDatabase database = ServiceDatabase.create(server, server.platform());

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jpa", "jdbc"})
    void writesAroundAReadOfTheSecondManagerCommit(String first) {
        instance().run(context -> {
            distributed(context, () -> {
                write(context, first, "before");
                read(context, "second");
                write(context, first, "after");
            });

            assertThat(purchases()).containsExactlyInAnyOrder("before", "after");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"jpa", "jdbc"})
    void writeOfTheSecondManagerCommitsAfterARead(String first) {
        instance().run(context -> {
            distributed(context, () -> {
                read(context, first);
                write(context, "second", "written");
            });

            assertThat(purchases()).containsExactly("written");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"jpa", "jdbc"})
    void onlyANewTransactionOfTheSecondManagerSurvivesARollback(String first) {
        instance().run(context -> {
            TransactionTemplate independent = template(context, "second");
            independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

            assertThatIllegalStateException()
                    .isThrownBy(() -> distributed(context, () -> {
                        write(context, first, "first");
                        independent.executeWithoutResult(status -> write(context, "second", "independent"));
                        write(context, "second", "second");
                        throw new IllegalStateException("sold out");
                    }))
                    .withMessage("sold out");

            assertThat(purchases()).containsExactly("independent");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "jpa, second, PROPAGATION_REQUIRES_NEW",
        "jdbc, second, PROPAGATION_REQUIRES_NEW",
        "jdbc, second, PROPAGATION_NOT_SUPPORTED",
        "jdbc, jpa, PROPAGATION_NOT_SUPPORTED"
    })
    void independentWorkIncludesThatOfAnotherManager(String outer, String inner, String propagation) {
        instance().run(context -> {
            TransactionTemplate independent = template(context, outer);
            independent.setPropagationBehaviorName(propagation);

            assertThatIllegalStateException()
                    .isThrownBy(() -> distributed(context, () -> {
                        independent.executeWithoutResult(status -> write(context, inner, "independent"));
                        write(context, inner, "rolled-back");
                        throw new IllegalStateException("sold out");
                    }))
                    .withMessage("sold out");

            assertThat(purchases()).containsExactly("independent");
        });
    }

    @Test
    void failureWithinIndependentWorkOfAnotherManagerDoesNotRollBack() {
        instance().run(context -> {
            TransactionTemplate independent = template(context, "second");
            independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

            distributed(context, () -> {
                write(context, "jdbc", "written");
                assertThatIllegalStateException()
                        .isThrownBy(() -> independent.executeWithoutResult(
                                outer -> template(context, "jdbc").executeWithoutResult(inner -> {
                                    throw new IllegalStateException("audit failed");
                                })));
            });

            assertThat(purchases()).containsExactly("written");
        });
    }

    @Test
    void writeCommitsIfTheOtherManagerCannotSuspendItsTransaction() {
        instance().run(context -> {
            TransactionTemplate outside = template(context, "jpa");
            outside.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

            distributed(context, () -> {
                read(context, "jdbc");
                outside.executeWithoutResult(status -> write(context, "jdbc", "written"));
            });

            assertThat(purchases()).containsExactly("written");
        });
    }

    @Test
    void writesAroundAReadOfASecondJpaManagerCommit() {
        instance().run(context -> {
            distributed(context, () -> {
                write(context, "jpa", "before");
                read(context, "secondJpa");
                write(context, "jpa", "after");
            });

            assertThat(purchases()).containsExactlyInAnyOrder("before", "after");
        });
    }

    @Test
    void jpaManagerCanFollowAJdbcManager() {
        instance().run(context -> {
            distributed(context, () -> {
                write(context, "jdbc", "written");
                read(context, "jpa");
            });

            assertThat(purchases()).containsExactly("written");
        });
    }

    private ApplicationContextRunner instance() {
        database.jdbc().execute("CREATE TABLE purchase (name VARCHAR(20))");
        return database.instance().withUserConfiguration(Managers.class);
    }

    private static void distributed(ApplicationContext context, Runnable work) throws Exception {
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("purchase").withTimeout(TestTimeout.LIMIT), Executors.callable(work));
    }

    private static void read(ApplicationContext context, String manager) {
        TransactionTemplate local = template(context, manager);
        local.setReadOnly(true);
        local.executeWithoutResult(status -> context.getBean(JdbcTemplate.class).execute("SELECT * FROM purchase"));
    }

    private static void write(ApplicationContext context, String manager, String name) {
        template(context, manager).executeWithoutResult(status -> context.getBean(JdbcTemplate.class)
                .update("INSERT INTO purchase VALUES (?)", name));
    }

    private static TransactionTemplate template(ApplicationContext context, String manager) {
        return new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
    }

    private List<String> purchases() {
        return database.jdbc().queryForList("SELECT name FROM purchase", String.class);
    }

    static class Managers {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of());
            return factory;
        }

        @Bean
        @Primary
        JpaTransactionManager jpa(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        JpaTransactionManager secondJpa(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        JdbcTransactionManager jdbc(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        JdbcTransactionManager second(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
