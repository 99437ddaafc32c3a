package io.distlock.microservices.transports;

import static io.distlock.microservices.transports.ClientSetups.PASS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import feign.Client;
import feign.Feign;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.RecordingService;
import io.distlock.microservices.transports.ClientSetups.FeignCalls;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.cloud.openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.support.SpringMvcContract;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import org.springframework.web.service.registry.HttpServiceProxyRegistry;

/** A call is one branch of the transaction, however its client was built or changed. */
@SuppressWarnings("removal") // RestTemplate
class ClientSetupsIT {

    private static final String BALANCED = "http://stock";

    private static Cluster cluster;
    private static ConfigurableApplicationContext order;
    private static String direct;

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("stock");
        direct = Cluster.address(cluster.start("stock", RecordingService.class)).toString();
        order = cluster.start(
                "order",
                ClientSetups.class,
                "distlock.txn.http.targets.stock.url=" + direct,
                "spring.http.serviceclient.blocking.base-url=" + direct,
                "spring.http.serviceclient.reactive.base-url=" + direct);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static Stream<Arguments> restTemplates() {
        return Stream.of(
                template("Boot's builder", direct, () -> bootTemplates().build()),
                template("builder with interceptors", direct, () -> bootTemplates()
                        .interceptors(PASS)
                        .build()),
                template("builder with customizers", direct, () -> bootTemplates()
                        .customizers(template -> {})
                        .build()),
                template("builder with a request factory", direct, () -> bootTemplates()
                        .requestFactory(SimpleClientHttpRequestFactory::new)
                        .build()),
                template("builder configures a template", direct, () -> bootTemplates()
                        .configure(new RestTemplate())),
                template("builder bean", direct, () -> order.getBean("templateBuilder", RestTemplateBuilder.class)
                        .build()),
                template("load-balanced builder bean", BALANCED, () -> order.getBean(
                                "balancedTemplateBuilder", RestTemplateBuilder.class)
                        .build()),
                template("setInterceptors at startup", BALANCED, () -> template("balancedTemplate")),
                template("interceptors emptied at startup", direct, () -> template("emptiedTemplate")),
                template("lazy bean", direct, () -> template("lazyTemplate")),
                template("scoped bean", direct, () -> template("scopedTemplate")),
                template("setInterceptors on a prototype", direct, () -> {
                    RestTemplate template = template("prototypeTemplate");
                    template.setInterceptors(List.of(PASS));
                    return template;
                }),
                template("setInterceptors after build", direct, () -> {
                    RestTemplate template = bootTemplates().build();
                    template.setInterceptors(List.of(PASS));
                    return template;
                }),
                template("setRequestFactory", direct, () -> {
                    RestTemplate template = template("prototypeTemplate");
                    template.setRequestFactory(new SimpleClientHttpRequestFactory());
                    return template;
                }));
    }

    static Stream<Arguments> restClients() {
        return Stream.of(
                rest("Boot's builder", direct, ClientSetupsIT::bootRest),
                rest("clone", direct, () -> bootRest().clone()),
                rest("mutate", direct, () -> bootRest().build().mutate().requestInterceptor(PASS)),
                rest("requestFactory", direct, () -> bootRest().requestFactory(new SimpleClientHttpRequestFactory())),
                rest("bufferContent", direct, () -> bootRest().bufferContent((uri, method) -> true)),
                rest("interceptors cleared", direct, () -> bootRest().requestInterceptors(List::clear)),
                rest("configurer", direct, () -> order.getBean(RestClientBuilderConfigurer.class)
                        .configure(RestClient.builder())),
                rest("from a template", direct, () -> RestClient.builder(template("prototypeTemplate"))),
                rest("lazy bean", direct, () -> order.getBean(RestClient.class).mutate()),
                rest(
                        "load-balanced builder bean",
                        BALANCED,
                        () -> order.getBean("balancedRestClientBuilder", RestClient.Builder.class)));
    }

    static Stream<Arguments> webClients() {
        return Stream.of(
                web("Boot's builder", direct, ClientSetupsIT::bootWeb),
                web("mutate", direct, () -> bootWeb()
                        .build()
                        .mutate()
                        .filters(filters -> filters.add(0, (request, next) -> next.exchange(request)))),
                web("clientConnector", direct, () -> bootWeb().clientConnector(new JdkClientHttpConnector())),
                web("defaultRequest", direct, () -> bootWeb().defaultRequest(request -> request.header("A", "b"))),
                web("prototype bean", direct, () -> order.getBean(WebClient.class)
                        .mutate()),
                web(
                        "load-balanced builder bean",
                        BALANCED,
                        () -> order.getBean("balancedWebClientBuilder", WebClient.Builder.class)));
    }

