package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.http.CallGuard;
import io.distlock.txn.autoconfigure.http.client.ClientApplication.Client;
import io.distlock.txn.autoconfigure.http.client.StubServer.Received;
import io.distlock.txn.autoconfigure.tcc.DistributedTransactionTccAutoConfiguration;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;
import reactor.core.scheduler.Schedulers;

/** A call that can survive a rollback joins the transaction or is rejected. */
@SuppressWarnings("removal") // RestTemplate
class EscapingCallTests {

    private static final String WARNING = "a rollback does not undo that call";

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final StubServer other = StubServer.plain();

    @AutoClose
    private final Warnings warnings = new Warnings();

    @ParameterizedTest
    @EnumSource
    void unsafeRequestToAnUnlistedAddressIsNotSent(Client client) {
        calling(stock).run(context -> assertThat(
                        inTransaction(context, client.post(context, other.url() + "/debit?token=hidden")))
                .hasMessageContainingAll(
                        CallProblem.UNLISTED_ADDRESS.tag(), "Transaction 'order' sends POST to " + other.url())
                .hasMessageNotContaining("hidden"));

        assertThat(other.requests("/")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void afterCommitCallbackMayCallAnyAddress(Client client) {
        calling(stock).run(context -> assertThat(inTransaction(
                        context,
                        () -> TransactionSynchronizationManager.registerSynchronization(
                                new TransactionSynchronization() {
                                    @Override
                                    public void afterCommit() {
                                        client.post(context, other.url()).run();
                                    }
                                })))
                .isNull());

        assertThat(other.requests("/")).hasSize(1);
    }

    @Test
    void transactionThatTheApplicationBindsItselfRejectsItToo() {
        calling(stock).run(context -> {
            TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);
            RestClient client = context.getBean(RestClient.Builder.class).build();
            Transaction transaction = coordinator.begin(ORDER);

            try (TransactionCoordinator.Scope bound = coordinator.bind(transaction)) {
                assertThatThrownBy(
                                () -> client.post().uri(other.url()).retrieve().toBodilessEntity())
                        .hasStackTraceContaining(CallProblem.UNLISTED_ADDRESS.tag());
            }

            assertThat(transaction.commit()).isInstanceOf(Outcome.RolledBack.class);
        });

        assertThat(other.requests("/")).isEmpty();
    }

    @Test
    void safeRequestsAndRequestsOutsideATransactionDoNotWarn() {
        calling(stock).run(context -> {
            RestClient client = context.getBean(RestClient.Builder.class).build();

            client.post().uri(other.url()).retrieve().toBodilessEntity();
            inTransaction(
                    context, () -> client.get().uri(other.url()).retrieve().toBodilessEntity());
        });

        assertThat(other.requests("/")).hasSize(2);
        assertThat(warnings.text()).doesNotContain(WARNING);
    }

    @Test
    void stepMayCallAnyAddress() {
        calling(stock)
                .withConfiguration(AutoConfigurations.of(
                        DataSourceTransactionManagerAutoConfiguration.class,
                        DistributedTransactionTccAutoConfiguration.class))
                .withBean(
                        DataSource.class, () -> JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "sa", ""))
                .withBean(Payments.class)
                .run(context -> {
                    Payments payments = context.getBean(Payments.class);
                    WebClient client = context.getBean(WebClient.Builder.class).build();
                    payments.chargeWith(() -> {
                        Client.REST_CLIENT.post(context, other.url()).run();
                        return client.post()
                                .uri(other.url())
                                .retrieve()
                                .toBodilessEntity()
                                .subscribeOn(Schedulers.boundedElastic())
                                .block(TestTimeout.LIMIT);
                    });

                    assertThat(inTransaction(context, () -> payments.charge("1")))
                            .isNull();
                });

        assertThat(other.requests("/")).hasSize(2);
        assertThat(warnings.text()).doesNotContain(WARNING);
    }

    @Test
    void callThroughATemplateWhoseInterceptorsWereJustRemovedIsReported() {
        calling(stock).run(context -> {
            RestTemplate template = context.getBean(RestTemplateBuilder.class).build();
            template.setInterceptors(List.of());

            assertThat(inTransaction(context, () -> template.postForLocation(stock.url() + "/take", null)))
                    .hasMessageContainingAll(CallProblem.INTERCEPTOR_REMOVED.tag(), "setInterceptors");
        });

        assertThat(stock.requests("/take")).isEmpty();
    }

    @Test
    void callToAnUnlistedServiceIsNotSent() {
        calling(stock).run(context -> assertThat(inTransaction(context, () -> callIds(context)))
                .hasMessageContainingAll(
                        CallProblem.UNLISTED_SERVICE.tag(),
                        "distlock.txn.http.targets.ids.url",
                        "distlock.txn.independent-services"));

        assertThat(other.requests("/")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"distlock.txn.independent-services=ids, false", "distlock.diagnostics.warn=calls.unlisted-service, true"
    })
    void acceptedServiceIsCalledWithoutTheTransaction(String setting, boolean warns) {
        calling(stock).withPropertyValues(setting).run(context -> assertThat(
                        inTransaction(context, () -> callIds(context)))
                .isNull());

        assertThat(other.requests("/next")).hasSize(1).noneMatch(Received::hasTransaction);
        assertThat(warnings.text().contains(WARNING)).isEqualTo(warns);
    }

