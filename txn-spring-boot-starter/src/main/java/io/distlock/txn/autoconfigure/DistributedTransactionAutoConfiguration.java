package io.distlock.txn.autoconfigure;

import io.distlock.spring.ProcessName;
import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.spring.settings.DurationBindingConfiguration;
import io.distlock.txn.engine.TransactionListener;
import io.distlock.txn.history.OutcomeHistory;
import io.distlock.txn.spi.TransactionParticipant;
import java.time.InstantSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Auto-configuration of the engines of distributed transactions. Which log they use is looked up when the application starts. */
@AutoConfiguration
@ConditionalOnSwitch(value = "distlock.txn.enabled", matchIfMissing = true)
@EnableConfigurationProperties(DistributedTransactionProperties.class)
@Import(DurationBindingConfiguration.class)
public final class DistributedTransactionAutoConfiguration {

    /** Comes after all others: it is only there because somebody has allowed it, perhaps for a test of the rest. */
    private static final int AFTER_OTHERS = 1000;

    @Bean
    @ConditionalOnMissingBean
    TransactionEngines transactionEngines(
            DistributedTransactionProperties properties,
            Environment environment,
            ListableBeanFactory beans,
            ObjectProvider<DecisionLogFactory> factories,
            ObjectProvider<TransactionParticipant> participants,
            ObjectProvider<ParticipantSource> sources,
            ObjectProvider<TransactionListener> listeners,
            ObjectProvider<TransactionEngineCustomizer> customizers) {
        IncompleteSettings.check(properties, environment);
        return new TransactionEngines(
                new EngineAssembly(
                        new DecisionLogs(properties.log().type(), beans, factories),
                        properties,
                        ProcessName.of(environment),
                        environment.getProperty("spring.threads.virtual.enabled", Boolean.class, false)
                                && Runtime.version().feature() >= 21,
                        new EngineAssembly.Contributions(participants, sources, listeners, customizers),
                        new OutcomeHistory(
                                LogScope.serviceName(environment).orElse("application"),
                                InstantSource.system(),
                                System::nanoTime)),
                properties.shutdownTimeout());
    }

    @Bean
    @Order(AFTER_OTHERS)
    @ConditionalOnMissingBean
    MemoryDecisionLogFactory memoryDecisionLogFactory(DistributedTransactionProperties properties) {
        return new MemoryDecisionLogFactory(properties.log().memory().allowed());
    }
}
