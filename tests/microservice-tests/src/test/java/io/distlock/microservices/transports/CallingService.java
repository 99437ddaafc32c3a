package io.distlock.microservices.transports;

import com.google.protobuf.StringValue;
import io.distlock.microservices.RecordingService;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.transport.ServiceBranches;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import java.net.URL;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.ImportHttpServices;

/** An initiating service with every kind of client, declared as Spring Cloud applications declare them. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@EnableFeignClients(
        clients = {
            CallingService.Stock.class,
            CallingService.ThirdParty.class,
            CallingService.StockByUrl.class,
            CallingService.StockInstance.class
        })
@ImportHttpServices(group = "stock", types = CallingService.StockExchange.class)
@Import({CallingService.Fallback.class, CallingService.Separate.class, InProcessTransport.class})
@SuppressWarnings("removal") // RestTemplate
class CallingService {

    private static final String URL = "http://stock/calls/{id}";

    @Bean
    @LoadBalanced
    RestTemplate restTemplate() {
        return new RestTemplate();
    }

    @Bean
    @LoadBalanced
    RestClient.Builder restClientBuilder() {
        return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClientBuilder() {
        return WebClient.builder();
    }

    @Bean
    Channel accountChannel(GrpcChannelFactory channels) {
        return channels.createChannel("account");
    }

    /** The ways to call a {@link RecordingService}. */
    enum Client {
        FEIGN,
        REST_TEMPLATE,
        REST_CLIENT,
        WEB_CLIENT,
        HTTP_SERVICE,
        CIRCUIT_BREAKER,
        EXECUTOR,
        IN_PROCESS,
        GRPC;

        String service() {
            return this == GRPC ? "account" : "stock";
        }

        @Nullable
        String call(ApplicationContext beans, String id) {
            return switch (this) {
                case FEIGN -> beans.getBean(Stock.class).record(id);
                case REST_TEMPLATE -> beans.getBean(RestTemplate.class).postForObject(URL, null, String.class, id);
                case REST_CLIENT ->
                    beans.getBean(RestClient.Builder.class)
                            .build()
                            .post()
                            .uri(URL, id)
                            .retrieve()
                            .body(String.class);
                case WEB_CLIENT ->
                    beans.getBean(WebClient.Builder.class)
                            .build()
                            .post()
                            .uri(URL, id)
                            .retrieve()
                            .bodyToMono(String.class)
                            .block();
                case HTTP_SERVICE -> beans.getBean(StockExchange.class).record(id);
                case CIRCUIT_BREAKER ->
                    beans.getBean(CircuitBreakerFactory.class).create("manual").run(() -> REST_CLIENT.call(beans, id));
                case EXECUTOR ->
                    CompletableFuture.supplyAsync(
                                    () -> FEIGN.call(beans, id),
                                    beans.getBean(TransactionCoordinator.class)
                                            .propagating(task -> new Thread(task).start()))
                            .join();
                case IN_PROCESS ->
                    beans.getBean(InProcessTransport.class).record(beans.getBean(ServiceBranches.class), id);
                case GRPC ->
                    ClientCalls.blockingUnaryCall(
                                    beans.getBean(Channel.class),
                                    RecordingService.UNARY,
                                    CallOptions.DEFAULT,
                                    StringValue.of(id))
                            .getValue();
            };
        }
    }

    @FeignClient(name = "stock", fallback = Fallback.class)
    interface Stock {

        @PostMapping("/calls/{id}")
        String record(@PathVariable String id);
    }

    @FeignClient(name = "third-party", url = "${third-party.url}", fallback = Fallback.class)
    interface ThirdParty {

        @PostMapping("/calls/{id}")
        String record(@PathVariable String id);
    }

    /** Has the name of a target, but not its address. */
    @FeignClient(name = "stock", contextId = "stock-by-url", url = "${third-party.url}")
    interface StockByUrl {

        @PostMapping("/calls/{id}")
        String record(@PathVariable String id);
    }

    /** Has its own name, and the address that the registry lists for an instance of a target. */
    @FeignClient(name = "stock-client", url = "${stock-instance.url}")
    interface StockInstance {

        @PostMapping("/calls/{id}")
        String record(@PathVariable String id);
    }

    interface StockExchange {

        @PostExchange("/calls/{id}")
        String record(@PathVariable String id);
    }

    static class Separate {

        private final ApplicationContext beans;

        Separate(ApplicationContext beans) {
            this.beans = beans;
        }

        @DistributedTransaction(propagation = Propagation.REQUIRES_NEW)
        public @Nullable String call(Client client, String id) {
            return client.call(beans, id);
        }

        @DistributedTransaction(writesTo = "${writes-to:}")
        public void callRequiringBoth(List<Client> clients, String id) {
            clients.forEach(client -> client.call(beans, id));
        }
    }

    static class Fallback implements Stock, ThirdParty {

        @Override
        public String record(String id) {
            return "fallback";
        }
    }
}
