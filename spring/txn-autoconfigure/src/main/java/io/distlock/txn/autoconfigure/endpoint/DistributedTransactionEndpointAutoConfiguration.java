package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.spring.ReadOnlyEndpoint;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.ParticipantSource;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** Auto-configuration of the endpoint {@code transactions}. */
@AutoConfiguration(after = DistributedTransactionAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnAvailableEndpoint(TransactionsEndpoint.class)
@ConditionalOnBean(TransactionEngines.class)
@EnableConfigurationProperties(TransactionsEndpointProperties.class)
public final class DistributedTransactionEndpointAutoConfiguration {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(4);

    @Bean
    @ConditionalOnMissingBean
    TransactionsEndpoint transactionsEndpoint(
            TransactionEngines engines,
            TransactionsEndpointProperties properties,
            ObjectProvider<SanitizingFunction> sanitizers,
            ObjectProvider<EndpointAccessResolver> access,
            ObjectProvider<ParticipantSource> sources,
            ObjectProvider<IncomingBranches> incoming,
            Environment environment,
            ApplicationEventPublisher publisher) {
        SchemaInitialization branchTable = SchemaInitialization.of(
                environment, "distlock.txn.tcc.initialize-schema", SchemaInitialization.EMBEDDED);
        String readOnly = ReadOnlyEndpoint.hint("transactions", "POST", access);
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor(DaemonThreads.numbered("distlock-txn-endpoint-"));
        return new TransactionsEndpoint(
                new TransactionQueries(
                        engines,
                        new BranchArguments(
                                properties, sanitizers.orderedStream().toList()),
                        new TransactionDescriptions(engines, sources::orderedStream, branch -> Optional.ofNullable(
                                        incoming.getIfAvailable())
                                .flatMap(calls -> calls.handlerOf(branch))),
                        new BoundedQueries(threads, QUERY_TIMEOUT, System::nanoTime),
                        readOnly),
                new ForcedResolutions(InstantSource.system()),
                new LostLogResolution(sources::orderedStream, branchTable == SchemaInitialization.ALWAYS),
                new ForcedResolutionAudit(publisher));
    }
}
