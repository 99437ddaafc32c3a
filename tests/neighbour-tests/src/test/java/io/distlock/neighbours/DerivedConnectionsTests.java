package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.alibaba.druid.pool.DruidDataSource;
import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.jdbc.DistlockJdbcAutoConfiguration;
import io.distlock.spring.jdbc.ReservedPool;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

/** The database and the credentials that locks derive from the application's DataSource. */
@Tag("slow")
class DerivedConnectionsTests {

    private static final ThreadLocal<DataSource> TENANT = new InheritableThreadLocal<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockJdbcAutoConfiguration.class))
            .withPropertyValues("distlock.store=jdbc", "distlock.jdbc.command-timeout=1m", "distlock.wait-time=1m");

    @AfterEach
    void clearTenant() {
        TENANT.remove();
    }

    static Stream<DataSource> routers() {
        IsolationLevelDataSourceRouter spring = new IsolationLevelDataSourceRouter();
        spring.setTargetDataSources(Map.of());
        spring.setDefaultTargetDataSource(database());
        spring.afterPropertiesSet();
        DynamicRoutingDataSource baomidou = new DynamicRoutingDataSource(List.of());
        baomidou.addDataSource("master", database());
        DataSource custom = new DelegatingDataSource() {
            private final List<DataSource> targets = List.of(database(), database());

            @Override
            public DataSource getTargetDataSource() {
                return targets.get(TENANT.get() == null ? 0 : 1);
            }
        };
        return Stream.of(spring, baomidou, custom)
                .flatMap(router -> Stream.of(router, new LazyConnectionDataSourceProxy(router), (DataSource)
                        new ProxyFactory(router).getProxy()));
    }

    @ParameterizedTest
    @MethodSource("routers")
    void routerFailsStartup(DataSource router) {
        runner.withBean(DataSource.class, () -> router).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("routes between several data sources"));
    }

    @Test
    void scopedDataSourceFailsStartup() {
        runner.withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
                .withUserConfiguration(Refreshable.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("is scoped"));
    }

    @Test
    void readOnlyTargetOfALazyProxyIsIgnored() {
        DataSource primary = database();
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(primary);
        lazy.setReadOnlyDataSource(database());

        assertLocksAreIn(primary, lazy);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unrecognizedRouterIgnoresTheTenantOfTheFirstCaller(boolean pooled) {
        DataSource common = database();
        try (HikariDataSource commonPool = new HikariDataSource();
                HikariDataSource tenantPool = new HikariDataSource()) {
            commonPool.setDataSource(common);
            tenantPool.setDataSource(database());
            Supplier<DataSource> lookup = () -> Objects.requireNonNullElse(TENANT.get(), pooled ? commonPool : common);
            TENANT.set(pooled ? tenantPool : database());

            assertLocksAreIn(common, new DelegatingDataSource() {
                @Override
                public DataSource getTargetDataSource() {
                    return lookup.get();
                }
            });
        }
    }

    @Test
    void credentialsOfASubclassAreUsed() {
        DriverManagerDataSource database = database();
        HikariDataSource pool = new HikariDataSource() {
            @Override
            public Credentials getCredentials() {
                return Credentials.of("sa", "first");
            }
        };
        pool.setJdbcUrl(database.getUrl());

        assertLocksAreIn(database, pool);
    }

    @Test
    void credentialsProviderIsUsedAndTheLoginTimeoutOfTheJvmIsUnchanged() {
        DriverManagerDataSource database = database();
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.getUrl());
        pool.setCredentialsProvider(() -> Credentials.of("sa", "first"));
        int before = DriverManager.getLoginTimeout();
        DriverManager.setLoginTimeout(77);
        try {
            assertLocksAreIn(database, pool);

            assertThat(DriverManager.getLoginTimeout()).isEqualTo(77);
        } finally {
            DriverManager.setLoginTimeout(before);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reservedPoolFollowsARotatedPassword(boolean useDruid) throws SQLException {
        DriverManagerDataSource database = database();
        try (HikariDataSource hikari = new HikariDataSource();
                DruidDataSource druid = new DruidDataSource()) {
            hikari.setJdbcUrl(database.getUrl());
            hikari.setCredentials(Credentials.of("sa", "first"));
            druid.setUrl(database.getUrl());
            druid.setUsername("sa");
            druid.setPassword("first");
            try (ReservedPool pool = ReservedPool.like(useDruid ? druid : hikari, "test", 2, TestTimeout.LIMIT)
                            .orElseThrow();
                    Connection first = pool.dataSource().getConnection();
                    Statement statement = first.createStatement()) {
                statement.execute("SET PASSWORD 'second'");
                hikari.getHikariConfigMXBean().setPassword("second");
                druid.setPassword("second");
                pool.dataSource()
                        .unwrap(HikariDataSource.class)
                        .getHikariPoolMXBean()
                        .softEvictConnections();

                assertThatCode(() -> pool.dataSource().getConnection().close()).doesNotThrowAnyException();
            }
        }
    }

    private void assertLocksAreIn(DataSource expected, DataSource bean) {
        runner.withBean(DataSource.class, () -> bean).run(context -> {
            try (LockHandle lock = context.getBean(LockManager.class).acquire(LockRequest.of("stock"))) {
                assertThat(new JdbcTemplate(expected).queryForList("SELECT lock_id FROM distlock_lock", String.class))
                        .anyMatch(id -> id.contains(lock.key().name()));
            }
        });
    }

    private static DriverManagerDataSource database() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1", "sa", "first");
    }

    @Configuration(proxyBeanMethods = false)
    static class Refreshable {

        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        DataSource dataSource() {
            return database();
        }
    }
}
