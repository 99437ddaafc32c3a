package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;

/** Propagates transactions through the application's own {@code WebClient} and builder beans. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass(WebClient.class)
@ConditionalOnBean(BranchCaller.class)
public final class HttpBranchWebClientBeansAutoConfiguration {

    @Bean
    static WebClientBeans httpBranchWebClientBeans(ObjectProvider<BranchCaller> caller) {
        return new WebClientBeans(new BranchExchangeFilter(SingletonSupplier.of(() -> caller.getObject())::obtain));
    }

    /** Needs the coordinator, so that no thread of Reactor has to create it. */
    @Bean
    @Lazy(false)
    BlockingOrigin httpBranchBlockingOrigin(BranchCaller caller, TransactionCoordinator coordinator) {
        return BlockingOrigin.register(caller);
    }

    /** For applications without Spring Boot's client module, which applies the customizers to groups. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClientHttpServiceGroupConfigurer.class)
    static class Groups {

        @Bean
        WebClientHttpServiceGroupConfigurer httpBranchWebClientGroups(BranchCaller caller) {
            BranchExchangeFilter filter = new BranchExchangeFilter(() -> caller);
            return groups -> groups.forEachClient((group, builder) -> filter.addTo(builder));
        }
    }
}
