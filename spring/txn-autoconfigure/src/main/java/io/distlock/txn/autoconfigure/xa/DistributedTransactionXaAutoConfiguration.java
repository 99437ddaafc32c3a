package io.distlock.txn.autoconfigure.xa;

import io.distlock.spring.BeanChoice;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.database.ForcedCommitVerifier;
import io.distlock.txn.autoconfigure.database.LocalXaBranches;
import io.distlock.txn.autoconfigure.database.ResourceBeans;
import io.distlock.txn.autoconfigure.database.XaProperties;
import io.distlock.txn.autoconfigure.database.XaResources;
import io.distlock.txn.autoconfigure.database.XaServerChecks;
import io.distlock.txn.autoconfigure.manager.LockWaitLimit;
import io.distlock.txn.autoconfigure.synchronization.SpringInternals;
import io.distlock.txn.xa.EnlistingDataSource;
import io.distlock.txn.xa.XaSynchronizationRegistry;
import io.distlock.txn.xa.XaTransactionManager;
import jakarta.transaction.TransactionManager;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.jta.UserTransactionAdapter;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configuration of JTA over the engines: {@code @Transactional}, JPA, JdbcClient and JMS work in distributed transactions. It comes
 * before everything that would bring managers of local transactions.
 */
@AutoConfiguration(
        after = DistributedTransactionAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.transaction.jta.autoconfigure.JtaAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
            "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
            "org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration"
        })
@ConditionalOnSwitch("distlock.txn.xa.enabled")
@ConditionalOnClass({TransactionManager.class, JtaTransactionManager.class})
@ConditionalOnBean(TransactionEngines.class)
@EnableConfigurationProperties(XaProperties.class)
public final class DistributedTransactionXaAutoConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LocalManagers xaLocalManagers() {
        return new LocalManagers();
    }

    @Bean
    @ConditionalOnMissingBean(TransactionManager.class)
    XaTransactionManager jtaTransactionManagerOfEngines(
            TransactionEngines engines,
            DistributedTransactionProperties properties,
            ConfigurableListableBeanFactory beans) {
        return new XaTransactionManager(
                new SpringTransactionContext(
                        engines, new LockWaitLimit(properties.lockWait()), beans, ApplicationProblems.of(beans)),
                TransactionOptions.of("UserTransaction").withTimeout(properties.timeout()));
    }

    @Bean
    @ConditionalOnMissingBean
    UserTransactionAdapter userTransaction(XaTransactionManager transactions) {
        return new UserTransactionAdapter(transactions);
    }

    @Bean
    @ConditionalOnMissingBean
    XaSynchronizationRegistry transactionSynchronizationRegistry(XaTransactionManager transactions) {
        return new XaSynchronizationRegistry(transactions);
    }

    @Bean
    @ConditionalOnMissingBean(org.springframework.transaction.TransactionManager.class)
    JtaTransactionManager transactionManager(
            XaTransactionManager transactions,
            DistributedTransactionProperties properties,
            ConfigurableListableBeanFactory beans) {
        SpringInternals.verify("JTA");
        JtaInternals.check();
        return new DistributedJtaTransactionManager(
                transactions, properties.timeout(), primaryDataSource(beans), ApplicationProblems.of(beans));
    }

    @Bean
    @ConditionalOnClass(name = "org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizers")
    JtaManagerCustomization xaManagerCustomization(ConfigurableListableBeanFactory beans) {
        return new JtaManagerCustomization(beans);
    }

    /** Such a manager works outside distributed transactions, so only a list of services rejects it. */
    @Bean
    OwnManagerCheck xaOwnManagerCheck(ConfigurableListableBeanFactory beans) {
        return new OwnManagerCheck(beans, ApplicationProblems.of(beans));
    }

    @Bean
    NestedMethodCheck xaNestedMethodCheck(ConfigurableListableBeanFactory beans) {
        return new NestedMethodCheck(beans);
    }

    @Bean
    LocalXaBranches localXaBranches(
            XaResources resources, ConfigurableListableBeanFactory beans, Environment environment) {
        SingletonSupplier<Optional<DataSource>> primary = SingletonSupplier.of(primaryDataSource(beans));
        return new LocalXaBranches(
                resources,
                () -> primary.obtain().flatMap(XaPoolDataSource::databaseBehind),
                SchemaInitialization.of(
                        environment, "distlock.txn.tcc.initialize-schema", SchemaInitialization.EMBEDDED));
    }

    @Bean
    ForcedCommitVerifier xaForcedCommitVerifier(XaResources resources, DistributedTransactionProperties properties) {
        return new ForcedCommitVerifier(resources, properties.recovery());
    }

    private static Supplier<Optional<DataSource>> primaryDataSource(ConfigurableListableBeanFactory beans) {
        BeanChoice<DataSource> choice = new BeanChoice<>(DataSource.class, "@Primary", null, beans);
        return () -> choice.isClear() ? choice.chosen().map(choice::get) : Optional.empty();
    }

    @Bean
    @ConditionalOnMissingBean
    XaResources xaResources(XaProperties properties, Environment environment, ConfigurableListableBeanFactory beans) {
        return XaResources.of(properties, environment, beans);
    }

    @Bean
    @ConditionalOnMissingBean
    XaStartupChecks xaStartupChecks(
            XaProperties properties, XaResources resources, ConfigurableListableBeanFactory beans) {
        return new XaStartupChecks(properties, resources, new ResourceBeans(beans));
    }

    @Bean
    XaServerChecks xaServerChecks(
            XaProperties properties,
            XaResources resources,
            TransactionEngines engines,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        return new XaServerChecks(
                properties,
                resources,
                engines,
                (bean, log) -> beans.getBean(bean) instanceof EnlistingDataSource ours && ours.carriesDecisionsOf(log),
                environment,
                ApplicationProblems.of(beans));
    }
}
