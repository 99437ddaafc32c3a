package io.distlock.lock.autoconfigure.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.spring.ConfigurationException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Which database and which connections the locks get. */
@ExtendWith(OutputCaptureExtension.class)
class JdbcLocksTests {

    private static final String WARNING = LockProblem.SHARED_POOL.tag();

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    private final ApplicationContextRunner withoutDatabase = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockJdbcAutoConfiguration.class))
            .withPropertyValues("distlock.store=jdbc");

    private final ApplicationContextRunner runner = withoutDatabase
            .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
            .withPropertyValues("spring.datasource.url=" + url);

    @ParameterizedTest
    @ValueSource(strings = {"", "dataSource"}) // with several it has to be named
    void callersThatHoldAllConnectionsOfTheApplicationGetTheirLocks(String named, CapturedOutput output) {
        runner.withPropertyValues("distlock.jdbc.data-source=" + named).run(context -> {
            DataSource pool = context.getBean(DataSource.class);
            LockManager locks = context.getBean(LockManager.class);
            ExecutorService callers = Executors.newFixedThreadPool(100);
            try {
                List<CompletableFuture<Void>> calls = IntStream.range(0, 100)
                        .mapToObj(
                                i -> CompletableFuture.runAsync(() -> lockWithConnection(pool, locks, i % 7), callers))
                        .toList();

                CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                        .get(TestTimeout.SECONDS, TimeUnit.SECONDS);
            } finally {
                callers.shutdownNow();
            }
            assertThat(output).doesNotContain(WARNING);
        });
    }

    @Test
    void lockOfABeanThatAnInitializerWaitsForIsReported(CapturedOutput output) {
        runner.withBean("early", EarlyLock.class)
                .withBean(
                        "migration",
                        DataSourceScriptDatabaseInitializer.class,
                        () -> new DataSourceScriptDatabaseInitializer(
                                new DriverManagerDataSource(url), new DatabaseInitializationSettings()),
                        definition -> definition.setDependsOn("early"))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains(ConfigProblem.EARLY_TABLE_USE.tag(), "'migration'");
    }

    record EarlyLock(LockManager locks) implements InitializingBean {

        @Override
        public void afterPropertiesSet() {
            locks.acquire(LockRequest.of("index")).close();
        }
    }

    private static void lockWithConnection(DataSource pool, LockManager locks, int key) {
        try (Connection connection = pool.getConnection();
                LockHandle lock = locks.acquire(LockRequest.of("stock", key).withWaitTime(TestTimeout.LIMIT))) {
            assertThat(connection.isValid(0)).isTrue();
            assertThat(lock.isValid()).isTrue();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void poolOfTheLocksIsSmallAndEndsWithThem() {
        runner.run(context -> {
            LockDataSources.Opened opened = new LockDataSources(properties(null), context.getBeanFactory()).open();
            HikariDataSource own = (HikariDataSource) opened.dataSource();

            assertThat(own).isNotSameAs(context.getBean(DataSource.class));
            assertThat(own.getJdbcUrl()).isEqualTo(url);
            assertThat(own.getMaximumPoolSize()).isEqualTo(2);
            opened.afterClose().run();
            assertThat(own.isClosed()).isTrue();
            assertThat(context.getBean(HikariDataSource.class).isClosed()).isFalse();
        });
    }

    @Test
    void dataSourceForTheLocksAloneIsUsedAsItIs(CapturedOutput output) {
        runner.withBean(
                        "locks",
                        DriverManagerDataSource.class,
                        () -> new DriverManagerDataSource(url),
                        definition -> ((AbstractBeanDefinition) definition).setDefaultCandidate(false))
                .run(context -> {
                    LockDataSources.Opened opened =
                            new LockDataSources(properties("locks"), context.getBeanFactory()).open();

                    assertThat(opened.dataSource()).isSameAs(context.getBean("locks"));
                    assertThat(output).doesNotContain(WARNING);
                });
    }

    @Test
    void connectionsOfAnotherPoolAreSharedWithAWarning(CapturedOutput output) {
        withoutDatabase
                .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
                .run(context -> {
                    context.getBean(LockManager.class)
                            .acquire(LockRequest.of("stock").withWaitTime(TestTimeout.LIMIT))
                            .close();

                    assertThat(output).containsOnlyOnce(WARNING);
                });
    }

    @Test
    void wrongPasswordIsToldToTheFirstCaller() throws SQLException {
        try (Connection first = DriverManager.getConnection(url, "sa", "right")) {
            assertThat(first.isValid(0)).isTrue();
            runner.withPropertyValues("spring.datasource.username=sa", "spring.datasource.password=wrong")
                    .run(context -> assertThatThrownBy(
                                    () -> context.getBean(LockManager.class).acquire(LockRequest.of("stock")))
                            .isInstanceOf(LockStoreException.class)
                            .hasMessageContaining("the server rejected the login: check user name and password"));
        }
    }

    @Test
    void missingTableIsNamedWithWhatCreatesIt() {
        runner.withPropertyValues("distlock.initialize-schema=never", "distlock.jdbc.command-timeout=1m")
                .run(context -> assertThat(context.getBean(LockEngines.class)
                                .engine("")
                                .store()
                                .ping())
                        .failsWithin(TestTimeout.LIMIT)
                        .withThrowableThat()
                        .withMessageContainingAll("distlock_lock", "distlock.initialize-schema", "schema-h2.sql"));
    }

    @Test
    void withoutDatabaseTheStartFails() {
        withoutDatabase.run(context -> assertThat(failure(context).action()).contains("spring.datasource.url"));
    }

    @Test
    void databaseWithoutLocksFailsTheStart() {
        runner.withPropertyValues(
                        "spring.datasource.url=jdbc:oracle:thin:@//localhost/shop",
                        "spring.datasource.driver-class-name=org.h2.Driver")
                .run(context -> assertThat(failure(context))
                        .hasMessageContainingAll("oracle is not supported", "PostgreSQL 12"));
    }

    @Test
    void unknownDataSourceFailsTheStart() {
        runner.withPropertyValues("distlock.jdbc.data-source=other")
                .run(context -> assertThat(failure(context).action()).contains("dataSource"));
    }

    @Test
    void databaseAloneChoosesNoStore() {
        runner.withPropertyValues("distlock.store=")
                .run(context -> assertThat(failure(context)).hasMessageContaining("No store"));
    }

    private static JdbcLockProperties properties(String dataSource) {
        return new JdbcLockProperties(dataSource, TestTimeout.LIMIT, TestTimeout.LIMIT);
    }

    private static ConfigurationException failure(AssertableApplicationContext context) {
        Throwable root = context.getStartupFailure();
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return (ConfigurationException) root;
    }
}
