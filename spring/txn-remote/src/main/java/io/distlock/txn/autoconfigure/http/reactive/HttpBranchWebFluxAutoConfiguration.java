package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.HttpBranchProperties;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.reactive.DispatcherHandler;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.reactive.HandlerResultHandler;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;

/** Auto-configuration of the filter that takes in transactions of other services, in applications with WebFlux. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass({WebFilter.class, DispatcherHandler.class})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnBean(IncomingBranches.class)
public final class HttpBranchWebFluxAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    BranchWebFilter httpBranchWebFilter(
            IncomingBranches branches, HttpBranchThreads threads, HttpBranchProperties properties, BeanFactory beans) {
        HttpBranchProperties.Server server = properties.server();
        return new BranchWebFilter(
                branches,
                threads,
                SingletonSupplier.of(() -> codecs(beans))::obtain,
                new BranchWebFilter.Limits(
                        (int) server.maxRequestSize().toBytes(),
                        (int) server.maxResponseSize().toBytes(),
                        server.filterOrder()));
    }

    /** Those that Spring gives to the server's own exchanges. */
    private static ServerCodecConfigurer codecs(BeanFactory beans) {
        String name = WebHttpHandlerBuilder.SERVER_CODEC_CONFIGURER_BEAN_NAME;
        return beans.containsBean(name)
                ? beans.getBean(name, ServerCodecConfigurer.class)
                : ServerCodecConfigurer.create();
    }

    @Bean
    BranchThreadConfigurer httpBranchThreadConfigurer(ApplicationContext context) {
        return new BranchThreadConfigurer(context);
    }

    @Bean
    BranchResultHandler httpBranchResultHandler(ObjectProvider<HandlerResultHandler> handlers) {
        return new BranchResultHandler(handlers);
    }

    @Bean
    HandlerPublishers httpBranchHandlerPublishers(ObjectProvider<HandlerAdapter> adapters) {
        return new HandlerPublishers(adapters);
    }

    /** Comes last, because other filters, such as Spring Security's, can continue on another thread. */
    @Bean
    @Order(Ordered.LOWEST_PRECEDENCE)
    WebFilter httpBranchThreadFilter() {
        return BranchThread::dispatch;
    }

    @Bean(destroyMethod = "close")
    HttpBranchThreads httpBranchThreads(HttpBranchProperties properties) {
        return HttpBranchThreads.of(properties.server());
    }
}
