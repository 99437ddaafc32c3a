package io.distlock.txn.autoconfigure.http;

import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.CallableServices;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.database.LocalXaBranches;
import io.distlock.txn.autoconfigure.incoming.BranchWatcher;
import io.distlock.txn.autoconfigure.incoming.CallSupport;
import io.distlock.txn.autoconfigure.incoming.CallWarnings;
import io.distlock.txn.autoconfigure.incoming.DependentCalls;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import io.distlock.txn.remote.OutgoingCalls;
import io.distlock.txn.remote.RemoteKeys;
import io.distlock.txn.remote.RemoteRuntime;
import io.distlock.txn.transport.CommandSender;
import io.distlock.txn.transport.ServiceBranches;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.DependsOn;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Auto-configuration of transactions across services: what is common to all clients and servers. Only where it is switched on. */
@AutoConfiguration(after = DistributedTransactionAdviceAutoConfiguration.class)
@Conditional(OnRemoteBranchesCondition.class)
@ConditionalOnBean(TransactionEngines.class)
@EnableConfigurationProperties(HttpBranchProperties.class)
public final class HttpBranchAutoConfiguration {

    @Bean
    HttpBranchSettings httpBranchSettings(
            HttpBranchProperties properties,
            DistributedTransactionProperties common,
            Environment environment,
            BeanFactory beans) {
        HttpBranchProperties merged = properties.including(common);
        TargetSpellingCheck.run(merged, ApplicationProblems.of(beans));
        return HttpBranchSettings.of(merged, environment.getProperty("spring.application.name"));
    }

    @Bean
    CallableServices httpBranchCallees(HttpBranchSettings settings) {
        return new CallableServices(
                settings.options().service(), settings.keysOf().keySet());
    }

    @Bean
    TargetClients httpBranchClients(
            HttpBranchSettings settings,
            ObjectProvider<SslBundles> bundles,
            Environment environment,
            BeanFactory beans) {
        TargetClients clients = new TargetClients(
                bundles::getIfAvailable,
                environment.getProperty("spring.http.clients.ssl.bundle"),
                ApplicationProblems.of(beans));
        settings.targets().all().forEach(clients::requireSslBundle);
        return clients;
    }

    @Bean
    @ConditionalOnMissingBean
    HttpParticipants httpParticipants(
            HttpBranchSettings settings,
            TargetClients clients,
            ObjectProvider<TargetAddresses> addresses,
            ObjectProvider<OrderTracing> tracing,
            ObjectProvider<CommandSender> senders,
            PlainTextWarning plainText) {
        SingletonSupplier<TargetAddresses> resolver =
                SingletonSupplier.of(() -> addresses.getIfAvailable(() -> (name, configured) -> configured));
        SingletonSupplier<OrderTracing> tracer =
                SingletonSupplier.of(() -> tracing.getIfAvailable(() -> OrderTracing.NONE));
        HttpOrders orders = new HttpOrders(
                settings.targets(),
                clients,
                resolver::obtain,
                (target, order, sender) -> tracer.obtain().trace(target, order, sender),
                plainText);
        return new HttpParticipants(runtimes(settings), new RoutedCommands(settings.targets(), once(senders), orders));
    }

    @Bean
    PlainTextWarning httpBranchPlainTextWarning(
            HttpBranchSettings settings, HttpBranchProperties properties, BeanFactory beans) {
        return new PlainTextWarning(
                settings.options().service(), properties.encryptedNetwork(), ApplicationProblems.of(beans));
    }

    /** The addresses that discovery or another transport provides are checked when they respond. */
    @Bean
    SmartInitializingSingleton httpBranchPlainTextCheck(
            HttpBranchSettings settings,
            PlainTextWarning plainText,
            ObjectProvider<TargetAddresses> addresses,
            ObjectProvider<CommandSender> senders) {
        Predicate<HttpTarget> discovered = target ->
                target.base().getPort() < 0 && addresses.stream().findAny().isPresent();
        Predicate<HttpTarget> otherTransport = target ->
                target.isAddressedByName() && senders.stream().anyMatch(sender -> sender.reaches(target.name()));
        return () -> plainText.configured(settings.targets().all().stream()
                .filter(discovered.or(otherTransport).negate())
                .toList());
    }

    @Bean
    ServiceLogs httpBranchServiceLogs(
            HttpParticipants services, HttpBranchSettings settings, DistributedTransactionProperties properties) {
        return new ServiceLogs(
                services, settings.options().service(), properties.log().scope());
    }

    @Bean
    LogServerCheck httpBranchLogServerCheck(
            ServiceLogs logs, ConfigurableListableBeanFactory beans, Environment environment) {
        return new LogServerCheck(logs, beans, environment);
    }

    @Bean
    BranchWatcher httpBranchWatcher(DistributedTransactionProperties properties) {
        return new BranchWatcher(properties.shutdownTimeout());
    }

    @Bean
    @DependsOn("httpBranchWatcher") // stops first, so that its wait overlaps the blocking one of the watcher
    PreparedCallsShutdown httpBranchShutdown(IncomingBranches incoming, DistributedTransactionProperties properties) {
        return new PreparedCallsShutdown(incoming::completingBranches, properties.shutdownTimeout());
    }

