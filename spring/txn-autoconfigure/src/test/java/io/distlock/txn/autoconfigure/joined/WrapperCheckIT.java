package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class WrapperCheckIT {

    private static final String NAMED = "'shards' uses the unsupported wrapper " + Wrapper.class.getName();

    private static DatabaseServer server;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wrapperIsNamedBeforeTheLogIsCreated(boolean pooled) {
        DataSource wrapper = new Wrapped(Kind.PARSING);

        runner(pooled ? pool(wrapper) : wrapper)
                .withPropertyValues("distlock.txn.log.type=jdbc")
                .run(context -> assertNamedBeforeDdl(context));
    }

    @Test
    void wrapperIsNamedBeforeTheBranchTableIsCreated() {
        runner(new Wrapped(Kind.PARSING))
                .withUserConfiguration(Manager.class, Stock.class)
                .run(context -> assertNamedBeforeDdl(context));
    }

    @Test
    void secondCopyOfTheDriverIsNamed() throws Exception {
        URL[] jar = {org.h2.Driver.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader container = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Driver copy = (Driver)
                    container.loadClass("org.h2.Driver").getConstructor().newInstance();
            DataSource pool = new Wrapped(Kind.TRANSPARENT) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection target = copy.connect("jdbc:h2:mem:container", new Properties());
                    // As in DBCP, the wrapper itself counts as a Connection.
                    InvocationHandler handler = (proxy, method, arguments) ->
                            method.getName().equals("unwrap") && Connection.class.equals(arguments[0])
                                    ? proxy
                                    : AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
                    return (Connection) Proxy.newProxyInstance(container, new Class<?>[] {Connection.class}, handler);
                }
            };

            runner(pool).run(context -> assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("second copy of the H2 driver", JoinedProblem.UNSUPPORTED_WRAPPER.tag()));
        }
    }

    @Test
    void secondCopyOfTheDriverWithoutAWrapperIsRejectedOnlyOnPostgres() throws Exception {
        Class<?> driver = DriverManager.getDriver(server.jdbcUrl()).getClass();
        URL[] jar = {driver.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader container = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Driver copy = (Driver)
                    container.loadClass(driver.getName()).getConstructor().newInstance();
            SimpleDriverDataSource shards = new SimpleDriverDataSource(copy, server.jdbcUrl());
            if (DatabaseServer.isPostgres()) {
                shards.setUsername("postgres");
            }

            runner(shards).run(context -> {
                if (DatabaseServer.isPostgres()) {
                    assertThat(context).getFailure().hasStackTraceContaining("second copy of the PostgreSQL driver");
                } else {
                    assertThat(context).hasNotFailed();
                }
            });
        }
    }

    @Test
    void wrapperIsRejectedAtTheFirstDistributedTransactionWithoutAListOfServices() {
        runner(new Wrapped(Kind.OPAQUE))
                .withPropertyValues("distlock.txn.services=")
                .run(context -> {
                    assertThat(context).hasNotFailed();

                    assertThatThrownBy(() -> JoinedApplication.commit(context, () -> {}))
                            .hasStackTraceContaining(NAMED);
                });
    }

    @Test
    void wrapperOfOneSessionCanBeAcceptedExceptOnPostgres(CapturedOutput output) {
        runner(new Wrapped(Kind.OPAQUE))
                .withPropertyValues("distlock.diagnostics.warn=joined.unsupported-wrapper")
                .run(context -> {
                    assertThat(context.getStartupFailure() != null).isEqualTo(DatabaseServer.isPostgres());
                    assertThat(output.getAll() + context.getStartupFailure()).contains(NAMED);
                    assertThat(output.getAll().contains(JoinedProblem.UNSUPPORTED_WRAPPER.tag()))
                            .isEqualTo(!DatabaseServer.isPostgres());
                });
    }

    @Test
    void wrapperThatUnwrapsIsAccepted(CapturedOutput output) {
        runner(pool(new Wrapped(Kind.TRANSPARENT)))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain(NAMED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"xa.non-xa-data-sources=shards", "xa.startup-checks=false"})
    void wrapperThatIsExemptIsAccepted(String property, CapturedOutput output) {
        runner(new Wrapped(Kind.OPAQUE))
                .withPropertyValues("distlock.txn." + property)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain(NAMED);
    }

    private static void assertNamedBeforeDdl(AssertableApplicationContext context) {
        assertThat(context).getFailure().hasStackTraceContaining(NAMED);
    }

    private static ApplicationContextRunner runner(DataSource shards) {
        return JoinedApplication.runner()
                .withPropertyValues("distlock.initialize-schema=always")
                .withBean("shards", DataSource.class, () -> shards);
    }

    private static DataSource pool(DataSource target) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(target);
        pool.setMaximumPoolSize(2);
        return pool;
    }

    static class Manager {

        @Bean
        JdbcTransactionManager transactionManager(DataSource shards) {
            return new JdbcTransactionManager(shards);
        }
    }

    @TccParticipant("stock")
    public static class Stock {

        @Try(compensating = true)
        public void take(String sku) {}

        @Cancel
        public void restore(String sku) {}
    }

    enum Kind {
        TRANSPARENT,
        OPAQUE,
        /** Opaque, with a parser that fails as that of ShardingSphere does. */
        PARSING
    }

    static class Wrapped extends AbstractDataSource {

        private final Kind kind;

        Wrapped(Kind kind) {
            this.kind = kind;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Connection.class},
                    new Wrapper(server.dataSource().getConnection(), kind));
        }

        @Override
        public Connection getConnection(String username, String password) throws SQLException {
            return getConnection();
        }

        @Override
        public void setLoginTimeout(int seconds) {}
    }

    private record Wrapper(Connection target, Kind kind) implements InvocationHandler {

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (kind != Kind.TRANSPARENT && method.getName().equals("isWrapperFor")) {
                return false;
            }
            if (kind == Kind.PARSING && method.getName().equals("createStatement")) {
                throw new NullPointerException("parser");
            }
            return AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
        }
    }
}
