package io.distlock.txn.autoconfigure.jdbc;

import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.database.PoolLimits;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceUtils;

/**
 * Auto-configuration of the log type {@code jdbc}. Whether the application has a database for it, and which, is looked up when the log
 * is needed.
 */
@AutoConfiguration(after = DistributedTransactionAutoConfiguration.class)
@ConditionalOnClass({DataSource.class, DataSourceUtils.class, EmbeddedDatabaseConnection.class})
@ConditionalOnBean(TransactionEngines.class)
@EnableConfigurationProperties(JdbcLogProperties.class)
public final class DistributedTransactionJdbcAutoConfiguration {

    /** Comes after ZooKeeper: whoever configured that wants it, while a database is there anyway. */
    private static final int AFTER_ZOOKEEPER = 100;

    @Bean
    @ConditionalOnMissingBean
    LogDataSources decisionLogDataSources(
            JdbcLogProperties properties,
            DistributedTransactionProperties transactions,
            ConfigurableListableBeanFactory beans) {
        return new LogDataSources(properties, transactions.log().scope(), beans, ApplicationProblems.of(beans));
    }

    @Bean
    @Order(AFTER_ZOOKEEPER)
    @ConditionalOnMissingBean
    JdbcDecisionLogFactory jdbcDecisionLogFactory(
            JdbcLogProperties properties,
            DistributedTransactionProperties transactions,
            Environment environment,
            LogDataSources dataSources,
            ObjectProvider<PoolLimits> limits) {
        return new JdbcDecisionLogFactory(
                dataSources,
                properties.options(transactions.log().scope()),
                transactions.log().scope().owner(environment),
                SchemaInitialization.of(
                        environment, "distlock.txn.log.jdbc.initialize-schema", properties.initializeSchema()),
                dataSource -> limits.ifAvailable(pools -> pools.leaveRoomForLog(dataSource)));
    }
}
