package io.distlock.microservices.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.StringValue;
import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.RecordingService;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.transports.CallingService.Client;
import io.distlock.tck.transport.TransportContract;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.engine.AdoptingTransaction;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreakerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.http.HttpMethod;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;

/**
 * Every client carries the transaction in the same way. Stock has an HTTP port; account has only a gRPC port. Neither has the table for
 * outcome markers, which only stock accepts.
 */
@ExtendWith(OutputCaptureExtension.class)
class TransportContractIT {

    private static Cluster cluster;
    private static ConfigurableApplicationContext stock;
    private static ConfigurableApplicationContext account;
    private static ConfigurableApplicationContext order;

    private final String id = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("order", "account");
        stock = cluster.start(
                "stock",
                RecordingService.class,
                "distlock.txn.tcc.initialize-schema=never",
                "distlock.diagnostics.warn=" + CallProblem.UNRECORDED_OUTCOME.id());
        account = cluster.start(
                "account",
                RecordingService.class,
                "distlock.txn.tcc.initialize-schema=never",
                "spring.main.web-application-type=none",
                "spring.grpc.server.enabled=true");
        order = startOrder("writes-to=STOCK, account", "distlock.txn.http.targets.account.require-transaction=true");
    }

    private static ConfigurableApplicationContext startOrder(String... properties) {
        Stream<String> common = Stream.of(
                "third-party.url=http://localhost:" + Cluster.address(stock).getPort(), // the registry has 127.0.0.1
                "stock-instance.url=" + Cluster.address(stock),
                "spring.grpc.client.channel.account.target=static://127.0.0.1:"
                        + account.getBean(GrpcServerLifecycle.class).getPort(),
                "spring.cloud.openfeign.circuitbreaker.enabled=true",
                "spring.cloud.loadbalancer.retry.retry-on-all-operations=true",
                "spring.cloud.loadbalancer.retry.max-retries-on-next-service-instance=2",
                "resilience4j.timelimiter.configs.default.timeout-duration=2m",
                "resilience4j.timelimiter.instances.impatient.timeout-duration=200ms");
        return cluster.start(
                "order",
                CallingService.class,
                Stream.concat(common, Stream.of(properties)).toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void connect() {
        order.getBean(InProcessTransport.class).connect(stock);
    }

    @AfterEach
    void reset() {
        breakers().getAllCircuitBreakers().forEach(CircuitBreaker::reset);
        cluster.awaitNothingPrepared();
    }

    @ParameterizedTest
    @EnumSource(names = {"FEIGN", "GRPC"})
    void calledApplicationSeesNoneOfOurHeaders(Client client) throws Exception {
        RecordingService.HEADERS.clear();

        Cluster.inTransaction(order, () -> client.call(order, id));

        assertThat(RecordingService.HEADERS).isNotEmpty().noneMatch(name -> name.matches("(?i)distlock.*"));
    }

    @Nested
    @ParameterizedClass
    @EnumSource(Client.class)
    class EveryClientIT extends TransportContract {

        @Parameter
        Client client;

        @Test
        void writesTravelInBothDirections() throws Exception {
            Cluster.inTransaction(order, () -> {
                call(id);

                AdoptingTransaction transaction =
                        (AdoptingTransaction) coordinator().current().orElseThrow();
                assertThat(transaction.writes().forRequest().orElseThrow().writes())
                        .extracting(DatabaseWrites.Write::handler)
                        .singleElement()
                        .isIn("POST /calls/{id}", "test.Calls/Record", "record");
            });

            assertThat(RecordingService.INFORMED).contains(id);
        }

        @Test
        void callSatisfiesWritesToForItsServiceOnly() {
            CallingService.Separate orders = order.getBean(CallingService.Separate.class);
            Client other = client == Client.GRPC ? Client.FEIGN : Client.GRPC;

            assertThatThrownBy(() -> orders.callRequiringBoth(List.of(client), id))
                    .hasMessageContaining(CallProblem.MISSING_WRITE.tag());
            orders.callRequiringBoth(List.of(client, other), id);

            awaitCompletion();
            assertThat(committedRecords(id)).isOne();
        }

        @Override
        protected TransactionCoordinator coordinator() {
            return order.getBean(TransactionCoordinator.class);
        }

        @Override
        protected void call(String id) {
            assertThat(client.call(order, id)).isEqualTo(id);
        }

        @Override
        protected void callFailing(String id) {
            client.call(order, "failing" + id);
        }

        @Override
        protected int committedRecords(String id) {
            return rows(client, id);
        }

        @Override
        protected void awaitCompletion() {
            cluster.awaitNothingPrepared();
        }

        @Override
        protected boolean acceptsCallsWithoutTransaction() {
            return client != Client.GRPC;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FEIGN", "REST_TEMPLATE"})
    void loadBalancerRetriesOnAnotherInstance(Client client) throws Exception {
        try (AutoCloseable stale = cluster.listDeadInstance()) {
            inTransaction(() -> {
                client.call(order, id);
                client.call(order, "second" + id);
            });
            cluster.awaitNothingPrepared();
        }

        assertThat(rows(client)).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"FEIGN", "HTTP_SERVICE", "CIRCUIT_BREAKER"})
    void openBreakerRollsBackDespiteAFallback(Client client) {
        client.call(order, id);
        breakers().getAllCircuitBreakers().stream()
                .filter(breaker -> !breaker.getName().startsWith("distlock"))
                .forEach(CircuitBreaker::transitionToForcedOpenState);

        assertThatThrownBy(() -> inTransaction(() -> {
                    var unused = catchThrowable(() -> client.call(order, id));
                }))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasMessageContaining("Circuit breaker");
    }

    @Test
    void openReactiveBreakerRollsBackDespiteAFallback() {
        breakers().circuitBreaker("reactive").transitionToForcedOpenState();
        ReactiveCircuitBreaker breaker =
                order.getBean(ReactiveCircuitBreakerFactory.class).create("reactive");

        assertThatThrownBy(() -> inTransaction(() -> breaker.run(Mono.just("call"), cause -> Mono.just("fallback"))
                        .block()))
                .hasMessageContaining("Circuit breaker 'reactive'");
    }

    @Test
    void breakerTimeoutRollsBackDespiteAFallback() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    order.getBean(CircuitBreakerFactory.class)
                            .create("impatient")
                            .run(() -> Client.REST_TEMPLATE.call(order, "blocked" + id), cause -> "fallback");
                    RecordingService.GATE.release();
                }))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasStackTraceContaining("Circuit breaker 'impatient'");

        cluster.awaitNothingPrepared();
        assertThat(rows(Client.REST_TEMPLATE)).isZero();
    }

    @Test
    void grpcCallReturnsNoInternalTrailers() throws Exception {
        AtomicReference<Metadata> trailers = new AtomicReference<>();
        Channel channel = ClientInterceptors.intercept(
                order.getBean(Channel.class),
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));

        inTransaction(() -> ClientCalls.blockingUnaryCall(
                channel, RecordingService.UNARY, CallOptions.DEFAULT, StringValue.of(id)));

        assertThat(trailers.get().keys()).noneMatch(key -> key.startsWith("distlock"));
        cluster.awaitNothingPrepared();
        assertThat(rows(Client.GRPC)).isOne();
    }

    @Test
    void fallbackForAThirdPartyDoesNotRollBack() throws Exception {
        CallingService.ThirdParty thirdParty = order.getBean(CallingService.ThirdParty.class);
        thirdParty.record("first");
        breakers().getAllCircuitBreakers().stream()
                .filter(breaker -> breaker.getName().startsWith("ThirdParty"))
                .forEach(CircuitBreaker::transitionToForcedOpenState);

        inTransaction(() -> {
            assertThat(thirdParty.record(id)).isEqualTo("fallback");
            Client.FEIGN.call(order, id);
        });

        cluster.awaitNothingPrepared();
        assertThat(rows(Client.FEIGN)).isOne();
    }

    @Test
    void businessFailureDoesNotCountAgainstTheServiceBreaker() {
        assertThatThrownBy(() -> inTransaction(() -> Client.REST_CLIENT.call(order, "failing")))
                .hasMessageContaining("500");

        CircuitBreaker.Metrics metrics =
                breakers().circuitBreaker("distlock-txn-http-stock").getMetrics();
        assertThat(metrics.getNumberOfBufferedCalls()).isOne();
        assertThat(metrics.getNumberOfFailedCalls()).isZero();
    }

    @Test
    void callToAnUnlistedServiceIsRejected() {
        RestClient client = order.getBean(RestClient.Builder.class).build();

        assertThatThrownBy(() -> inTransaction(() ->
                        client.post().uri("http://shipping/calls/1").retrieve().toBodilessEntity()))
                .hasMessageContainingAll(
                        CallProblem.UNLISTED_SERVICE.tag(), "'shipping'", "distlock.txn.http.services");
    }

    @Test
    void targetCanRequireATransaction() {
        assertThatThrownBy(() -> Client.GRPC.call(order, id))
                .hasMessageContainingAll(CallProblem.TRANSACTION_REQUIRED.tag(), "targets.account.require-transaction");

        assertThat(rows(Client.GRPC)).isZero();
    }

    @Test
    void requiredTransactionExemptsOnlySafeHttpMethods() {
        List<HttpMethod> sent = new ArrayList<>();
        RestClient client = order.getBean(RestClient.Builder.class)
                .clone()
                .baseUrl("http://account/calls/1")
                .requestFactory((uri, method) -> {
                    sent.add(method);
                    MockClientHttpRequest request = new MockClientHttpRequest(method, uri);
                    request.setResponse(new MockClientHttpResponse());
                    return request;
                })
                .build();

        client.get().retrieve().toBodilessEntity();
        assertThatThrownBy(() -> client.post().retrieve().toBodilessEntity())
                .hasMessageContainingAll(CallProblem.TRANSACTION_REQUIRED.tag(), "targets.account.require-transaction");

        assertThat(sent).containsExactly(HttpMethod.GET);
    }

    @Test
    void callToAnotherAddressOfATargetIsRejected() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    var unused = catchThrowable(
                            () -> order.getBean(CallingService.StockByUrl.class).record(id));
                }))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasStackTraceContaining(CallProblem.OTHER_ADDRESS.tag())
                .hasStackTraceContaining("Set distlock.txn.http.targets.stock.url");

        assertThat(rows(Client.FEIGN)).isZero();
    }

    @Test
    void callToARegisteredInstanceIsABranch() throws Exception {
        CallingService.StockInstance instance = order.getBean(CallingService.StockInstance.class);

        assertThatThrownBy(() -> inTransaction(() -> {
                    instance.record("undone" + id);
                    throw new IllegalStateException("order failed");
                }))
                .hasMessage("order failed");
        inTransaction(() -> instance.record(id));

        cluster.awaitNothingPrepared();
        assertThat(rows(Client.FEIGN)).isOne();
    }

    @Test
    void callToAnUnlistedAddressIsRejectedDespiteAFallback() {
        assertThatThrownBy(() -> inTransaction(() -> assertThat(
                                order.getBean(CallingService.ThirdParty.class).record(id))
                        .isEqualTo("fallback")))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasMessageContaining(CallProblem.UNLISTED_ADDRESS.tag());

        assertThat(rows(Client.FEIGN)).isZero();
    }

    @Test
    void separateTransactionOnABreakerThreadIsRejected() {
        CallingService.Separate separate = order.getBean(CallingService.Separate.class);

        assertThatThrownBy(() -> inTransaction(() -> order.getBean(CircuitBreakerFactory.class)
                        .create("manual")
                        .run(() -> separate.call(Client.REST_CLIENT, id), cause -> "fallback")))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasStackTraceContaining(CallProblem.TRANSACTION_ON_BREAKER_THREAD.tag())
                .hasStackTraceContaining("Put only the remote call inside the circuit breaker");

        assertThat(rows(Client.REST_CLIENT)).isZero();
    }

    @Test
    void customTransportCarriesPhaseTwo() throws Exception {
        inTransaction(() -> Client.IN_PROCESS.call(order, id));

        cluster.awaitNothingPrepared();
        assertThat(order.getBean(InProcessTransport.class).commands()).anyMatch(path -> path.endsWith("/commit"));
    }

    @Test
    void callbackGetsAnUnknownStatusWithoutTheMarkerTable(CapturedOutput output) throws Exception {
        inTransaction(() -> Client.REST_CLIENT.call(order, "observed" + id));

        Cluster.eventually(() -> assertThat(RecordingService.STATUSES)
                .containsEntry("observed" + id, TransactionSynchronization.STATUS_UNKNOWN));
        assertThat(rows(Client.REST_CLIENT)).isOne();
        assertThat(output)
                .containsPattern("WARN.*Create table distlock_txn_branch.*"
                        + Pattern.quote(CallProblem.UNRECORDED_OUTCOME.tag()));
    }

    @Test
    void cachedValueIsEvictedAndReportedWithoutTheMarkerTable(CapturedOutput output) throws Exception {
        inTransaction(() -> Client.REST_CLIENT.call(order, "cached" + id));

        Cluster.eventually(() -> assertThat(output).contains(CacheProblem.UNKNOWN_OUTCOME.tag()));
        Cluster.eventually(() -> assertThat(
                        stock.getBean(CacheManager.class).getCache("calls").get("cached" + id))
                .isNull());
    }

    @Test
    void callbackCausesARollbackWithoutTheMarkerTable(CapturedOutput output) {
        assertThatThrownBy(() -> inTransaction(() -> Client.GRPC.call(order, "observed" + id)))
                .isInstanceOf(TransactionRolledBackException.class);

        Cluster.eventually(() -> assertThat(RecordingService.STATUSES)
                .containsEntry("observed" + id, TransactionSynchronization.STATUS_ROLLED_BACK));
        assertThat(rows(Client.GRPC)).isZero();
        assertThat(output)
                .contains(
                        "its outcome cannot be recorded",
                        CallProblem.UNRECORDED_OUTCOME.tag(),
                        "Create table distlock_txn_branch");
    }

    @Test
    void grpcStreamIsRejected() {
        assertThatThrownBy(() -> inTransaction(
                        () -> order.getBean(Channel.class).newCall(RecordingService.STREAMING, CallOptions.DEFAULT)))
                .hasMessageContaining("Streaming method test.Calls/Stream");
    }

    @Test
    void grpcHandlerThatRespondsLaterIsRolledBack() {
        assertThatThrownBy(() -> inTransaction(() -> Client.GRPC.call(order, "later" + id)))
                .hasMessageContaining("responds asynchronously");

        assertThat(rows(Client.GRPC)).isZero();
    }

    @Test
    void everyClientPropagatesWithTargetsAlone() throws Exception {
        try (ConfigurableApplicationContext caller = startOrder(
                ServiceMode.JTA.configuration(),
                "distlock.strict=false",
                "distlock.txn.http.services=",
                "distlock.txn.http.targets.stock.url=http://stock",
                "distlock.txn.http.targets.account.require-transaction=true")) {
            caller.getBean(InProcessTransport.class).connect(stock);
            for (Client client : Client.values()) {
                callAndRollBack(caller, client);
                assertThat(rows(client)).as("%s", client).isZero();
            }
            Cluster.inTransaction(caller, () -> Client.GRPC.call(caller, id));
            cluster.awaitNothingPrepared();
        }

        assertThat(rows(Client.GRPC)).isOne();
    }

    private void callAndRollBack(ApplicationContext caller, Client client) {
        assertThatThrownBy(() -> Cluster.inTransaction(caller, () -> {
                    assertThat(client.call(caller, id)).isEqualTo(id);
                    throw new IllegalStateException("order failed");
                }))
                .hasMessage("order failed");
        cluster.awaitNothingPrepared();
    }

    private static void inTransaction(Runnable work) throws Exception {
        Cluster.inTransaction(order, work);
    }

    private int rows(Client client) {
        return rows(client, id);
    }

    private static int rows(Client client, String id) {
        return cluster.jdbc(client.service())
                .sql("SELECT count(*) FROM calls WHERE id LIKE ?")
                .param("%" + id)
                .query(Integer.class)
                .single();
    }

    private static CircuitBreakerRegistry breakers() {
        return order.getBean(CircuitBreakerRegistry.class);
    }
}
