package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.TargetClients;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;

/** Propagates transactions through the application's own {@code RestTemplate}, {@code RestClient} and builder beans. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass(RestClient.class)
@ConditionalOnBean(BranchCaller.class)
@ImportRuntimeHints(ClientRuntimeHints.class)
public final class HttpBranchClientBeansAutoConfiguration {

    @Bean
    static RestClientBeans httpBranchRestClientBeans(
            ObjectProvider<BranchCaller> caller,
            ObjectProvider<TargetClients> clients,
            ConfigurableListableBeanFactory beans) {
        RestClients.checkInternals();
        return new RestClientBeans(BranchInterceptor.of(caller, clients), beans);
    }

    /** For applications without Spring Boot's client module, which applies the customizers to groups. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestClientHttpServiceGroupConfigurer.class)
    static class Groups {

        @Bean
        RestClientHttpServiceGroupConfigurer httpBranchRestClientGroups(
                ObjectProvider<BranchCaller> caller, ObjectProvider<TargetClients> clients) {
            BranchInterceptor interceptor = BranchInterceptor.of(caller, clients);
            return groups -> groups.forEachClient((group, builder) -> RestClients.attach(builder, interceptor));
        }
    }
}
