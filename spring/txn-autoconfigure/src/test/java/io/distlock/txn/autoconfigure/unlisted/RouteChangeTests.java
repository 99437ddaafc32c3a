package io.distlock.txn.autoconfigure.unlisted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.jdbc.DistributedTransactionJdbcAutoConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Local work on a routing DataSource whose route changes within one distributed transaction. */
class RouteChangeTests {

    private final DriverManagerDataSource east = database();
    private final DriverManagerDataSource west = database();
    private final Map<Object, Object> targets = Map.of(
            "east", east, "west", west, "alias", new DriverManagerDataSource(Objects.requireNonNull(east.getUrl())));
    private String route = "east";
    private DataSource dataSource = router(() -> route, targets);

    @ParameterizedTest
    @ValueSource(strings = {"plain", "lazy", "nested"})
    void writeToASecondDatabaseIsRejected(String setup) {
        dataSource = switch (setup) {
            case "lazy" -> new LazyConnectionDataSourceProxy(dataSource);
            case "nested" -> router(() -> "regions", Map.of("regions", dataSource));
            default -> dataSource;
        };

        assertThatThrownBy(() -> transact(manager -> {
                    write(manager, "east");
                    write(manager, "west");
                }))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasMessageContaining(JoinedProblem.PREPARE_WITHOUT_SERVICES.tag());

        assertThat(rows(east)).isEmpty();
        assertThat(rows(west)).isEmpty();
    }

    @Test
    void writeAfterAReadOfAnotherDatabaseCommitsInItsOwn() {
        transact(manager -> {
            read(manager, "west");
            write(manager, "east");
        });

        assertThat(rows(east)).containsExactly("east");
        assertThat(rows(west)).isEmpty();
    }

    @Test
    void routesToTheSamePoolAreAccepted() {
        transact(manager -> List.of("east", "default", "east").forEach(key -> write(manager, key)));

        assertThat(rows(east)).hasSize(3);
    }

    @Test
    void secondPoolOfTheSameDatabaseIsRejected() {
        assertThatThrownBy(() -> transact(manager -> List.of("east", "alias").forEach(key -> write(manager, key))))
                .hasMessageContaining(JoinedProblem.PREPARE_WITHOUT_SERVICES.tag());

        assertThat(rows(east)).isEmpty();
    }

    @Test
    void readFollowsItsOwnRoute() {
        transact(manager -> {
            write(manager, "east");
            assertThat(read(manager, "west")).isEmpty();
            write(manager, "east");
        });

        assertThat(rows(east)).hasSize(2);
    }

    @Test
    void nestedMethodKeepsTheConnectionAsInPlainSpring() {
        transact(manager -> new TransactionTemplate(manager).executeWithoutResult(status -> write(manager, "west")));

        assertThat(rows(east)).containsExactly("west");
    }

    @Test
    void splittingByTheReadOnlyFlagWritesToThePrimary() {
        dataSource = new LazyConnectionDataSourceProxy(router(
                () -> TransactionSynchronizationManager.isCurrentTransactionReadOnly() ? "west" : "east", targets));

        transact(manager -> {
            read(manager, "any");
            write(manager, "any");
        });

        assertThat(rows(east)).hasSize(1);
    }

    @Test
    void balancedWritesToTwoDatabasesAreRejected() {
        AtomicInteger turn = new AtomicInteger();
        dataSource = router(() -> turn.get() % 2 == 0 ? "east" : "west", targets);

        assertThatThrownBy(() -> transact(manager -> List.of("a", "b").forEach(key -> {
                    turn.incrementAndGet();
                    write(manager, key);
                })))
                .hasMessageContaining(JoinedProblem.PREPARE_WITHOUT_SERVICES.tag());

        assertThat(rows(east)).isEmpty();
        assertThat(rows(west)).isEmpty();
    }

    @Test
    void independentTransactionFollowsItsOwnRoute() {
        transact(manager -> {
            write(manager, "east");
            route = "west";
            TransactionTemplate independent = new TransactionTemplate(manager);
            independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            independent.executeWithoutResult(status -> write(manager, "west"));
        });

        assertThat(rows(east)).containsExactly("east");
        assertThat(rows(west)).containsExactly("west");
    }

    @Test
    void secondManagerWritesOnItsOwnRouteAfterARead() {
        transactWith(context -> {
            read(context.getBean("reports", PlatformTransactionManager.class), "west");
            write(context.getBean("local", PlatformTransactionManager.class), "east");
        });

        assertThat(rows(east)).containsExactly("east");
        assertThat(rows(west)).isEmpty();
    }

    private void transact(Consumer<PlatformTransactionManager> work) {
        transactWith(context -> work.accept(context.getBean("local", PlatformTransactionManager.class)));
    }

    private void transactWith(Consumer<ApplicationContext> work) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionAdviceAutoConfiguration.class,
                        DistributedTransactionJdbcAutoConfiguration.class))
                .withBean(DataSource.class, () -> dataSource)
                .withUserConfiguration(Managers.class)
                .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true")
                .run(context -> context.getBean(TransactionCoordinator.class)
                        .execute(TransactionOptions.of("order"), () -> {
                            dataSource = context.getBean(DataSource.class);
                            work.accept(context);
                            return true;
                        }));
    }

    private void write(PlatformTransactionManager manager, String key) {
        route = key;
        new TransactionTemplate(manager).executeWithoutResult(status -> new JdbcTemplate(dataSource)
                .update("INSERT INTO entry VALUES (?)", key));
    }

    private List<String> read(PlatformTransactionManager manager, String key) {
        route = key;
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setReadOnly(true);
        return template.execute(status -> rows(dataSource));
    }

    private static List<String> rows(DataSource database) {
        return new JdbcTemplate(database).query("SELECT text FROM entry", (row, number) -> row.getString(1));
    }

    private DataSource router(Supplier<String> key, Map<Object, Object> routes) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return key.get();
            }
        };
        router.setTargetDataSources(routes);
        router.setDefaultTargetDataSource(east);
        router.afterPropertiesSet();
        return router;
    }

    private static DriverManagerDataSource database() {
        DriverManagerDataSource database =
                new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        new JdbcTemplate(database).execute("CREATE TABLE entry (text VARCHAR(20))");
        return database;
    }

    static class Managers {

        @Bean
        JdbcTransactionManager local(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        JdbcTransactionManager reports(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
