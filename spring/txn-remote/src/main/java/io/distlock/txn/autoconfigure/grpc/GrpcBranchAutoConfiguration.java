package io.distlock.txn.autoconfigure.grpc;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.ReloadingSslBundle;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.PlainTextWarning;
import io.distlock.txn.transport.CommandSender;
import io.distlock.txn.transport.ServiceBranches;
import io.grpc.BindableService;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.stub.ClientCalls;
import java.util.Map;
import java.util.Set;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/** Propagates transactions through the unary calls of Spring gRPC clients and servers. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass({GrpcChannelFactory.class, ClientCalls.class})
@ConditionalOnBean(BranchCaller.class)
public final class GrpcBranchAutoConfiguration {

    @Bean
    <T extends ManagedChannelBuilder<T>> GrpcChannelBuilderCustomizer<T> grpcBranchChannelCustomizer(
            ServiceBranches branches) {
        return (channel, builder) -> builder.intercept(new BranchClientInterceptor(channel, branches));
    }

    @Bean
    CommandSender grpcBranchCommandSender(
            ObjectProvider<GrpcChannelFactory> channels,
            PlainTextWarning warning,
            ObjectProvider<SslBundles> bundles,
            Environment environment,
            BeanFactory beans) {
        Set<String> names = Binder.get(environment)
                .bind("spring.grpc.client.channel", Bindable.mapOf(String.class, Object.class))
                .orElseGet(Map::of)
                .keySet();
        GrpcCommandSender sender =
                new GrpcCommandSender(names, name -> CommandChannel.create(channels.getObject(), name)
                        .with(new PlainTextDetector(name, warning)));
        for (String name : names) {
            String bundle = Binder.get(environment)
                    .bind(
                            ConfigurationPropertyName.adapt("spring.grpc.client.channel." + name + ".ssl.bundle", '.'),
                            Bindable.of(String.class))
                    .orElse(null);
            ReloadingSslBundle.find(bundles.getIfUnique(), bundle)
                    .ifPresent(found -> found.onUpdate(updated -> {
                        sender.replaceChannel(name);
                        ApplicationProblems.of(beans)
                                .report(CallProblem.GRPC_CERTIFICATES, String.valueOf(bundle), name);
                    }));
        }
        return sender;
    }

    /** Only beside the application's own services: a service bean makes Spring Boot start a gRPC server. */
    @Bean
    @ConditionalOnBean(BindableService.class)
    BindableService grpcBranchCommandService(ServiceBranches branches) {
        return new CommandService(branches)::definition;
    }

    /** The interceptor that a server builder gets last runs first, before the global ones and those of a service. */
    @Bean
    @Order(Ordered.LOWEST_PRECEDENCE)
    <T extends ServerBuilder<T>> ServerBuilderCustomizer<T> grpcBranchCommandCustomizer(ServiceBranches branches) {
        return builder -> builder.intercept(new CommandService(branches));
    }

    /** Comes first, so that executors which the application's own customizers set remain in effect. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    @ConditionalOnBean(type = CommandExecutorCustomizer.PROVIDER)
    @RegisterReflection(
            classNames = CommandExecutorCustomizer.PROVIDER,
            memberCategories = MemberCategory.INVOKE_PUBLIC_METHODS)
    <T extends ServerBuilder<T>> CommandExecutorCustomizer<T> grpcBranchCommandExecutorCustomizer(BeanFactory beans) {
        return new CommandExecutorCustomizer<>(beans);
    }

    @Bean
    @GlobalServerInterceptor
    @Order(Ordered.HIGHEST_PRECEDENCE)
    ServerInterceptor grpcBranchServerInterceptor(ServiceBranches branches) {
        return new BranchServerInterceptor(branches, new CommandService(branches));
    }
}
