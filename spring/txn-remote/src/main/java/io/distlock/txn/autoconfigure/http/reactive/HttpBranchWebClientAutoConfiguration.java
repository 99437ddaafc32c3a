package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.OnSpecificBuilderCondition;
import io.distlock.txn.autoconfigure.http.TargetClients;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.webclient.WebClientCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.util.function.SingletonSupplier;

/** Auto-configuration of transactions across services for {@code WebClient}, and HTTP services made with it. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass({WebClientCustomizer.class, ClientHttpConnectorBuilder.class})
@ConditionalOnBean(BranchCaller.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class HttpBranchWebClientAutoConfiguration {

    /** First, so that it sees the name of a service before a load balancer has made an address of it. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    WebClientCustomizer httpBranchWebClientCustomizer(BranchCaller caller) {
        return new BranchExchangeFilter(() -> caller)::addTo;
    }

    /** Exists before most other beans, so it looks up the rest when it is needed. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConnectorBuilderPostProcessor httpBranchConnectorBuilders(
            ObjectProvider<TargetClients> clients, ConfigurableListableBeanFactory beans) {
        return new ConnectorBuilderPostProcessor(
                SingletonSupplier.of(() -> clients.getObject())::obtain, new DeclaredBeans(beans));
    }

    /** Spring Boot's builder classes are final, so the post-processor decorates this bean in place of one that is declared as such. */
    @Bean
    @Primary
    @Conditional(OnSpecificBuilderCondition.class)
    @SuppressWarnings("unchecked")
    ClientHttpConnectorBuilder<ClientHttpConnector> httpBranchConnectorBuilder(ClientHttpConnectorBuilder<?> builder) {
        return (ClientHttpConnectorBuilder<ClientHttpConnector>) builder;
    }
}
