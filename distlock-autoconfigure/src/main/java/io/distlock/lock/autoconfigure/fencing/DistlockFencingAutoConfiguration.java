package io.distlock.lock.autoconfigure.fencing;

import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.TransactionManagerBeans;
import io.distlock.lock.interceptor.DistributedLockAdvisor;
import io.distlock.lock.interceptor.FencingTransactionListener;
import io.distlock.spring.jdbc.DatabaseInitializers;
import io.distlock.spring.jdbc.SchemaMode;
import io.distlock.spring.settings.ConditionalOnSwitch;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;

/** Auto-configuration of the check of fencing tokens just before a commit. Only where it is asked for. */
@AutoConfiguration(
        after = DistlockTransactionAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration" // Spring Boot 3.5
        })
@ConditionalOnSwitch("distlock.fencing.jdbc.enabled")
@ConditionalOnClass({JdbcTransactionObjectSupport.class, DataSourceScriptDatabaseInitializer.class})
@ConditionalOnBean(DistributedLockAdvisor.class)
@EnableConfigurationProperties(FencingProperties.class)
@ImportRuntimeHints(FencingRuntimeHints.class)
public final class DistlockFencingAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    FencingRegistrar fencingRegistrar(
            FencingProperties properties,
            DistributedLockAdvisor advisor,
            TransactionManagerBeans managers,
            ConfigurableListableBeanFactory beans) {
        FencingTransactionListener listener = new FencingTransactionListener(
                advisor, key -> !properties.excludedLocks().contains(key.name()));
        return new FencingRegistrar(beans, managers, properties.excludedManagers(), listener);
    }

    @Bean
    @ConditionalOnSingleCandidate(DataSource.class)
    @ConditionalOnMissingBean
    FencingSchemaInitializer fencingSchemaInitializer(
            DataSource dataSource, Environment environment, ConfigurableListableBeanFactory beans) {
        DatabaseInitializers.run(beans, "fencingSchemaInitializer");
        return new FencingSchemaInitializer(
                dataSource,
                SchemaMode.of(
                        environment, "distlock.fencing.jdbc.initialize-schema", DatabaseInitializationMode.EMBEDDED));
    }
}
