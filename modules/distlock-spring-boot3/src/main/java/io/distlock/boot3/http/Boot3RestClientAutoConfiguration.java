package io.distlock.boot3.http;

import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import io.distlock.txn.autoconfigure.http.OnSpecificBuilderCondition;
import io.distlock.txn.autoconfigure.http.TargetClients;
import io.distlock.txn.autoconfigure.http.client.BranchInterceptor;
import io.distlock.txn.autoconfigure.http.client.RestClients;
import io.distlock.txn.autoconfigure.http.client.RestTemplateGuard;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.web.client.RestClientCustomizer;
import org.springframework.boot.web.client.RestTemplateCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.client.RestClient;

/** Auto-configuration of transactions across services for {@code RestClient}, {@code RestTemplate} and HTTP services. */
@AutoConfiguration(afterName = "io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration")
@ConditionalOnClass({BranchCaller.class, RestClient.class, ClientHttpRequestFactoryBuilder.class})
@ConditionalOnBean(BranchCaller.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class Boot3RestClientAutoConfiguration {

    /** First, so that it sees the name of a service before a load balancer has made an address of it. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    RestClientCustomizer httpBranchRestClientCustomizer(
            ObjectProvider<BranchCaller> caller, ObjectProvider<TargetClients> clients) {
        BranchInterceptor interceptor = BranchInterceptor.of(caller, clients);
        return builder -> RestClients.attach(builder, interceptor);
    }

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    RestTemplateCustomizer httpBranchRestTemplateCustomizer(
            ObjectProvider<BranchCaller> caller, ObjectProvider<TargetClients> clients) {
        BranchInterceptor interceptor = BranchInterceptor.of(caller, clients);
        return template -> RestTemplateGuard.attach(template, interceptor);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RestTemplateBuilderBeans httpBranchRestTemplateBuilderBeans(
            ObjectProvider<BranchCaller> caller, ObjectProvider<TargetClients> clients) {
        return new RestTemplateBuilderBeans(BranchInterceptor.of(caller, clients));
    }

    /** Exists before most other beans, so it looks up the rest when it is needed. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RequestFactoryBuilderPostProcessor httpBranchRequestFactoryBuilders(
            ObjectProvider<TargetClients> clients, ConfigurableListableBeanFactory beans) {
        return new RequestFactoryBuilderPostProcessor(
                SingletonSupplier.of(() -> clients.getObject())::obtain, new DeclaredBeans(beans));
    }

    /** Spring Boot's builder classes are final, so the post-processor decorates this bean in place of one that is declared as such. */
    @Bean
    @Primary
    @Conditional(OnSpecificBuilderCondition.class)
    @SuppressWarnings("unchecked")
    ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> httpBranchRequestFactoryBuilder(
            ClientHttpRequestFactoryBuilder<?> builder) {
        return (ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory>) builder;
    }
}
