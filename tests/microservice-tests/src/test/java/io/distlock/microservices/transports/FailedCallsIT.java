package io.distlock.microservices.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.RecordingService;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.transports.CallingService.Client;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/**
 * No order commits without a call that has failed, and no call escapes it. The initiator runs in each mode. The called services join their
 * connections, because only that mode lets a failed call vote read-only.
 */
@ParameterizedClass
@EnumSource(ServiceMode.class)
class FailedCallsIT {

    private static final String CAUGHT = CallProblem.CAUGHT_FAILURE.tag();

    private static Cluster cluster;
    private static ConfigurableApplicationContext stock;
    private static ConfigurableApplicationContext account;
    private static ConfigurableApplicationContext order;

    private final String id = UUID.randomUUID().toString();
    private final Methods methods = order.getBean(Methods.class);

    @Parameter
    ServiceMode mode;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        String joined = ServiceMode.JOINED.configuration();
        cluster.jdbc("order").sql("CREATE TABLE calls (id VARCHAR(80))").update();
        stock = cluster.start("stock", RecordingService.class, joined);
        account = cluster.start(
                "account",
                RecordingService.class,
                joined,
                "spring.main.web-application-type=none",
                "spring.grpc.server.enabled=true");
    }

    @BeforeParameterizedClassInvocation
    static void startInitiator(ServiceMode mode) {
        order = cluster.start(
                "order",
                Application.class,
                mode.configuration(),
                "third-party.url=http://localhost:" + Cluster.address(stock).getPort(), // the registry has 127.0.0.1
                "stock-instance.url=" + Cluster.address(stock),
                "spring.grpc.client.channel.account.target=static://127.0.0.1:"
                        + account.getBean(GrpcServerLifecycle.class).getPort(),
                "spring.cloud.loadbalancer.retry.enabled=false",
                "distlock.txn.timeout=100s",
                "resilience4j.circuitbreaker.configs.default.minimum-number-of-calls=1000",
                "resilience4j.circuitbreaker.configs.default.sliding-window-size=1000",
                "resilience4j.timelimiter.configs.default.timeout-duration=2m");
    }

    @AfterParameterizedClassInvocation
    static void stopInitiator() {
        order.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void connect() {
        order.getBean(InProcessTransport.class).connect(stock);
    }

    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {"GRPC", "IN_PROCESS"})
    void caughtErrorFailsTheOrder(Client client) {
        for (int status : new int[] {401, 409, 429, 500, 503}) {
            assertThatThrownBy(() -> place(() -> attempt(client, "refused" + status)))
                    .hasMessageContainingAll(CAUGHT, "returned " + status, "rollbackOnBranchFailure = false");
        }

        assertRows(0, 0);
    }

    @ParameterizedTest
    @EnumSource
    void undoneWorkFailsTheOrder(Client client) {
        assertThatThrownBy(() -> place(() -> client.call(order, "undone-" + id)))
                .hasMessageContaining(CallProblem.UNDONE_WORK.tag());

        assertRows(0, 0);
    }

    @ParameterizedTest
    @EnumSource
    void caughtNotFoundPasses(Client client) {
        place(() -> attempt(client, "refused404"));

        assertRows(1, 0);
    }

    @Test
    void failedLookupsPass() {
        RestClient client = order.getBean(RestClient.Builder.class).build();

        place(() -> {
            assertThatThrownBy(() -> client.get()
                            .uri("http://stock/calls/refused503")
                            .retrieve()
                            .toBodilessEntity())
                    .hasMessageContaining("503");
            Client.GRPC.call(order, "undone-read");
        });

        assertRows(1, 0);
    }

    @ParameterizedTest
    @EnumSource
    void joiningMethodMakesItsCallsOptional(Client client) {
        place(() -> {
            methods.optionally(() -> attempt(client, "refused409"));
            methods.optionally(() -> attempt(client, "failing"));
            client.call(order, id);
        });

        assertRows(1, 1);
    }

    @Test
    void secondWarehouseCanBeTried() {
        Warehouse warehouse = order.getBean(Warehouse.class);

        place(() -> assertThat(warehouse.tryDeduct("refused409") || warehouse.tryDeduct(id))
                .isTrue());

        assertRows(1, 1);
    }

    @Test
    void callAfterAnOptionalOneIsRequiredAgain() {
        assertThatThrownBy(() -> place(() -> {
                    methods.optionally(() -> attempt(Client.REST_CLIENT, "refused409"));
                    attempt(Client.REST_CLIENT, "refused503");
                }))
                .hasMessageContainingAll(CAUGHT, "503");

        assertRows(0, 0);
    }

    @Test
    void errorThatIsNotCaughtReachesTheCallerUnchanged() {
        assertThatThrownBy(() -> place(() -> Client.REST_CLIENT.call(order, "refused409")))
                .hasMessageStartingWith("409")
                .satisfies(failure -> assertThat(failure.getSuppressed()).isEmpty());
    }

    @Test
    void requestToAnUnlistedAddressIsNotSent() {
        assertThatThrownBy(() -> place(this::postToThirdParty))
                .hasMessageContaining(CallProblem.UNLISTED_ADDRESS.tag());

        assertRows(0, 0);
    }

    @Test
    void suspendedTransactionMayCallAnyAddress() {
        place(() -> methods.outside(this::postToThirdParty));

        assertRows(1, 1);
    }

    @Test
    void transactionOfAnAfterCommitCallbackMayCallAnyAddress() {
        place(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                methods.separately(FailedCallsIT.this::postToThirdParty);
            }
        }));

        Cluster.eventually(() -> assertRows(1, 1));
    }

    @Test
    void tryAndCancelMayCallAnyAddress() {
        assertThatThrownBy(() -> place(() -> {
                    order.getBean(Payments.class).charge(id);
                    throw new IllegalStateException("order failed");
                }))
                .hasMessage("order failed");

        Cluster.eventually(() -> assertRows(0, 2));
    }

    private void place(Runnable calls) {
        methods.place(() -> {
            order.getBean(JdbcClient.class)
                    .sql("INSERT INTO calls VALUES (?)")
                    .param(id)
                    .update();
            calls.run();
        });
    }

    private void attempt(Client client, String fault) {
        assertThat(catchThrowable(() -> client.call(order, fault + id))).isNotNull();
    }

    private void postToThirdParty() {
        order.getBean(CallingService.ThirdParty.class).record(id);
    }

    private void assertRows(int orders, int calls) {
        cluster.awaitNothingPrepared();
        assertThat(rowsIn("order")).as("orders").isEqualTo(orders);
        assertThat(rowsIn("stock") + rowsIn("account")).as("calls").isEqualTo(calls);
    }

    private int rowsIn(String service) {
        return cluster.jdbc(service)
                .sql("SELECT count(*) FROM calls WHERE id LIKE ?")
                .param("%" + id)
                .query(Integer.class)
                .single();
    }

    @Import({Methods.class, Payments.class, Warehouse.class})
    static class Application extends CallingService {}

    static class Methods {

        @DistributedTransaction
        public void place(Runnable work) {
            work.run();
        }

        @DistributedTransaction(rollbackOnBranchFailure = false)
        public void optionally(Runnable work) {
            work.run();
        }

        @DistributedTransaction(propagation = Propagation.NOT_SUPPORTED)
        public void outside(Runnable work) {
            work.run();
        }

        @Transactional(propagation = org.springframework.transaction.annotation.Propagation.REQUIRES_NEW)
        public void separately(Runnable work) {
            work.run();
        }
    }

    static class Warehouse {

        private final RestClient stock;

        Warehouse(RestClient.Builder builder) {
            this.stock = builder.clone().baseUrl("http://stock").build();
        }

        @DistributedTransaction(rollbackOnBranchFailure = false)
        public boolean tryDeduct(String item) {
            try {
                stock.post().uri("/calls/{item}", item).retrieve().toBodilessEntity();
                return true;
            } catch (HttpClientErrorException.Conflict soldOut) {
                return false;
            }
        }
    }

    @TccParticipant("payments")
    static class Payments {

        private final ApplicationContext beans;

        Payments(ApplicationContext beans) {
            this.beans = beans;
        }

        @Try(compensating = true)
        public void charge(String id) {
            beans.getBean(CallingService.ThirdParty.class).record("charge" + id);
        }

        @Cancel
        public void refund(String id) {
            beans.getBean(CallingService.ThirdParty.class).record("refund" + id);
        }
    }
}
