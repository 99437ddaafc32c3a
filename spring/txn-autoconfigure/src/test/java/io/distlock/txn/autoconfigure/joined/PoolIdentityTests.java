package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.notes;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.jdbc.metadata.HikariDataSourcePoolMetadata;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;

/** Pools, routers and wrappers behave as in plain Spring. */
@Tag("slow")
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class PoolIdentityTests {

    private final DataSource east = database();
    private final ApplicationContextRunner service = JoinedApplication.runner();

    @Test
    void supportsKeepsOneSession() {
        managing(new Router(east)).run(context -> assertOneSession(context, Propagation.SUPPORTS));
    }

    @Test
    void notSupportedKeepsOneSessionOfALaterTenant() {
        managing(new Router(east)).run(context -> {
            Router router = context.getBean(Router.class);
            router.setTargetDataSources(Map.of("east", database()));
            router.afterPropertiesSet();

            assertOneSession(context, Propagation.NOT_SUPPORTED);
        });
    }

    @Test
    void sessionStateWithoutATransactionIsRejected(CapturedOutput output) {
        managing(east).run(context -> {
            JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            commit(context, () -> in(context, Propagation.NOT_SUPPORTED, () -> jdbc.execute("SELECT 1")));
            assertOneSession(context, Propagation.REQUIRES_NEW);
            assertThat(output).doesNotContain(JoinedProblem.SESSION_STATE_WITHOUT_TRANSACTION.tag());

            assertThatThrownBy(() -> commit(
                            context,
                            () -> in(context, Propagation.NOT_SUPPORTED, () -> List.of("SET @n = 7", "SELECT @n")
                                    .forEach(jdbc::execute))))
                    .hasMessageContaining(JoinedProblem.SESSION_STATE_WITHOUT_TRANSACTION.tag());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondProxyOfAPoolIsReported(boolean proxyTargetClass, CapturedOutput output) {
        managing(east).run(context -> {
            ProxyFactory factory = new ProxyFactory(context.getBean(DataSource.class));
            factory.setProxyTargetClass(proxyTargetClass);
            assertJoins(context);
            assertThat(output).doesNotContain(JoinedProblem.SHARED_RESOURCE_KEY.tag());

            in(context, Propagation.REQUIRED, () -> insert((DataSource) factory.getProxy(), "of tenant"));

            assertThat(output).contains(JoinedProblem.SHARED_RESOURCE_KEY.tag());
        });
    }

    @Test
    void lazyTargetOfARouterJoins() {
        managing(new Router(new LazyConnectionDataSourceProxy(east))).run(this::assertJoins);
    }

    @Test
    void transactionAwareWrapperJoins() {
        managing(new TransactionAwareDataSourceProxy(east)).run(this::assertJoins);
    }

    @Test
    void routerThatIsInitializedAgainJoins() {
        managing(new Router(east)).run(context -> {
            context.getBean(Router.class).afterPropertiesSet();
            assertJoins(context);
        });
    }

    @Test
    void resolvedTargetJoinsInTheFirstTransaction() {
        managing(new Router(east)).run(context -> {
            Router router = context.getBean(Router.class);

            rollBack(context, () -> router.getResolvedDataSources().values().forEach(pool -> insert(pool, "undone")));

            assertThat(notes(east)).isEmpty();
        });
    }

    /** Spring Boot reads a private field for the metrics of active and idle connections. */
    @Test
    void hikariPoolKeepsItsMetadata() {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(east);

        managing(pool).run(context -> {
            HikariDataSource bean = context.getBean(HikariDataSource.class);
            insert(bean, "a");

            assertThat(new HikariDataSourcePoolMetadata(bean).getIdle()).isPositive();
        });
    }

    @Test
    void mockedTemplateHasNoInteractions() {
        JdbcTemplate mock = Mockito.mock(JdbcTemplate.class);

        managing(east)
                .withInitializer(context -> context.getBeanFactory().registerSingleton("jdbcTemplate", mock))
                .run(context -> assertThat(Mockito.mockingDetails(mock).getInvocations())
                        .isEmpty());
    }

    private void assertJoins(ApplicationContext context) throws Exception {
        DataSource pool = context.getBean(DataSource.class);
        Runnable work = () -> {
            insert(pool, "a");
            in(context, Propagation.REQUIRED, () -> insert(pool, "b"));
        };
        rollBack(context, work);
        commit(context, work);
        assertThat(notes(east)).containsExactly("a", "b");
    }

    private static void assertOneSession(ApplicationContext context, Propagation propagation) throws Exception {
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        commit(
                context,
                () -> in(context, propagation, () -> {
                    jdbc.execute("SET @n = 7");
                    assertThat(jdbc.queryForObject("SELECT @n", Integer.class)).isEqualTo(7);
                }));
    }

    private ApplicationContextRunner managing(DataSource pool) {
        return service.withBean("dataSource", DataSource.class, () -> pool).withUserConfiguration(Manager.class);
    }

    private static void in(ApplicationContext context, Propagation propagation, Runnable work) {
        TransactionTemplate template =
                new TransactionTemplate(context.getBean("transactionManager", PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        template.executeWithoutResult(status -> work.run());
    }

    static class Manager {

        @Bean
        DataSourceTransactionManager transactionManager(DataSource pool) {
            return new DataSourceTransactionManager(pool);
        }
    }

    static class Router extends AbstractRoutingDataSource {

        Router(DataSource east) {
            setTargetDataSources(Map.of("east", east));
        }

        @Override
        protected Object determineCurrentLookupKey() {
            return "east";
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            connection.setSchema("PUBLIC");
            return connection;
        }
    }
}
