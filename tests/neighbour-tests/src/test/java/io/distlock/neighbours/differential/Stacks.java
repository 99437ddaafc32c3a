package io.distlock.neighbours.differential;

import com.alibaba.druid.pool.DruidDataSource;
import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.ds.ItemDataSource;
import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import com.p6spy.engine.spy.P6DataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** The pools, wrappers and transaction managers of the applications under test. None of them knows distlock. */
final class Stacks {

    static final int POOL_SIZE = 6;
    static final String MAIN = "east";
    static final String SECOND = "west";

    /** A driver property, whose value {@link #DRIVER_SETTING_QUERY} returns. */
    static final String DRIVER_SETTING = DatabaseServer.isPostgres() ? "ApplicationName" : "sessionVariables";

    static final String DRIVER_VALUE = DatabaseServer.isPostgres() ? "4711" : "group_concat_max_len=4711";
    static final String DRIVER_SETTING_QUERY = DatabaseServer.isPostgres()
            ? "SELECT current_setting('application_name')"
            : "SELECT @@group_concat_max_len";

    static final String USER = DatabaseServer.isPostgres() ? "postgres" : null;

    private Stacks() {}

    /** Not the server itself, which the context would close. */
    record Urls(String main, String second) {}

    /** Spring Boot creates the pool and the manager. */
    static class BootWithJpa {

        @Bean
        PersistenceManagedTypes managedTypes() {
            return PersistenceManagedTypes.of(JpaCases.Note.class.getName());
        }
    }

    static class WrappedWithoutAutoCommit {

        @Bean
        static BeanPostProcessor p6spy() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof DataSource pool ? new P6DataSource(pool) : bean;
                }
            };
        }

        @Bean
        DataSource dataSource(Urls urls) {
            HikariDataSource pool = hikari(urls.main());
            pool.setAutoCommit(false);
            return pool;
        }
    }

    static class DruidWithOwnManager {

        @Bean(initMethod = "init")
        DruidDataSource dataSource(Urls urls) throws SQLException {
            return druid(urls.main());
        }

        @Bean
        CountingManager transactionManager(DruidDataSource pool) {
            return new CountingManager(pool);
        }
    }

    /** The targets are not beans. */
    static class LazyRouter implements DisposableBean {

        private final HikariDataSource main;
        private final HikariDataSource second;

        LazyRouter(Urls urls) {
            this.main = hikari(urls.main());
            this.second = hikari(urls.second());
        }

        @Bean
        DataSource dataSource() {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return DynamicDataSourceContextHolder.peek();
                }
            };
            router.setTargetDataSources(Map.of(MAIN, main, SECOND, second));
            router.setDefaultTargetDataSource(main);
            router.afterPropertiesSet();
            return new LazyConnectionDataSourceProxy(router);
        }

        @Override
        public void destroy() {
            main.close();
            second.close();
        }
    }

    static class DynamicDataSource {

        @Bean
        DataSource dataSource(Urls urls) {
            DynamicRoutingDataSource router = new DynamicRoutingDataSource(
                    List.of(() -> Map.of(MAIN, item(MAIN, urls.main()), SECOND, item(SECOND, urls.second()))));
            router.setPrimary(MAIN);
            return router;
        }

        private static DataSource item(String name, String url) {
            try {
                DruidDataSource pool = druid(url);
                return new ItemDataSource(name, pool, pool, false, false, null);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static class CountingManager extends JdbcTransactionManager {

        private static final long serialVersionUID = 1L;

        private int commits;

        CountingManager(DataSource dataSource) {
            super(dataSource);
        }

        int commits() {
            return commits;
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            super.doCommit(status);
            commits++;
        }
    }

    private static HikariDataSource hikari(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername(USER);
        pool.setDriverClassName(RecordingDriver.class.getName());
        pool.addDataSourceProperty(DRIVER_SETTING, DRIVER_VALUE);
        pool.setMaximumPoolSize(POOL_SIZE);
        return pool;
    }

    private static DruidDataSource druid(String url) throws SQLException {
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(url);
        pool.setUsername(USER);
        pool.setDriver(new RecordingDriver());
        pool.addConnectionProperty(DRIVER_SETTING, DRIVER_VALUE);
        pool.setMaxActive(POOL_SIZE);
        pool.setMaxWait(TestTimeout.LIMIT.toMillis());
        pool.setTestWhileIdle(false);
        pool.setFilters("stat,wall");
        return pool;
    }
}
