package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.notes;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Arrangements of pools, routers and wrappers either join, or say that they do not. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class JoinedDataSourcesTests {

    private final DataSource east = database();
    private final DataSource west = database();
    private final ApplicationContextRunner service = JoinedApplication.runner();

    @Test
    void routerKeepsItsOwnWayToPrepareAConnection() {
        service.withBean("dataSource", Router.class, () -> new TenantRouter(east, west))
                .run(context -> {
                    Router router = context.getBean(Router.class);

                    commit(context, () -> insert(router, "kept"));
                    rollBack(context, () -> insert(router, "undone"));

                    assertThat(notes(router)).containsExactly("kept");
                    assertThat(notes(east)).isEmpty();
                });
    }

    @Test
    void routerInsideAWrapperIsRejected() {
        Router router = new Router(east, west);
        router.afterPropertiesSet();

        service.withBean("dataSource", DataSource.class, () -> new Wrapper(router))
                .run(context -> {
                    DataSource wrapper = context.getBean(DataSource.class);

                    assertThatThrownBy(() -> commit(context, () -> {
                                insert(wrapper, "a");
                                router.select("west");
                                insert(wrapper, "b");
                            }))
                            .hasMessageContainingAll(JoinedProblem.UNKNOWN_ROUTER.tag(), "'dataSource'");
                    assertThat(notes(east)).isEmpty();
                });
    }

    @Test
    void routerWithoutTargetsAtStartupWorksOutsideDistributedTransactions() {
        service.withBean("dataSource", DataSource.class, () -> new Router(east, west) {
                    @Override
                    public void afterPropertiesSet() {}

                    @Override
                    protected DataSource determineTargetDataSource() {
                        return east;
                    }
                })
                .run(context -> {
                    DataSource router = context.getBean(DataSource.class);

                    insert(router, "a");

                    assertThatThrownBy(() -> commit(context, () -> insert(router, "b")))
                            .hasMessageContaining(JoinedProblem.UNKNOWN_ROUTE.tag());
                    assertThat(notes(east)).containsExactly("a");
                });
    }

    @Test
    void targetOfARouterIsExemptedByItsKey() {
        service.withBean("dataSource", Router.class, () -> new Router(east, west))
                .withPropertyValues("distlock.txn.xa.non-xa-data-sources=dataSource.west")
                .run(this::assertThatOnlyWestIsExempt);
    }

    @Test
    void targetOfARouterIsExemptedByItsBean() {
        service.withBean("reports", DataSource.class, () -> west)
                .withBean("dataSource", Router.class, () -> new Router(east, west))
                .withPropertyValues("distlock.txn.xa.non-xa-data-sources=reports")
                .withUserConfiguration(RouterManager.class)
                .run(context -> {
                    assertThatOnlyWestIsExempt(context);

                    rollBack(context, () -> new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                            .executeWithoutResult(status -> insert(context.getBean(Router.class), "c")));

                    assertThat(notes(west)).containsExactly("b", "c");
                });
    }

    @Test
    void poolOverADriverBeanJoins() {
        service.withBean("driver", DataSource.class, () -> east)
                .withUserConfiguration(PoolOverDriver.class)
                .run(context -> {
                    rollBack(context, () -> insert(context.getBean("pool", DataSource.class), "a"));

                    assertThat(notes(east)).isEmpty();
                });
    }

    @Test
    void beanThatWasNotPostProcessedFailsStartup() {
        withEarlyBean(west).run(context -> assertThat(context)
                .getFailure()
                .hasMessageContainingAll(JoinedProblem.UNPROCESSED_BEAN.tag(), "DataSource 'early'"));
    }

    @Test
    void beanThatWasNotPostProcessedRejectsEachTransactionWithoutAListOfServices() {
        withEarlyBean(west).withPropertyValues("distlock.txn.services=").run(context -> {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> commit(context, () -> insert(west, "a")))
                        .hasMessageContaining(JoinedProblem.UNPROCESSED_BEAN.tag());
            }

            assertThat(notes(west)).isEmpty();
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
            assertThat(TransactionSynchronizationManager.isSynchronizationActive())
                    .isFalse();
        });
    }

    @Test
    void beanThatWasNotPostProcessedPassesIfItIsExemptOrAMock() {
        for (ApplicationContextRunner application : List.of(
                withEarlyBean(west).withPropertyValues("distlock.txn.xa.non-xa-data-sources=early"),
                withEarlyBean(mock(DataSource.class)))) {
            application.run(
                    context -> commit(context, () -> insert(context.getBean("dataSource", DataSource.class), "a")));
        }

        assertThat(notes(east)).hasSize(2);
    }

    private ApplicationContextRunner withEarlyBean(DataSource early) {
        return service.withInitializer(context -> context.getBeanFactory().registerSingleton("early", early))
                .withBean("dataSource", DataSource.class, () -> east);
    }

    @Test
    void scopedPoolJoinsWithAWarning(CapturedOutput output) {
        service.withInitializer(context -> context.getBeanFactory().registerScope("thread", new SimpleThreadScope()))
                .withUserConfiguration(ScopedPool.class)
                .run(context -> {
                    DataSource pool = context.getBean("pool", DataSource.class);

                    rollBack(context, () -> insert(pool, "a"));

                    assertThat(notes(pool)).isEmpty();
                    assertThat(output).containsOnlyOnce(JoinedProblem.SCOPED_POOL.tag());
                });
    }

    @Test
    void sqlOnAPoolThatIsNoBeanIsReported(CapturedOutput output) {
        String warning = JoinedProblem.UNKNOWN_POOL.tag();
        DataSource reports = database();

        service.withBean("dataSource", DataSource.class, () -> east)
                .withBean("reports", DataSource.class, () -> reports)
                .withPropertyValues("distlock.txn.xa.non-xa-data-sources=reports")
                .run(context -> {
                    DataSource joined = context.getBean("dataSource", DataSource.class);
                    commit(context, () -> List.of(reports, joined, new LazyConnectionDataSourceProxy(joined))
                            .forEach(known -> insert(known, "a")));
                    assertThat(output).doesNotContain(warning);

                    rollBack(context, () -> insert(west, "a"));

                    assertThat(output).contains(warning);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rawReferenceToAPoolTakesPartInLocalTransactions(boolean isFinalClass) {
        DataSource pool = isFinalClass ? east : new Wrapper(east);

        service.withBean("dataSource", DataSource.class, () -> pool).run(context -> {
            new TransactionTemplate(new JdbcTransactionManager(context.getBean(DataSource.class)))
                    .executeWithoutResult(status -> {
                        insert(pool, "a");
                        status.setRollbackOnly();
                    });

            assertThat(notes(east)).isEmpty();
        });
    }

    @Test
    void rawReferenceIsReportedAndDoesNotKeepTheBeanFromJoining(CapturedOutput output) {
        service.withBean("dataSource", DataSource.class, () -> east).run(context -> {
            rollBack(context, () -> {
                insert(east, "raw");
                insert(context.getBean(DataSource.class), "joined");
            });

            assertThat(notes(east)).containsExactly("raw");
            assertThat(output).contains(JoinedProblem.RAW_POOL.tag());
        });
    }

    @Test
    void connectionWithItsOwnCredentialsIsRejected() {
        service.withBean("dataSource", DataSource.class, () -> east)
                .run(context -> rollBack(context, () -> assertThatThrownBy(
                                () -> context.getBean(DataSource.class).getConnection("", ""))
                        .hasMessageContaining(JoinedProblem.CONNECTION_WITH_ARGUMENTS.tag())));
    }

    @Test
    void managerOfAPoolThatIsNoBeanCannotCommit() {
        service.withBean("dataSource", DataSource.class, () -> east)
                .withBean("reports", PlatformTransactionManager.class, () -> new JdbcTransactionManager(west))
                .run(context -> {
                    TransactionTemplate reports =
                            new TransactionTemplate(context.getBean("reports", PlatformTransactionManager.class));

                    assertThatThrownBy(() ->
                                    commit(context, () -> reports.executeWithoutResult(status -> insert(west, "a"))))
                            .hasMessageContainingAll(JoinedProblem.FOREIGN_CONNECTION.tag(), "'reports'");
                    assertThat(notes(west)).isEmpty();
                });
    }

    @Test
    void templateBeanWithARawReferenceJoins() {
        service.withBean(JdbcTemplate.class, () -> new JdbcTemplate(east))
                .withBean("dataSource", DataSource.class, () -> east)
                .run(context -> {
                    rollBack(
                            context, () -> context.getBean(JdbcTemplate.class).update("INSERT INTO note VALUES ('a')"));

                    assertThat(notes(east)).isEmpty();
                });
    }

    @Test
    void routerKeepsItsOwnMapOfTenants() {
        Map<Object, Object> tenants = new HashMap<>(Map.of("east", east));
        TenantRouter own = new TenantRouter(east, west);
        own.setTargetDataSources(tenants);
        own.setDefaultTargetDataSource(east);

        service.withBean("dataSource", Router.class, () -> own).run(context -> {
            Router router = context.getBean(Router.class);
            commit(context, () -> insert(router, "of east"));

            tenants.put("west", west);
            router.afterPropertiesSet();
            rollBack(context, () -> insert(router, "undone"));
            router.select("west");
            insert(router, "of west");

            assertThat(notes(router)).containsExactly("of west");
            router.select("east");
            assertThat(notes(router)).containsExactly("of east");
        });
    }

    @Test
    void replacedTargetOfAWrapperIsRejected(CapturedOutput output) {
        DelegatingDataSource wrapper = new DelegatingDataSource(east);

        service.withBean("dataSource", DataSource.class, () -> wrapper).run(context -> {
            commit(context, () -> insert(wrapper, "a"));
            assertThat(output).doesNotContain(JoinedProblem.REPLACED_TARGET.tag());

            wrapper.setTargetDataSource(west);

            assertThatThrownBy(() -> commit(context, () -> insert(wrapper, "b")))
                    .hasMessageContainingAll(JoinedProblem.REPLACED_TARGET.tag(), "DataSource 'dataSource'");
            assertThat(notes(west)).isEmpty();
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        });
    }

    @Test
    void readThroughASecondPoolOfTheSameDatabaseIsReported(CapturedOutput output) {
        JdbcDataSource reader = new JdbcDataSource();
        reader.setURL(((JdbcDataSource) east).getURL());

        service.withBean("writer", DataSource.class, () -> east)
                .withBean("reader", DataSource.class, () -> reader)
                .withBean("other", DataSource.class, () -> west)
                .run(context -> commit(context, () -> {
                    insert(context.getBean("writer", DataSource.class), "a");
                    notes(context.getBean("other", DataSource.class));
                    notes(context.getBean("reader", DataSource.class));
                }));

        assertThat(output)
                .contains(JoinedProblem.READ_THROUGH_OTHER_POOL.tag(), "table 'note' through 'order:reader'")
                .doesNotContain("through 'order:other'");
    }

    @Test
    void templateOnAPoolWithoutAutoCommitLeavesTheCommitToTheTransaction() {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(east);
        pool.setAutoCommit(false);

        service.withBean("dataSource", HikariDataSource.class, () -> pool)
                .run(context -> commit(context, () -> insert(context.getBean(DataSource.class), "a")));

        assertThat(notes(east)).containsExactly("a");
    }

    @Test
    void secondBeanThatIsAProxyOfThePoolIsReported(CapturedOutput output) {
        service.withBean("pool", DataSource.class, () -> east)
                .withUserConfiguration(ViewOfPool.class)
                .run(context -> assertThat(output).contains(JoinedProblem.SHARED_RESOURCE_KEY.tag()));
    }

    @Test
    void poolInsideATemplateBeanJoinsUnlessItIsExempt(CapturedOutput output) {
        DataSource audit = database();

        service.withBean("orders", JdbcTemplate.class, () -> new JdbcTemplate(east))
                .withBean("stock", NamedParameterJdbcTemplate.class, () -> new NamedParameterJdbcTemplate(west))
                .withBean("audit", JdbcTemplate.class, () -> new JdbcTemplate(audit))
                .withPropertyValues("distlock.txn.xa.non-xa-data-sources=audit")
                .run(context -> {
                    Consumer<String> insertIntoAll = name -> List.of(
                                    context.getBean("orders", JdbcTemplate.class),
                                    context.getBean(NamedParameterJdbcTemplate.class)
                                            .getJdbcTemplate(),
                                    context.getBean("audit", JdbcTemplate.class))
                            .forEach(jdbc -> jdbc.update("INSERT INTO note VALUES (?)", name));

                    rollBack(context, () -> insertIntoAll.accept("a"));
                    commit(context, () -> insertIntoAll.accept("b"));
                });

        assertThat(notes(east)).containsExactly("b");
        assertThat(notes(west)).containsExactly("b");
        assertThat(notes(audit)).containsExactly("a", "b");
        assertThat(output).doesNotContain(JoinedProblem.UNKNOWN_POOL.tag());
    }

    private void assertThatOnlyWestIsExempt(ApplicationContext context) {
        Router router = context.getBean(Router.class);

        rollBack(context, () -> {
            insert(router, "a");
            router.select("west");
            insert(router, "b");
        });

        assertThat(notes(east)).isEmpty();
        assertThat(notes(west)).containsExactly("b");
    }

    static class Router extends AbstractRoutingDataSource {

        private volatile String route = "east";

        Router(DataSource east, DataSource west) {
            super.setTargetDataSources(Map.of("east", east, "west", west));
        }

        public void select(String key) {
            route = key;
        }

        @Override
        protected Object determineCurrentLookupKey() {
            return route;
        }
    }

    static class TenantRouter extends Router {

        TenantRouter(DataSource east, DataSource west) {
            super(east, west);
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            connection.setSchema("TENANT");
            return connection;
        }
    }

    /** Like those of p6spy and datasource-proxy, it is no {@code DelegatingDataSource}. */
    static class Wrapper extends AbstractDataSource {

        private final DataSource target;

        Wrapper(DataSource target) {
            this.target = target;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return target.getConnection();
        }

        @Override
        public Connection getConnection(String username, String password) throws SQLException {
            return target.getConnection(username, password);
        }
    }

    static class RouterManager {

        @Bean
        JdbcTransactionManager transactionManager(Router router) {
            return new JdbcTransactionManager(router);
        }
    }

    static class ViewOfPool {

        @Bean
        DataSource view(DataSource pool) {
            return (DataSource) new ProxyFactory(pool).getProxy();
        }
    }

    static class PoolOverDriver {

        @Bean
        HikariDataSource pool(DataSource driver) {
            HikariConfig config = new HikariConfig();
            config.setDataSource(driver);
            return new HikariDataSource(config);
        }
    }

    static class ScopedPool {

        @Bean
        @Scope(scopeName = "thread", proxyMode = ScopedProxyMode.INTERFACES)
        DataSource pool() {
            return database();
        }
    }
}