    @Test
    void serviceWithAUrlJoinsWhenItIsCalledByName() {
        calling(stock)
                .withPropertyValues("distlock.txn.http.targets.ids.url=" + other.url())
                .run(context -> inTransaction(context, () -> callIds(context)));

        assertThat(other.requests("/next")).hasSize(1).allMatch(Received::hasTransaction);
    }

    @Test
    void ownClientBeansJoinWhateverStrictIs() {
        calling(stock)
                .withPropertyValues("distlock.strict=false")
                .withBean(RestTemplate.class, () -> new RestTemplate())
                .withBean(WebClient.class, () -> WebClient.create(stock.url()))
                .run(context -> {
                    inTransaction(context, () -> context.getBean(RestTemplate.class)
                            .postForLocation(stock.url() + "/take", null));
                    inTransaction(context, () -> context.getBean(WebClient.class)
                            .post()
                            .uri("/take")
                            .retrieve()
                            .toBodilessEntity()
                            .block());
                });

        assertThat(stock.requests("/take")).hasSize(2).allMatch(Received::hasTransaction);
    }

    @Test
    void clientBeanOnTheRequestFactoryOfAnotherOpensOneBranch() {
        AtomicInteger calls = new AtomicInteger();
        CallGuard counting = service -> {
            calls.incrementAndGet();
            return mock(CallGuard.Permit.class);
        };

        calling(stock)
                .withBean(CallGuard.class, () -> counting)
                .withUserConfiguration(Stacked.class)
                .run(context -> inTransaction(context, () -> context.getBean("outer", RestTemplate.class)
                        .postForLocation(stock.url() + "/take", null)));

        assertThat(calls).hasValue(1);
    }

    @Test
    void httpServicesJoinWithoutBootsClientModules() {
        ClientApplication.withoutBootClients(stock)
                .withUserConfiguration(Groups.class)
                .withBean(
                        RestClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.forEachClient((group, client) -> client.baseUrl(stock.url())))
                .withBean(
                        WebClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.forEachClient((group, client) -> client.baseUrl(stock.url())))
                .run(context -> {
                    inTransaction(context, context.getBean(Blocking.class)::take);
                    inTransaction(context, context.getBean(Reactive.class)::take);
                });

        assertThat(stock.requests("/take")).hasSize(2).allMatch(Received::hasTransaction);
    }

    @Test
    void clientsOfAnInactiveScopeCanBeInjected() {
        calling(stock).withUserConfiguration(RequestScoped.class).run(context -> assertThat(
                        List.of("template", "restClients", "webClients"))
                .allMatch(name -> context.getBean(name) instanceof ScopedObject));
    }

    /** Calls {@code http://ids}, which the request factory resolves as a load balancer would. */
    private void callIds(ApplicationContext context) {
        context.getBean(RestClient.Builder.class)
                .requestFactory((uri, method) -> new SimpleClientHttpRequestFactory()
                        .createRequest(URI.create(other.url() + uri.getPath()), method))
                .build()
                .post()
                .uri("http://ids/next")
                .retrieve()
                .toBodilessEntity();
    }

    @TccParticipant(value = "payments", fence = Fence.INTENT)
    public static class Payments {

        private Supplier<?> provider = () -> "";

        public void chargeWith(Supplier<?> call) {
            provider = call;
        }

        @Try(compensating = true)
        public void charge(String order) {
            var unused = provider.get();
        }

        @Cancel
        public void refund(String order) {}
    }

    interface Blocking {

        @PostExchange("/take")
        void take();
    }

    interface Reactive {

        @PostExchange("/take")
        void take();
    }

    @ImportHttpServices(group = "blocking", types = Blocking.class)
    @ImportHttpServices(group = "reactive", types = Reactive.class, clientType = ClientType.WEB_CLIENT)
    @Configuration(proxyBeanMethods = false)
    static class Groups {}

    static class Stacked {

        @Bean
        RestTemplate inner() {
            return new RestTemplate();
        }

        @Bean
        RestTemplate outer(RestTemplate inner) {
            return new RestTemplate(inner.getRequestFactory());
        }
    }

    static class RequestScoped {

        @Bean
        @Scope(scopeName = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
        RestTemplate template() {
            return new RestTemplate();
        }

        @Bean
        @Scope(scopeName = "request", proxyMode = ScopedProxyMode.INTERFACES)
        RestClient.Builder restClients() {
            return RestClient.builder();
        }

        @Bean
        @Scope(scopeName = "request", proxyMode = ScopedProxyMode.INTERFACES)
        WebClient.Builder webClients() {
            return WebClient.builder();
        }
    }
}
