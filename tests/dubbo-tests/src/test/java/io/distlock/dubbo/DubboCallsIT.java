package io.distlock.dubbo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.dubbo.LedgerApplication.Arrivals;
import io.distlock.dubbo.LedgerApplication.Orders;
import io.distlock.dubbo.LedgerApplication.Transactions;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.dubbo.DubboBranchAutoConfiguration;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.dubbo.config.MethodConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.annotation.DubboReference;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.apache.dubbo.rpc.service.EchoService;
import org.apache.dubbo.rpc.service.GenericService;
import org.apache.dubbo.rpc.stub.FutureToObserverAdaptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.UnexpectedRollbackException;

/** Each kind of Dubbo call, between application contexts in one JVM. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DubboCallsIT {

    /** When a context closes, Dubbo unregisters its interfaces for all groups in the JVM. */
    private static final int LAST = Integer.MAX_VALUE;

    private static Deployment deployment;
    private static ConfigurableApplicationContext account;
    private static ConfigurableApplicationContext stock;
    private static ConfigurableApplicationContext order;

    private final String id = UUID.randomUUID().toString();
    private final Transactions transactions = order.getBean(Transactions.class);
    private final Arrivals arrivals = stock.getBean(Arrivals.class);

    @BeforeAll
    static void deploy() throws SocketException {
        deployment = new Deployment();
        account = start("account");
        stock = start("stock");
        order = start("order", "distlock.txn.independent-services=ids", "spring.profiles.active=order");
    }

    @AfterAll
    static void stop() {
        try (Deployment servers = deployment) {
            List.of(order, stock, account).forEach(ConfigurableApplicationContext::close);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void directCallJoins(String protocol) {
        assertJoins(direct(protocol)::write, "stock");
    }

    @ParameterizedTest
    @CsvSource({"dubbo,FORCE_INTERFACE", "dubbo,FORCE_APPLICATION", "tri,FORCE_INTERFACE", "tri,FORCE_APPLICATION"})
    void registryNamesTheService(String protocol, String discovery) {
        Ledger ledger = registered(reference -> {
            reference.setProtocol(protocol);
            reference.setParameters(new HashMap<>(Map.of("migration.step", discovery)));
        });

        assertJoins(ledger::write, "stock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void callOfACalledServiceJoins(String protocol) {
        assertJoins(direct(protocol)::writeAndCallAccount, "stock", "account");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void incomingContextIsNotPassedOn(String protocol) {
        Ledger ledger = direct(protocol);

        rollBack(() -> ledger.callAccountOutsideTransaction(id));

        assertThat(deployment.booked(id)).containsExactly("account");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void genericCallJoins(String protocol) {
        GenericService generic = direct(protocol, reference -> reference.setGeneric("true"));

        assertJoins(row -> generic.$invoke("write", new String[] {"java.lang.String"}, new Object[] {row}), "stock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void caughtExceptionAfterAWriteRollsBack(String protocol) {
        Ledger ledger = direct(protocol);

        assertDooms(() -> ledger.writeAndFail(id), "sold out");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void caughtExceptionWithoutAWriteCommits(String protocol) {
        Ledger ledger = direct(protocol);

        transactions.run(() -> {
            assertThatThrownBy(ledger::fail)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("sold out");
            ledger.write(id);
            ledger.write(id);
        });

        assertThat(deployment.booked(id)).containsExactly("stock", "stock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void overloadThatMissesAnEarlierWriteIsRejected(String protocol) {
        Ledger ledger = direct(protocol);

        assertThatThrownBy(() -> transactions.run(() -> {
                    ledger.write(id);
                    ledger.write(id, "other");
                }))
                .hasStackTraceContaining(CallProblem.DEPENDENT.tag());

        assertThat(deployment.booked(id)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void timedOutCallIsNeitherRetriedNorCommitted(String protocol) {
        Ledger ledger = direct(protocol);
        arrivals.release = new CompletableFuture<>();

        transactions.tolerant(() -> {
            RpcContext.getClientAttachment().setAttachment("timeout", "1000");
            assertThatThrownBy(() -> ledger.writeAndWait(id)).isInstanceOf(RpcException.class);
            await().atMost(TestTimeout.LIMIT).until(() -> arrivals.ids.contains(id));
            arrivals.release.complete(true);
            ledger.writeAndWait(id);
        });

        assertThat(deployment.booked(id)).containsExactly("stock");
        assertThat(arrivals.ids).filteredOn(id::equals).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void callEndsAtTheDeadlineOfItsTransaction(String protocol) {
        Ledger ledger = direct(protocol);
        arrivals.release = new CompletableFuture<>();

        assertThatThrownBy(() -> transactions.brief(() -> ledger.writeAndWait(id)))
                .isInstanceOf(RuntimeException.class);
        arrivals.release.complete(true);

        assertThat(deployment.booked(id)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"failover,return null", "failsafe,false"})
    void hiddenTimeoutRollsBack(String cluster, String mock) {
        Ledger ledger = registered(reference -> {
            reference.setProtocol("dubbo");
            reference.setTimeout(200);
            reference.setCluster(cluster);
            reference.setMock(mock);
        });
        arrivals.release = new CompletableFuture<>();

        assertThatThrownBy(() -> transactions.run(() -> ledger.writeAndWait(id)))
                .isInstanceOf(UnexpectedRollbackException.class);
        arrivals.release.complete(true);

        assertThat(deployment.booked(id)).isEmpty();
    }

    @Test
    void mockOfAServiceWithoutProvidersRollsBack() {
        Ledger ledger = registered(reference -> {
            reference.setVersion("2");
            reference.setProvidedBy("stock");
            reference.setMock("return null");
        });
        ledger.write(id);

        assertThatThrownBy(() -> transactions.run(() -> ledger.write(id)))
                .isInstanceOf(UnexpectedRollbackException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"return null", "force:return null"})
    void mockThatHidesACallRollsBackOnlyIfTheWriteIsRequired(String mock) {
        Ledger unavailable = registered(reference -> {
            reference.setVersion("3");
            reference.setMock(mock);
        });
        Runnable work = () -> {
            order.getBean(JdbcTemplate.class).update("INSERT INTO entry VALUES (?)", id);
            unavailable.write(id);
        };

        assertThatThrownBy(() -> order.getBean(Orders.class).place(work))
                .hasStackTraceContaining(CallProblem.MISSING_WRITE.tag());
        assertThat(deployment.booked(id)).isEmpty();

        transactions.run(work);
        assertThat(deployment.booked(id)).containsExactly("order");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void requiredWriteCommits(String protocol) {
        Ledger ledger = direct(protocol, reference -> reference.setMock("return null"));

        order.getBean(Orders.class).place(() -> ledger.write(id));

        assertThat(deployment.booked(id)).containsExactly("stock");
    }

    @Test
    void responsesWithoutAServiceMethodNeedNoVote() {
        Ledger cached = direct("dubbo", reference -> reference.setCache("lru"));
        Ledger mocked = registered(reference -> reference.setMock("force:return 7"));

        transactions.run(() -> {
            assertThat(List.of(cached.count(id), cached.count(id), mocked.count(id)))
                    .containsExactly(0, 0, 7);
            assertThat(((EchoService) cached).$echo(id)).isEqualTo(id);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void asynchronousAndOneWayCallsAreNotSent(String protocol) {
        Ledger ledger = direct(protocol);
        Ledger asynchronous = direct(protocol, reference -> reference.setAsync(true));
        MethodConfig method = new MethodConfig();
        method.setName("writeAndFail");
        method.setReturn(false);
        Ledger oneWay = direct(protocol, reference -> reference.addMethod(method));
        GenericService generic = direct(protocol, reference -> reference.setGeneric("true"));

        assertDooms(() -> ledger.writeLater(id).join(), "was not sent");
        assertDooms(() -> asynchronous.write(id), "was not sent");
        assertDooms(() -> oneWay.writeAndFail(id), "was not sent");
        assertDooms(() -> RpcContext.getServiceContext().asyncCall(() -> ledger.write(id)), "was not sent");
        assertDooms(
                () -> RpcContext.getServiceContext()
                        .asyncCall(() -> ledger.count(id))
                        .join(),
                "was not sent");
        assertDooms(
                () -> generic.$invokeAsync("writeLater", new String[] {"java.lang.String"}, new Object[] {id})
                        .join(),
                "was not sent");

        assertThat(arrivals.ids).doesNotContain(id);
        assertThat(ledger.writeLater(id).join()).isEqualTo(id);
    }

    @Test
    void streamingCallIsNotSent() {
        Ledger ledger = direct("tri");

        assertDooms(
                () -> ledger.writeAndStream(id, new FutureToObserverAdaptor<>(new CompletableFuture<>())),
                "was not sent");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void asynchronousProviderRollsBack(String protocol) {
        Ledger ledger = direct(protocol);
        GenericService generic = direct(protocol, reference -> reference.setGeneric("true"));

        assertDooms(() -> ledger.respondAsynchronously(id), "responds on another thread");
        assertDooms(
                () -> generic.$invoke("writeLater", new String[] {"java.lang.String"}, new Object[] {id}),
                "was not run");
    }

    @ParameterizedTest
    @ValueSource(strings = {"forking", "failback"})
    void clusterWithOtherThreadsIsRejected(String cluster) {
        Ledger ledger = registered(reference -> reference.setCluster(cluster));
        Ledger direct = bothProtocols(reference -> reference.setCluster(cluster));

        assertDooms(() -> ledger.write(id), "cluster=" + cluster);
        assertDooms(() -> direct.write(id), "cluster=" + cluster);

        assertThat(ledger.count(id)).isZero();
    }

    @Test
    void mergedCallsAreRejected() {
        Ledger ledger = bothProtocols(reference -> {
            reference.setCluster("mergeable");
            reference.setMerger("true");
        });

        assertThatThrownBy(() -> transactions.run(() -> ledger.write(id))).hasStackTraceContaining("was not sent");

        assertThat(deployment.booked(id)).isEmpty();
    }

    @Test
    void broadcastHasABranchForEachProvider() {
        Ledger ledger = bothProtocols(reference -> reference.setCluster("broadcast"));

        assertJoins(ledger::write, "stock", "stock");
    }

    @Test
    void callOnAPropagatingExecutorJoins() {
        Ledger ledger = direct("dubbo");
        Executor executor = order.getBean(TransactionCoordinator.class).propagating(task -> new Thread(task).start());

        assertJoins(
                row -> CompletableFuture.runAsync(() -> ledger.write(row), executor)
                        .join(),
                "stock");
    }

    @Test
    void inJvmCallIsALocalMethod() {
        Ledger own = registered(reference -> {
            reference.setGroup("order");
            reference.setScope(null);
        });

        assertJoins(
                row -> {
                    own.write(row);
                    assertThat(own.count(row)).isOne();
                },
                "order");
    }

    @Test
    void inJvmCallToAnotherContextIsRejected() {
        Ledger ledger = registered(reference -> reference.setScope(null));

        assertDooms(() -> ledger.write(id), "scope=remote");
    }

    @Test
    void referenceWithoutDefaultFiltersJoins() {
        Ledger ledger = direct("dubbo", reference -> reference.setFilter("-default"));

        assertJoins(ledger::write, "stock");
    }

    @Test
    void referenceOutsideSpringJoins() {
        ModuleModel module =
                order.getBean(ModuleModel.class).getApplicationModel().newModule();
        Ledger ledger = direct("dubbo", reference -> {
            reference.setScopeModel(module);
            reference.setTimeout((int) TestTimeout.NEVER.toMillis());
        });

        assertJoins(ledger::write, "stock");
    }

    @Test
    void providerWithoutANameIsRejected() {
        Ledger ledger = direct("dubbo", reference -> reference.setProvidedBy(null));

        assertThatThrownBy(() -> transactions.run(() -> ledger.write(id)))
                .hasMessageContainingAll("providedBy", CallProblem.UNLISTED_SERVICE.tag());

        assertThat(arrivals.ids).doesNotContain(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void providerWithAnotherNameDoesNoWork(String protocol) {
        Ledger ledger = direct(protocol, reference -> reference.setProvidedBy("account"));

        assertDooms(() -> ledger.write(id), "RpcException");

        assertThat(arrivals.ids).doesNotContain(id);
    }

    @Test
    void independentServiceIsCalledWithoutTheTransaction() {
        Ledger ledger = direct("dubbo", reference -> reference.setProvidedBy("ids"));

        rollBack(() -> ledger.writeLater(id).join());

        assertThat(deployment.booked(id)).containsExactly("stock");
    }

    @Test
    @Order(LAST)
    void providerWithoutAServerForCommandsFailsStartup() {
        assertThatThrownBy(() -> start("shipping", "spring.main.web-application-type=none"))
                .hasMessageContaining("Add spring-boot-starter-web");
    }

    @Test
    @Order(LAST)
    void referencesWithoutTheModuleWarnOnce(CapturedOutput output) {
        start("shipping", "spring.autoconfigure.exclude=" + DubboBranchAutoConfiguration.class.getName())
                .close();

        assertThat(output).containsOnlyOnce(CallProblem.DUBBO_WITHOUT_MODULE.tag());
    }

    @Test
    @Order(LAST)
    void providerWithoutTheModuleWarns(CapturedOutput output) {
        String exclusion = "spring.autoconfigure.exclude=" + DubboBranchAutoConfiguration.class.getName();
        SpringApplication.run(OnlyProvider.class, deployment.arguments("shipping", exclusion))
                .close();

        assertThat(output).containsOnlyOnce(CallProblem.DUBBO_WITHOUT_MODULE.tag());
    }

    @Test
    @Order(LAST)
    void moduleWithoutListedServicesWarns(CapturedOutput output) {
        start(
                        "shipping",
                        "dubbo.provider.export=false",
                        "distlock.txn.services=",
                        "distlock.txn.http.enabled=false",
                        "distlock.strict=false")
                .close();

        assertThat(output).containsOnlyOnce(CallProblem.DUBBO_WITHOUT_MODULE.tag());
    }

    @Test
    @Order(LAST)
    void initiatorWithoutAServerAndItsTccStubAreReported(CapturedOutput output) {
        SpringApplication.run(
                        OnlyConsumer.class,
                        deployment.arguments(
                                "shipping",
                                "spring.main.web-application-type=none",
                                "distlock.diagnostics.warn=tcc.stub-participant"))
                .close();

        assertThat(output)
                .containsOnlyOnce(CallProblem.UNREACHABLE_LOG.tag())
                .containsOnlyOnce(TccProblem.STUB_PARTICIPANT.tag());
    }

    @Test
    @Order(LAST)
    void unlistedApplicationNameIsExplained() {
        try (ConfigurableApplicationContext provider = start("shipping", "dubbo.application.name=shipping-rpc")) {
            Ledger ledger = registered(reference -> reference.setGroup("shipping"));

            assertThatThrownBy(() -> transactions.run(() -> ledger.write(id)))
                    .hasMessageContainingAll("'shipping-rpc'", "set its dubbo.application.name");
        }
    }

    @Test
    @Order(LAST)
    void listedApplicationNameThatDiffersFromTheServiceNameIsExplained() {
        try (ConfigurableApplicationContext provider = start(
                "shipping",
                "distlock.txn.http.service=parcels",
                "distlock.txn.services=order,parcels",
                "distlock.txn.log.jdbc.table-prefix=parcels_")) {
            Ledger ledger = registered(reference -> reference.setGroup("shipping"));

            assertDooms(() -> ledger.write(id), "dubbo.application.name, 'shipping', differs from its service name");
        }
    }

    @TccParticipant("funds")
    public interface Funds {

        @Try(compensating = true)
        void charge(int amount);

        @Cancel
        void refund(int amount);
    }

    @EnableAutoConfiguration
    static class OnlyConsumer {

        @DubboReference
        Funds funds;
    }

    @EnableAutoConfiguration
    static class OnlyProvider {

        @Bean
        ServiceConfig<Ledger> service(ModuleModel module) {
            return new ServiceConfig<>(module);
        }
    }

    private void assertJoins(Consumer<String> write, String... services) {
        rollBack(() -> write.accept(id));
        assertThat(deployment.booked(id)).isEmpty();

        transactions.run(() -> write.accept(id));
        assertThat(deployment.booked(id)).containsExactly(services);

        write.accept("alone-" + id);
        assertThat(deployment.booked("alone-" + id)).containsExactly(services);
    }

    /** The call throws, and the transaction rolls back although that is caught. */
    private void assertDooms(Runnable call, String reason) {
        assertThatThrownBy(() ->
                        transactions.run(() -> assertThatThrownBy(call::run).hasStackTraceContaining(reason)))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertThat(deployment.booked(id)).isEmpty();
    }

    private void rollBack(Runnable work) {
        assertThatThrownBy(() -> transactions.run(() -> {
                    work.run();
                    throw new CancellationException();
                }))
                .isInstanceOf(CancellationException.class);
    }

    private static Ledger direct(String protocol) {
        return direct(protocol, reference -> {});
    }

    private static <T> T direct(String protocol, Consumer<ReferenceConfig<T>> settings) {
        return registered(reference -> {
            reference.setUrl(deployment.url("stock", protocol));
            reference.setProvidedBy("stock");
            settings.accept(reference);
        });
    }

    private static Ledger bothProtocols(Consumer<ReferenceConfig<Ledger>> settings) {
        return direct(
                "dubbo",
                settings.andThen(
                        reference -> reference.setUrl(reference.getUrl() + ";" + deployment.url("stock", "tri"))));
    }

    private static <T> T registered(Consumer<ReferenceConfig<T>> settings) {
        var reference = new ReferenceConfig<T>(order.getBean(ModuleModel.class));
        reference.setInterface(Ledger.class.getName());
        reference.setGroup("stock");
        reference.setScope("remote");
        settings.accept(reference);
        return reference.get();
    }

    private static ConfigurableApplicationContext start(String service, String... settings) {
        deployment.renewDubboPorts(service);
        return SpringApplication.run(LedgerApplication.class, deployment.arguments(service, settings));
    }
}
