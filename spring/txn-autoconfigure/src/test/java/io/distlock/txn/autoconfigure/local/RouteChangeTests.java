package io.distlock.txn.autoconfigure.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.diagnostics.catalog.LocalProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.jdbc.DistributedTransactionJdbcAutoConfiguration;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Local work on a routing DataSource whose route changes within one distributed transaction. */
@ExtendWith(OutputCaptureExtension.class)
class RouteChangeTests {

    private static final String REJECT = "distlock.diagnostics.reject=local.route-ignored";
    private final DriverManagerDataSource east = database();
    private final DriverManagerDataSource west = database();
    private final Map<Object, Object> targets = Map.of(
            "east", east, "west", west, "alias", new DriverManagerDataSource(Objects.requireNonNull(east.getUrl())));
    private String route = "east";
    private DataSource dataSource = router(() -> route, targets);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems");

    @BeforeEach
    void enableWarnings() {
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void restoreLevel() {
        logger.setLevel(null);
    }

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
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContainingAll(LocalProblem.SECOND_ROUTE.tag(), "distlock.txn.xa.enabled=true");

        assertThat(rows(east)).isEmpty();
        assertThat(rows(west)).isEmpty();
    }

    @Test
    void writeAfterAReadOfAnotherDatabaseIsRejected() {
        assertThatThrownBy(() -> transact(manager -> {
                    read(manager, "west");
                    write(manager, "east");
                }))
                .hasMessageContaining(LocalProblem.SECOND_ROUTE.tag());

        assertThat(rows(west)).isEmpty();
    }

    @Test
    void routeThatDiffersInItsSessionSettingsIsRejected() {
        dataSource = router(
                () -> route,
                Map.of("east", east, "tenant", new DriverManagerDataSource(east.getUrl() + ";LOCK_TIMEOUT=77") {
                    @Override
                    public Connection getConnection() throws SQLException {
                        return reportingUrl(super.getConnection(), String.valueOf(getUrl()));
                    }
                }));

        assertThatThrownBy(() -> transact(manager -> {
                    write(manager, "east");
                    write(manager, "tenant");
                }))
                .hasMessageContaining(LocalProblem.SECOND_ROUTE.tag());
    }

    /** H2 omits the settings from the URL that it reports, unlike the drivers of PostgreSQL and MySQL. */
    private static Connection reportingUrl(Connection connection, String url) throws SQLException {
        DatabaseMetaData metaData = mock(DatabaseMetaData.class, delegatesTo(connection.getMetaData()));
        doReturn(url).when(metaData).getURL();
        Connection reporting = mock(Connection.class, delegatesTo(connection));
        doReturn(metaData).when(reporting).getMetaData();
        return reporting;
    }

    @Test
    void routesToTheSameDatabaseAreAccepted() {
        transact(manager -> List.of("east", "alias", "default", "east").forEach(key -> write(manager, key)), REJECT);

        assertThat(rows(east)).hasSize(4);
    }

    @Test
    void readOnAnotherRouteWarnsOnce(CapturedOutput output) {
        transact(manager -> {
            write(manager, "east");
            assertThat(read(manager, "west")).containsExactly("east");
            read(manager, "west");
            write(manager, "east");
        });

        assertThat(rows(east)).hasSize(2);
        assertThat(output.getAll()).containsOnlyOnce(LocalProblem.ROUTE_IGNORED.tag());
    }

    @Test
    void readOnAnotherRouteCanBeRejected() {
        assertThatThrownBy(
                        () -> transact(manager -> List.of("east", "west").forEach(key -> read(manager, key)), REJECT))
                .hasMessageContainingAll(LocalProblem.ROUTE_IGNORED.tag(), "distlock.diagnostics.reject");
    }

    @Test
    void nestedMethodKeepsTheConnectionAsInPlainSpringAndWarns(CapturedOutput output) {
        transact(manager -> new TransactionTemplate(manager).executeWithoutResult(status -> write(manager, "west")));

        assertThat(rows(east)).containsExactly("west");
        assertThat(output.getAll()).containsOnlyOnce(LocalProblem.ROUTE_IGNORED.tag());
    }

    @Test
    void splittingByTheReadOnlyFlagUsesThePrimary() {
        dataSource = new LazyConnectionDataSourceProxy(router(
                () -> TransactionSynchronizationManager.isCurrentTransactionReadOnly() ? "west" : "east", targets));

        transact(
                manager -> {
                    read(manager, "any");
                    write(manager, "any");
                    assertThat(read(manager, "any")).hasSize(1);
                },
                REJECT);

        assertThat(rows(east)).hasSize(1);
    }

    @Test
    void loadBalancingIsNoRouteChange() {
        AtomicInteger turn = new AtomicInteger();
        dataSource = router(() -> turn.incrementAndGet() % 2 == 0 ? "east" : "west", targets);

        transact(manager -> List.of("a", "b", "c", "d").forEach(key -> write(manager, key)), REJECT);

        assertThat(List.of(rows(east).size(), rows(west).size())).containsExactlyInAnyOrder(0, 4);
    }

    @Test
    void independentTransactionFollowsItsOwnRoute() {
        transact(
                manager -> {
                    write(manager, "east");
                    route = "west";
                    TransactionTemplate independent = new TransactionTemplate(manager);
                    independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
                    independent.executeWithoutResult(status -> write(manager, "west"));
                },
                REJECT);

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

    private void transact(Consumer<PlatformTransactionManager> work, String... properties) {
        transactWith(context -> work.accept(context.getBean("local", PlatformTransactionManager.class)), properties);
    }

    private void transactWith(Consumer<ApplicationContext> work, String... properties) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionAdviceAutoConfiguration.class,
                        DistributedTransactionJdbcAutoConfiguration.class))
                .withBean(DataSource.class, () -> dataSource)
                .withBean("local", PlatformTransactionManager.class, () -> new JdbcTransactionManager(dataSource))
                .withBean("reports", PlatformTransactionManager.class, () -> new JdbcTransactionManager(dataSource))
                .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true")
                .withPropertyValues(properties)
                .run(context -> context.getBean(TransactionCoordinator.class)
                        .execute(TransactionOptions.of("order"), () -> {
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
}