    static Stream<Arguments> interfaces() {
        return Stream.of(
                setup("RestClient group", id -> order.getBean(HttpServiceProxyRegistry.class)
                        .getClient("blocking", ClientSetups.BlockingService.class)
                        .record(id)),
                setup("WebClient group", id -> order.getBean(ClientSetups.ReactiveService.class)
                        .record(id)),
                setup("HttpServiceProxyFactory", id -> HttpServiceProxyFactory.builderFor(RestClientAdapter.create(
                                bootRest().baseUrl(direct).build()))
                        .build()
                        .createClient(ClientSetups.BlockingService.class)
                        .record(id)),
                feign("builder in its configuration", () -> order.getBean(ClientSetups.WithOwnBuilder.class)),
                feign("no inherited configuration", () -> order.getBean(ClientSetups.WithoutParent.class)),
                feign("FeignClientBuilder", () -> new FeignClientBuilder(order)
                        .forType(FeignCalls.class, "stock")
                        .build()),
                feign("Client bean", () -> manual(Feign.builder().client(order.getBean(Client.class)), BALANCED)),
                feign("builder bean", () -> manual(order.getBean(Feign.Builder.class), direct)),
                feign(
                        "builder bean and Client bean",
                        () -> manual(
                                order.getBean(Feign.Builder.class).client(order.getBean(Client.class)), BALANCED)));
    }

    @ParameterizedTest
    @MethodSource({"restTemplates", "restClients", "webClients", "interfaces"})
    void callFollowsTheOutcome(Consumer<String> call) throws Exception {
        String id = UUID.randomUUID().toString();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> {
                    call.accept("undone" + id);
                    throw new IllegalStateException("order failed");
                }))
                .hasMessage("order failed");
        Cluster.inTransaction(order, () -> call.accept("kept" + id));
        call.accept("alone" + id);

        cluster.awaitNothingPrepared();
        assertThat(cluster.jdbc("stock")
                        .sql("SELECT id FROM calls WHERE id LIKE ?")
                        .param("%" + id)
                        .query(String.class)
                        .list())
                .containsExactlyInAnyOrder("kept" + id, "alone" + id);
    }

    @Test
    void feignClientBeanKeepsItsType() {
        assertThat(order.getBean(Client.class)).isInstanceOf(RetryableFeignBlockingLoadBalancerClient.class);
    }

    private static Arguments template(String name, String base, Supplier<RestTemplate> template) {
        return setup("RestTemplate: " + name, id -> template.get().postForLocation(base + "/calls/" + id, null));
    }

    private static RestTemplate template(String bean) {
        return order.getBean(bean, RestTemplate.class);
    }

    private static Arguments rest(String name, String base, Supplier<RestClient.Builder> builder) {
        return setup("RestClient: " + name, id -> builder.get()
                .build()
                .post()
                .uri(base + "/calls/" + id)
                .retrieve()
                .toBodilessEntity());
    }

    private static Arguments web(String name, String base, Supplier<WebClient.Builder> builder) {
        return setup("WebClient: " + name, id -> builder.get()
                .build()
                .post()
                .uri(base + "/calls/" + id)
                .retrieve()
                .toBodilessEntity()
                .block());
    }

    private static Arguments feign(String name, Supplier<FeignCalls> client) {
        return setup("Feign: " + name, id -> client.get().record(id));
    }

    private static Arguments setup(String name, Consumer<String> call) {
        return argumentSet(name, call);
    }

    private static FeignCalls manual(Feign.Builder builder, String base) {
        return builder.contract(new SpringMvcContract()).target(FeignCalls.class, base);
    }

    private static RestTemplateBuilder bootTemplates() {
        return order.getBean("restTemplateBuilder", RestTemplateBuilder.class);
    }

    private static RestClient.Builder bootRest() {
        return order.getBean("restClientBuilder", RestClient.Builder.class);
    }

    private static WebClient.Builder bootWeb() {
        return order.getBean("webClientBuilder", WebClient.Builder.class);
    }
}
