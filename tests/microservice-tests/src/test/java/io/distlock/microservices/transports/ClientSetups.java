package io.distlock.microservices.transports;

import feign.Client;
import feign.Feign;
import java.util.List;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.cloud.openfeign.clientconfig.FeignClientConfigurer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;

/** An initiating service that declares its clients in all the ways that Spring and Spring Cloud document. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@EnableFeignClients(clients = {ClientSetups.WithOwnBuilder.class, ClientSetups.WithoutParent.class})
@ImportHttpServices(group = "blocking", types = ClientSetups.BlockingService.class)
@ImportHttpServices(group = "reactive", types = ClientSetups.ReactiveService.class, clientType = ClientType.WEB_CLIENT)
@SuppressWarnings("removal") // RestTemplate
class ClientSetups {

    static final ClientHttpRequestInterceptor PASS = (request, body, execution) -> execution.execute(request, body);

    @Bean(defaultCandidate = false)
    RestTemplateBuilder templateBuilder() {
        return new RestTemplateBuilder();
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    RestTemplateBuilder balancedTemplateBuilder() {
        return new RestTemplateBuilder();
    }

    @Bean
    @LoadBalanced
    RestTemplate balancedTemplate() {
        return new RestTemplate();
    }

    @Bean
    RestTemplate emptiedTemplate() {
        return new RestTemplate();
    }

    @Bean
    Object templateUser(
            @Qualifier("balancedTemplate") RestTemplate balanced, @Qualifier("emptiedTemplate") RestTemplate emptied) {
        balanced.setInterceptors(List.of(PASS));
        emptied.setInterceptors(List.of());
        return new Object();
    }

    @Bean
    @Scope("prototype")
    RestTemplate prototypeTemplate() {
        return new RestTemplate();
    }

    @Bean
    @Lazy
    RestTemplate lazyTemplate() {
        return new RestTemplate();
    }

    @Bean
    @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    RestTemplate scopedTemplate() {
        return new RestTemplate();
    }

    @Bean
    @Lazy
    RestClient restClient() {
        return RestClient.create();
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    RestClient.Builder balancedRestClientBuilder() {
        return RestClient.builder();
    }

    @Bean
    @Scope("prototype")
    WebClient webClient() {
        return WebClient.create();
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    WebClient.Builder balancedWebClientBuilder() {
        return WebClient.builder();
    }

    @Bean
    RestClientHttpServiceGroupConfigurer groupInterceptors() {
        return groups -> groups.forEachClient((group, builder) -> builder.requestInterceptors(interceptors -> {
            interceptors.clear();
            interceptors.add(PASS);
        }));
    }

    @Bean
    @Scope("prototype")
    Feign.Builder ownFeignBuilder() {
        return Feign.builder();
    }

    interface BlockingService {

        @PostExchange("/calls/{id}")
        String record(@PathVariable String id);
    }

    interface ReactiveService extends BlockingService {}

    interface FeignCalls {

        @PostMapping("/calls/{id}")
        String record(@PathVariable String id);
    }

    @FeignClient(name = "stock", contextId = "own-builder", configuration = OwnBuilder.class)
    interface WithOwnBuilder extends FeignCalls {}

    @FeignClient(
            name = "other-name",
            url = "${distlock.txn.http.targets.stock.url}",
            configuration = NoInheritance.class)
    interface WithoutParent extends FeignCalls {}

    static class OwnBuilder {

        @Bean
        @Scope("prototype")
        Feign.Builder feignBuilder() {
            return Feign.builder();
        }
    }

    static class NoInheritance {

        @Bean
        FeignClientConfigurer configurer() {
            return new FeignClientConfigurer() {
                @Override
                public boolean inheritParentConfiguration() {
                    return false;
                }
            };
        }

        @Bean
        Client client() {
            return new feign.DefaultClient(null, null);
        }
    }
}
