package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.Idempotent;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.http.HttpStatus;
import org.springframework.security.authentication.ReactiveAuthenticationManager;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.web.reactive.EnableWebFluxSecurity;
import org.springframework.security.config.web.server.SecurityWebFiltersOrder;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.core.DefaultOAuth2AuthenticatedPrincipal;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.authentication.AuthenticationWebFilter;
import org.springframework.test.web.reactive.server.EntityExchangeResult;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.config.BlockingExecutionConfigurer;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.reactive.config.WebFluxConfigurer;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A WebFlux application with Spring Security, whose handlers call an idempotent method in different ways. It also runs on released builds, so
 * it uses only their API. A user is written as {@code subject@issuer}.
 */
@Configuration(proxyBeanMethods = false)
@EnableWebFlux
@EnableWebFluxSecurity
@Import({InvoiceApplication.Invoices.class, InvoiceApplication.Handlers.class})
class InvoiceApplication implements WebFluxConfigurer {

    static final String ANONYMOUS = "anonymous";
    static final Executor NEW_THREAD = new SimpleAsyncTaskExecutor();

    private static final String USER = "User";

    record Response(int status, String body) {}

    record Key(String id) {}

    record ExtendedKey(String id, boolean isExpress) {}

    static ReactiveWebApplicationContextRunner on(String url) {
        return new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        IdempotencyAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class))
                .withBean(DataSource.class, () -> DatabaseUrl.dataSource(url))
                .withUserConfiguration(InvoiceApplication.class)
                .withPropertyValues("distlock.initialize-schema=always", "distlock.txn.idempotency.enabled=true");
    }

    static Response post(ApplicationContext context, String path, String user) {
        EntityExchangeResult<String> result = WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .responseTimeout(TestTimeout.LIMIT)
                .build()
                .post()
                .uri(path)
                .header(USER, user)
                .exchange()
                .expectBody(String.class)
                .returnResult();
        return new Response(result.getStatus().value(), Objects.toString(result.getResponseBody()));
    }

    @Override
    public void configureBlockingExecution(BlockingExecutionConfigurer configurer) {
        configurer
                .setExecutor(new SimpleAsyncTaskExecutor())
                .setControllerMethodPredicate(
                        handler -> handler.getMethod().getName().equals("onExecutor"));
    }

    @Bean
    SecurityWebFilterChain security(ServerHttpSecurity http) {
        AuthenticationWebFilter login = new AuthenticationWebFilter((ReactiveAuthenticationManager) Mono::just);
        login.setServerAuthenticationConverter(
                exchange -> Mono.justOrEmpty(exchange.getRequest().getHeaders().getFirst(USER))
                        .filter(user -> !user.equals(ANONYMOUS))
                        .map(InvoiceApplication::authenticationOf));
        return http.csrf(ServerHttpSecurity.CsrfSpec::disable)
                .addFilterAt(login, SecurityWebFiltersOrder.AUTHENTICATION)
                .authorizeExchange(exchanges -> exchanges.anyExchange().permitAll())
                .build();
    }

    @Bean
    RouterFunction<ServerResponse> routes(Invoices invoices) {
        return RouterFunctions.route()
                .POST("/functional/{id}", request -> Mono.fromCallable(() -> invoices.issue(request.pathVariable("id")))
                        .subscribeOn(Schedulers.boundedElastic())
                        .flatMap(ServerResponse.ok()::bodyValue))
                .onError(IdempotencyKeyReusedException.class, (failure, request) -> ServerResponse.status(422)
                        .build())
                .build();
    }

    private static Authentication authenticationOf(String user) {
        String[] parts = user.split("@", 2);
        return new TestingAuthenticationToken(
                new DefaultOAuth2AuthenticatedPrincipal(Map.of("sub", parts[0], "iss", parts[1]), List.of()),
                "",
                List.of());
    }

    /** Each run has another result. */
    static class Invoices {

        @Idempotent(name = "issue", key = "#id")
        @Transactional
        public String issue(String id) {
            return UUID.randomUUID().toString();
        }

        @Idempotent(name = "issue-to", key = "#id")
        @Transactional
        public String issueTo(String id, @Nullable Principal user) {
            return UUID.randomUUID().toString();
        }

        @Idempotent(name = "issue-for", key = "#key", compare = "#amount")
        @Transactional
        public String issueFor(Object key, int amount) {
            return UUID.randomUUID().toString();
        }
    }

    @RestController
    static class Handlers {

        private final Invoices invoices;
        private final SimpleAsyncTaskExecutor decorated = new SimpleAsyncTaskExecutor();

        Handlers(Invoices invoices) {
            this.invoices = invoices;
            decorated.setTaskDecorator(new ContextPropagatingTaskDecorator());
        }

        @PostMapping("/direct/{id}")
        String direct(@PathVariable String id) {
            return invoices.issue(id);
        }

        @PostMapping("/executor/{id}")
        String onExecutor(@PathVariable String id) {
            return invoices.issue(id);
        }

        @PostMapping("/elastic/{id}")
        Mono<String> onScheduler(@PathVariable String id) {
            return Mono.fromCallable(() -> invoices.issue(id)).subscribeOn(Schedulers.boundedElastic());
        }

        @PostMapping("/after-future/{id}")
        Mono<String> afterFuture(@PathVariable String id) {
            return elsewhere(() -> id).map(invoices::issue);
        }

        @PostMapping("/decorated/{id}")
        CompletableFuture<String> onDecoratedExecutor(@PathVariable String id) {
            return CompletableFuture.supplyAsync(() -> invoices.issue(id), decorated);
        }

        @PostMapping("/future/{id}")
        Mono<String> inFuture(@PathVariable String id) {
            return elsewhere(() -> invoices.issue(id));
        }

        @PostMapping("/principal/{id}")
        Mono<String> inFutureWithPrincipal(@PathVariable String id, @Nullable Principal user) {
            return elsewhere(() -> invoices.issueTo(id, user));
        }

        @PostMapping("/key/{id}")
        String withKey(@PathVariable String id) {
            return invoices.issueFor(new Key(id), 1);
        }

        @PostMapping("/extended-key/{id}")
        String withExtendedKey(@PathVariable String id) {
            return invoices.issueFor(new ExtendedKey(id, false), 1);
        }

        @ExceptionHandler(IllegalArgumentException.class)
        @ResponseStatus(HttpStatus.INTERNAL_SERVER_ERROR)
        String rejected(IllegalArgumentException failure) {
            return String.valueOf(failure.getMessage());
        }

        private static Mono<String> elsewhere(Supplier<String> work) {
            return Mono.fromFuture(() -> CompletableFuture.supplyAsync(work, NEW_THREAD));
        }
    }
}
