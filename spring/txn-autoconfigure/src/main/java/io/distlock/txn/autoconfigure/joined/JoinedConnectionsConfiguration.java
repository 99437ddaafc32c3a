package io.distlock.txn.autoconfigure.joined;

import io.distlock.spring.LibraryInternals;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.Integration;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.database.ForcedCommitVerifier;
import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.autoconfigure.database.JoinedWorkLimit;
import io.distlock.txn.autoconfigure.database.LocalXaBranches;
import io.distlock.txn.autoconfigure.database.PoolLimits;
import io.distlock.txn.autoconfigure.database.XaProperties;
import io.distlock.txn.autoconfigure.database.XaResources;
import io.distlock.txn.autoconfigure.database.XaServerChecks;
import io.distlock.txn.autoconfigure.manager.ConnectionMode;
import io.distlock.txn.autoconfigure.manager.LockWaitLimit;
import io.distlock.txn.autoconfigure.synchronization.SpringInternals;
import io.distlock.txn.xa.PostgresDriver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.NativeDetector;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.jdbc.datasource.DataSourceUtils;

/** Configuration of joined connections. It comes with the coordinator unless JTA is enabled, so that no application can leave it out. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(DataSourceUtils.class)
@ConditionalOnBean(TransactionEngines.class)
@Conditional(JoinedConnectionsConfiguration.OnJoinedConnectionsCondition.class)
@EnableConfigurationProperties(XaProperties.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class JoinedConnectionsConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static SetupChecks joinedSetupChecks(Environment environment) {
        SetupChecks checks = new SetupChecks(ServiceList.areListed(environment));
        checks.add(JoinedConnectionsConfiguration::requireSupportedRuntime);
        return checks;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static JoinedDataSources joinedDataSources(
            SetupChecks checks, ConfigurableListableBeanFactory beans, Environment environment) {
        return new JoinedDataSources(checks, beans, environment);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static JoinedManagers joinedTransactionManagers(
            SetupChecks checks, ConfigurableListableBeanFactory beans, Environment environment) {
        return new JoinedManagers(checks, beans, environment);
    }

    @Bean
    XaResources xaResources(JoinedDataSources dataSources) {
        return dataSources.resources();
    }

    @Bean
    ConnectionMode joinedConnections(
            JoinedManagers managers,
            JoinedDataSources dataSources,
            SetupChecks checks,
            PoolLimits limits,
            DistributedTransactionProperties properties) {
        Map<DataSource, JoinedWorkLimit> known = new ConcurrentHashMap<>(); // finding a pool takes reflection
        JoinedTransaction.Setup setup = new JoinedTransaction.Setup(
                managers,
                dataSource -> known.computeIfAbsent(dataSource, limits::of),
                dataSources,
                new LockWaitLimit(properties.lockWait()));
        return new JoinedMode(setup, checks);
    }

    @Bean
    LocalXaBranches localXaBranches(XaResources resources, JoinedDataSources dataSources, Environment environment) {
        return new LocalXaBranches(
                resources,
                dataSources::markerDatabase,
                SchemaInitialization.of(
                        environment, "distlock.txn.tcc.initialize-schema", SchemaInitialization.EMBEDDED));
    }

    @Bean
    ForcedCommitVerifier xaForcedCommitVerifier(XaResources resources, DistributedTransactionProperties properties) {
        return new ForcedCommitVerifier(resources, properties.recovery());
    }

    @Bean
    XaServerChecks xaServerChecks(
            XaProperties properties,
            XaResources resources,
            JoinedDataSources dataSources,
            TransactionEngines engines,
            Environment environment,
            BeanFactory beans) {
        return new XaServerChecks(
                properties,
                resources,
                engines,
                dataSources::carriesDecisions,
                environment,
                ApplicationProblems.of(beans));
    }

    private static void requireSupportedRuntime() {
        if (NativeDetector.inNativeImage()) {
            throw new TransactionConfigurationException(
                    "Joined connections are not available in a native image", "Use JTA: distlock.txn.xa.enabled=true.");
        }
        String feature = "Joined connections";
        SpringInternals.verify(feature);
        ManagerSubclass.internals().require(feature);
        RawConnections.internals().require(feature);
        JoinedRouter.internals().require(feature);
        CallStack.hibernateInternals().require(feature);
        LibraryInternals.of("the PostgreSQL driver")
                .expect(!PostgresDriver.isUnsupported(), PostgresDriver.INTERNALS)
                .require(feature);
        for (String caller : List.of(".DetachedEntities", ".RoutedContexts")) {
            HibernateSessions.checkInternals(JoinedManagers.class.getPackageName() + caller);
        }
    }

    static final class OnJoinedConnectionsCondition extends SpringBootCondition {

        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Integration.of(context.getEnvironment()) == Integration.JOINED
                    ? ConditionOutcome.match("JTA is not enabled")
                    : ConditionOutcome.noMatch("JTA is enabled");
        }
    }
}
