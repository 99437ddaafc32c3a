package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.ProcessName;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.spring.settings.DiagnosticsConfiguration;
import io.distlock.spring.settings.DurationBindingConfiguration;
import io.distlock.txn.engine.TransactionListener;
import io.distlock.txn.history.OutcomeHistory;
import io.distlock.txn.spi.TransactionParticipant;
import java.time.InstantSource;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/** Auto-configuration of the engines of distributed transactions. Which log they use is looked up when the application starts. */
@AutoConfiguration
@ConditionalOnSwitch(value = "distlock.txn.enabled", matchIfMissing = true)
@EnableConfigurationProperties(DistributedTransactionProperties.class)
@Import({DurationBindingConfiguration.class, DiagnosticsConfiguration.class, ReactorContextDefault.ReactiveServer.class
})
public final class DistributedTransactionAutoConfiguration {

    /** Comes after all others: it is only there because somebody has allowed it, perhaps for a test of the rest. */
    private static final int AFTER_OTHERS = 1000;

    private static final String REACTOR = "reactor.core.publisher.Hooks";

    @Bean
    LibraryHookCheck distlockLibraryHookCheck(ListableBeanFactory beans, Environment environment) {
        return new LibraryHookCheck(beans, environment);
    }

    @Bean
    static BeanFactoryPostProcessor distlockMisplacedServicesCheck(ConfigurableEnvironment environment) {
        return beans -> new MisplacedServices(environment, beans).check(ApplicationProblems.of(beans));
    }

    @Bean
    @ConditionalOnClass(name = REACTOR)
    static BeanFactoryPostProcessor distlockReactorContextDefault(ConfigurableEnvironment environment) {
        return beans -> new ReactorContextDefault(beans, environment).apply();
    }

    @Bean
    @ConditionalOnClass(name = REACTOR)
    SmartInitializingSingleton distlockReactorContextCheck(
            ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        return new ReactorContextDefault(beans, environment)::check;
    }

    @Bean
    @ConditionalOnMissingBean
    TransactionEngines transactionEngines(
            DistributedTransactionProperties properties,
            ConfigurableEnvironment environment,
            ListableBeanFactory beans,
            ObjectProvider<DecisionLogFactory> factories,
            ObjectProvider<TransactionParticipant> participants,
            ObjectProvider<ParticipantSource> sources,
            ObjectProvider<TransactionListener> listeners,
            ObjectProvider<TransactionEngineCustomizer> customizers) {
        Problems problems = ApplicationProblems.of(beans);
        IncompleteSettings.check(properties, environment, problems);
        VirtualThreads virtualThreads =
                new VirtualThreads(environment, Runtime.version().feature());
        virtualThreads.checkDriver(getClass().getClassLoader(), problems);
        return new TransactionEngines(
                new EngineAssembly(
                        new DecisionLogs(properties.log().type(), beans, factories),
                        properties,
                        ProcessName.of(environment),
                        virtualThreads.suitEngines(),
                        new EngineAssembly.Contributions(participants, sources, listeners, customizers),
                        new OutcomeHistory(
                                LogScope.serviceName(environment).orElse("application"),
                                InstantSource.system(),
                                System::nanoTime),
                        problems,
                        summary(properties, environment) + ReactorContextDefault.summary(environment)),
                properties.shutdownTimeout());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static StartupRecovery distlockMigrationRecovery(ConfigurableListableBeanFactory beans, Environment environment) {
        return new StartupRecovery(beans, environment);
    }

    @Bean
    @Order(AFTER_OTHERS)
    @ConditionalOnMissingBean
    MemoryDecisionLogFactory memoryDecisionLogFactory(
            DistributedTransactionProperties properties, ConfigurableEnvironment environment, BeanFactory beans) {
        PropertySource<?> testDefaults = environment.getPropertySources().get(ServiceList.TEST_DEFAULTS);
        boolean isTestDefault = testDefaults != null && testDefaults.containsProperty("distlock.txn.log.type");
        Problems problems = ApplicationProblems.of(beans);
        return new MemoryDecisionLogFactory(
                properties.log().memory().allowed(),
                isTestDefault ? () -> {} : () -> problems.report(TransactionProblem.MEMORY_LOG));
    }

    private static String summary(DistributedTransactionProperties properties, Environment environment) {
        List<String> services = !properties.services().isEmpty()
                ? properties.services()
                : Binder.get(environment)
                        .bind("distlock.txn.http.services", Bindable.listOf(String.class))
                        .orElseGet(List::of);
        return "integration: %s; services: %s"
                .formatted(
                        Integration.of(environment).description(),
                        services.isEmpty() ? "none" : String.join(", ", services));
    }
}