    @Bean
    ClientSetupCheck httpBranchClientSetupCheck(HttpBranchSettings settings, ConfigurableListableBeanFactory beans) {
        return new ClientSetupCheck(settings.targets(), beans);
    }

    @Bean
    DependentCalls httpBranchDependentCalls(HttpBranchSettings settings, BeanFactory beans) {
        return new DependentCalls(settings.options().service(), ApplicationProblems.of(beans));
    }

    @Bean
    @ConditionalOnMissingBean
    ServiceBranches distlockServiceBranches(BranchCaller caller, IncomingBranches incoming) {
        return new ConfiguredServiceBranches(caller, incoming);
    }

    @Bean
    ServiceNames httpBranchServiceNames(
            HttpBranchProperties properties,
            DistributedTransactionProperties common,
            ObjectProvider<TargetInstances> instances,
            Environment environment) {
        return new ServiceNames(common.independentServices(), properties.targets(), lazy(instances), environment);
    }

    @Bean
    ProtocolProbe httpBranchProtocolProbe(
            ServiceLogs logs,
            HttpParticipants services,
            ObjectProvider<TargetAddresses> addresses,
            TargetClients clients) {
        return new ProtocolProbe(
                logs.client()::protocolProbes,
                target ->
                        services.orders() instanceof RoutedCommands routed ? routed.senderOf(target) : Optional.empty(),
                () -> addresses.getIfAvailable(() -> (name, configured) -> configured),
                clients);
    }

    @Bean
    @ConditionalOnMissingBean
    BranchCaller httpBranchCaller(
            HttpBranchSettings settings,
            ServiceNames names,
            ProtocolProbe probe,
            TargetClients clients,
            ObjectProvider<TransactionCoordinator> coordinator,
            DependentCalls dependentCalls,
            ObjectProvider<TargetInstances> instances,
            ObjectProvider<CallGuard> guards,
            ObjectProvider<CallListener> listeners) {
        Map<String, BranchCaller.Callee> callees = new HashMap<>();
        runtimes(settings).forEach((name, runtime) -> {
            HttpTarget target = settings.targets().named(name);
            boolean isSelf = name.equalsIgnoreCase(settings.options().service());
            ProtocolSupport support = new ProtocolSupport(
                    (path, everyInstance) -> isSelf && !everyInstance
                            ? ProtocolProbe.Result.PRESENT
                            : probe.run(target, path, everyInstance),
                    target.probesFirst(),
                    clients.waiters(),
                    System::nanoTime);
            callees.put(name, new BranchCaller.Callee(new OutgoingCalls(runtime), support));
        });
        return new BranchCaller(
                settings.targets(),
                lazy(instances),
                names,
                callees,
                SingletonSupplier.of(() -> coordinator.getObject())::obtain,
                once(guards),
                once(listeners),
                dependentCalls,
                System::nanoTime);
    }

    @Bean
    @ConditionalOnMissingBean
    IncomingBranches incomingHttpBranches(
            HttpBranchSettings settings,
            ObjectProvider<TransactionEngines> engines,
            ObjectProvider<SpringTransactionCoordinator> coordinator,
            ObjectProvider<LocalXaBranches> xa,
            BranchWatcher watcher,
            ServiceLogs logs,
            DependentCalls dependentCalls,
            ConfigurableListableBeanFactory beans,
            ObjectProvider<CallListener> listeners) {
        SingletonSupplier<Boolean> hasRouter =
                SingletonSupplier.of(() -> Stream.of(beans.getBeanNamesForType(DataSource.class))
                        .anyMatch(name -> DataSourceKind.of(name, beans) == DataSourceKind.ROUTING));
        Supplier<List<CallListener>> observers = once(listeners);
        return new IncomingBranches(
                runtime(settings.keys()),
                settings.options(),
                engines::getObject,
                new CallSupport(
                        SingletonSupplier.of(() -> coordinator.getObject().manager())::obtain,
                        SingletonSupplier.of(() -> Optional.ofNullable(xa.getIfAvailable()))::obtain,
                        watcher,
                        new CallWarnings(hasRouter::obtain),
                        dependentCalls),
                logs.client(),
                status -> observers.get().forEach(listener -> listener.refused(status)));
    }

    private static TargetInstances lazy(ObjectProvider<TargetInstances> instances) {
        return service -> instances.getIfAvailable(() -> TargetInstances.NONE).of(service);
    }

    /** Looks the beans up at first use, and not for every call. */
    private static <T> Supplier<List<T>> once(ObjectProvider<T> beans) {
        return SingletonSupplier.of(() -> beans.orderedStream().toList())::obtain;
    }

    private static Map<String, RemoteRuntime> runtimes(HttpBranchSettings settings) {
        Map<String, RemoteRuntime> runtimes = new HashMap<>();
        settings.keysOf().forEach((target, keys) -> runtimes.put(target, runtime(keys)));
        return Map.copyOf(runtimes);
    }

    private static RemoteRuntime runtime(RemoteKeys keys) {
        return new RemoteRuntime(keys, InstantSource.system(), System::nanoTime, new SecureRandom());
    }
}
