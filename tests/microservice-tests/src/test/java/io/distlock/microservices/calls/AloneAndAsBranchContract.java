package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.microservices.Cluster;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/** A handler that is correct when called alone is correct as a branch: the same rows, events, messages and warnings. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
abstract class AloneAndAsBranchContract {

    static Cluster cluster;
    static ConfigurableApplicationContext working;
    static ConfigurableApplicationContext other;
    static ConfigurableApplicationContext routed;
    static ConfigurableApplicationContext order;
    static RestClient client;
    static volatile URI calls;
    static volatile URI phaseTwo;

    /** @param mode the properties that select how databases join */
    static void start(String... mode) {
        cluster = new Cluster();
        cluster.jdbc("stock")
                .sql("CREATE TABLE item (sku VARCHAR(40) PRIMARY KEY, free INT CHECK (free >= 0))")
                .update();
        cluster.jdbc("order")
                .sql("CREATE TABLE purchase (sku VARCHAR(40) PRIMARY KEY)")
                .update();
        working = start("stock", StockService.class, mode, "spring.jpa.open-in-view=false", "distlock.strict=true");
        other = start("stock", StockService.class, mode, "spring.jpa.open-in-view=true", "distlock.strict=false");
        routed = start(
                "stock",
                RoutedStockService.class,
                mode,
                "spring.jpa.open-in-view=false",
                "distlock.strict=true",
                "fallback.url=" + cluster.url("fallback"),
                "distlock.jdbc.data-source=tenant",
                "distlock.txn.log.jdbc.data-source=tenant");
        order = start(
                "order", OrderService.class, mode, "distlock.txn.http.targets.stock.url=" + Cluster.address(working));
        ClientHttpRequestFactory http = new JdkClientHttpRequestFactory();
        client = order.getBean(RestClient.Builder.class)
                .baseUrl(Cluster.address(working))
                .requestFactory((uri, method) ->
                        http.createRequest(calls.resolve(uri.getRawPath() + "?" + uri.getRawQuery()), method))
                .build();
    }

    private static ConfigurableApplicationContext start(
            String service, Class<?> application, String[] mode, String... properties) {
        return cluster.start(service, application, StringUtils.concatenateStringArrays(mode, properties));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        phaseTwo = null;
    }

    @BeforeEach
    void requestsReachTheWorkingInstance() {
        sendRequestsTo(working);
    }

    @AfterEach
    void nothingRemains() {
        cluster.awaitNothingPrepared();
        Cluster.eventually(() -> assertThat(cluster.jdbc("stock")
                        .sql("SELECT branch FROM distlock_txn_branch WHERE branch = '0'")
                        .query()
                        .listOfRows())
                .isEmpty());
    }

    /** MariaDB lets another instance finish an XA branch only after ten seconds, so one handler suffices there. */
    static Stream<Arguments> cases() {
        return Stream.of("jdbc", "jpa", "mybatis", "tcc", "tcc-jdbc", "tcc-jpa", "no-database")
                .flatMap(handler -> Stream.of(true, false).flatMap(commit -> Stream.of(false, true)
                        .filter(elsewhere -> !elsewhere || detachesBranches() || handler.equals("mybatis"))
                        .map(elsewhere -> Arguments.of(handler, commit, elsewhere))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void sameEffects(String handler, boolean commit, boolean phaseTwoElsewhere, CapturedOutput output) {
        phaseTwo = Cluster.address(phaseTwoElsewhere ? other : working);

        assertSameEffects(handler, commit, output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa", "mybatis", "load-then-take", "tcc-jpa"})
    void sameEffectsWithOpenInView(String handler, CapturedOutput output) {
        sendRequestsTo(other);

        assertSameEffects(handler, true, output);
        assertSameEffects(handler, false, output);
    }

    /** The instance warns once, so no other test may register a callback there. */
    @Test
    void sameEffectsBehindARouterAfterOneWarningAboutCallbacks(CapturedOutput output) throws Exception {
        sendRequestsTo(routed);
        String sku = item();

        Cluster.inTransaction(order, () -> call("jdbc", sku));

        assertThat(output)
                .containsPattern("WARN.*select the route there.*" + Pattern.quote(CallProblem.ROUTE_OF_CALLBACK.tag()));
        for (String handler : List.of("jdbc", "jpa", "mybatis")) {
            assertSameEffects(handler, true, output);
            assertSameEffects(handler, false, output);
        }
    }

    @Test
    void tryBehindARouterIsRejectedWithTheRemedy(CapturedOutput output) {
        sendRequestsTo(routed);
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("tcc-jdbc", sku)))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(output).contains(TccProblem.OTHER_DATABASE.tag(), "DatabaseRouting");
        assertThat(free(sku)).isEqualTo(100);
    }

    static void assertSameEffects(String handler, boolean commit, CapturedOutput output) {
        String alone = item();
        String branch = item();
        client.post()
                .uri("/{handler}?sku={sku}&fail={fail}", handler, alone, !commit)
                .exchange((request, response) -> response.getStatusCode());
        int logged = output.length();

        Throwable failure = catchThrowable(() -> Cluster.inTransaction(order, () -> {
            call(handler, branch);
            assertThat(effects(branch)).isEmpty();
            Assert.state(commit, "order failed");
        }));

        assertThat(failure == null ? "" : failure.getMessage()).isEqualTo(commit ? "" : "order failed");
        assertThat(effects(alone)).isEqualTo(commit ? List.of("message", "committed") : List.of("rolled back"));
        Cluster.eventually(() -> assertThat(effects(branch)).isEqualTo(effects(alone)));
        int expected = commit && !handler.equals("no-database") ? 99 : 100;
        Cluster.eventually(() -> assertThat(free(branch)).isEqualTo(free(alone)).isEqualTo(expected));
        assertThat(output.getAll()
                        .substring(logged)
                        .lines()
                        .filter(line -> line.matches(".*(WARN|ERROR).*(exec|callback)-\\d+].*")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"preview-then-take", "take-then-preview", "serializable"})
    void sameAttributes(String handler, CapturedOutput output) throws Exception {
        String alone = item();
        String branch = item();

        call(handler, alone);
        Cluster.inTransaction(order, () -> call(handler, branch));

        cluster.awaitNothingPrepared();
        assertThat(free(branch)).isEqualTo(free(alone)).isEqualTo(99);
        assertThat(effects(branch)).isEqualTo(effects(alone));
        assertThat(output).doesNotContain("HibernateException", "afterCompletion threw", "synchronization failed");
    }

    @ParameterizedTest
    @CsvSource({
        "take-then-mask, plain",
        "take-then-mask, open-in-view",
        "read-then-lock, plain",
        "read-twice, plain",
        "batch-then-take, plain",
        "look-up-then-route, routed"
    })
    void eachMethodHasItsOwnSessions(String handler, String instance) throws Exception {
        sendRequestsTo(Map.of("plain", working, "open-in-view", other, "routed", routed)
                .get(instance));
        String alone = item();
        String branch = item();

        call(handler, alone);
        Cluster.inTransaction(order, () -> call(handler, branch));

        cluster.awaitNothingPrepared();
        assertThat(free(branch)).isEqualTo(free(alone)).isEqualTo(99);
        assertThat(effects(branch)).isEqualTo(effects(alone));
    }

    @Test
    void tccParticipantsStartBesideXaWithoutAWarning(CapturedOutput output) {
        assertThat(output).doesNotContain("Participants cannot work yet");
    }

    @Test
    void separateTransactionThatWaitsForItsCallFailsAndIsNamed(CapturedOutput output) {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("take-then-take-separately", sku)))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(output)
                .containsPattern("WARN.*Steps.separately .*an incoming call.*"
                        + Pattern.quote(separateTransaction().tag()));
        assertThat(free(sku)).isEqualTo(100);
    }

    @Test
    void isolationThatComesTooLateIsReported(CapturedOutput output) throws Exception {
        sendRequestsTo(other);
        String sku = item();

        Cluster.inTransaction(order, () -> call("take-then-serializable", sku));

        cluster.awaitNothingPrepared();
        assertThat(free(sku)).isEqualTo(99);
        assertThat(output)
                .containsPattern("WARN.*Queries.audit .*Declare the level.*"
                        + Pattern.quote(ignoredIsolation().tag()));
    }

    @Test
    void strictModeRejectsIsolationThatComesTooLate(CapturedOutput output) {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("take-then-serializable", sku)))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(free(sku)).isEqualTo(100);
        assertThat(output)
                .containsPattern(
                        "Queries.audit .*" + Pattern.quote(ignoredIsolation().tag()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactionAwareCacheFollowsTheOutcome(boolean commit) {
        String sku = item();

        Throwable failure = catchThrowable(() -> Cluster.inTransaction(order, () -> {
            call("cache", sku);
            assertThat(effects(sku)).isEmpty();
            Assert.state(commit, "order failed");
        }));

        assertThat(failure == null ? "" : failure.getMessage()).isEqualTo(commit ? "" : "order failed");
        Cluster.eventually(() ->
                assertThat(effects(sku)).isEqualTo(commit ? List.of("cached", "committed") : List.of("rolled back")));
    }

    @Test
    void methodTimeoutAbortsABlockedStatement() throws Exception {
        String sku = item();
        try (Connection blocker = DatabaseUrl.dataSource(cluster.url("stock")).getConnection();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.executeUpdate("UPDATE item SET free = 1 WHERE sku = '%s'".formatted(sku));

            assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("impatient", sku)))
                    .isInstanceOf(HttpServerErrorException.class);
        }

        assertThat(free(sku)).isEqualTo(100);
    }

    @Test
    void lockLosesNoUpdate() throws Exception {
        phaseTwo = Cluster.address(detachesBranches() ? other : working);
        String sku = item();
        Callable<String> purchase = () -> {
            Cluster.inTransaction(order, () -> call("locked", sku));
            return sku;
        };
        ExecutorService buyers = Executors.newFixedThreadPool(4);
        try {
            for (Future<String> result : buyers.invokeAll(Collections.nCopies(40, purchase))) {
                result.get();
            }
        } finally {
            buyers.shutdownNow();
        }

        cluster.awaitNothingPrepared();
        assertThat(free(sku)).isEqualTo(60);
    }

    @ParameterizedTest
    @CsvSource({"locked, false", "tcc, true", "released-after-method, true"})
    void lockOutlastsTheVoteOnlyAroundXaWork(String handler, boolean isFree) throws Exception {
        String sku = item();

        Cluster.inTransaction(order, () -> {
            call(handler, sku);
            Optional<LockHandle> lock = other.getBean(LockManager.class)
                    .tryAcquire(LockRequest.of("stock", sku).withWaitTime(Duration.ZERO));
            lock.ifPresent(LockHandle::close);
            assertThat(lock.isPresent()).isEqualTo(isFree);
        });
    }

    @Test
    void optimisticLockPublishesItsVersionWithTheOutcome() throws Exception {
        String sku = item();

        Cluster.inTransaction(order, () -> call("optimistic", sku));
        Cluster.inTransaction(order, () -> call("optimistic", sku));

        cluster.awaitNothingPrepared();
        assertThat(free(sku)).isEqualTo(98);
    }

    static Stream<Arguments> waitsForASibling() {
        return Stream.of(
                Arguments.of("skipping", CallProblem.LOCK_HELD_BY_EARLIER_CALL, "Combine them into one call"),
                Arguments.of(
                        "jdbc",
                        TransactionProblem.LOCK_WAIT_TIMEOUT,
                        "an earlier call of this transaction has changed the same row"));
    }

    @ParameterizedTest
    @MethodSource("waitsForASibling")
    void callThatWaitsForItsSiblingFailsAndNamesIt(
            String handler, Problem problem, String remedy, CapturedOutput output) {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> {
                    call(handler, sku);
                    call(handler, sku);
                }))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(output).contains(problem.tag(), remedy).containsPattern("/1\\.\\d+\\.0\\.\\d+\\.1/stock:dataSource");
        assertThat(free(sku)).isEqualTo(100);
    }

    @Test
    void sixtyCallsFitInAPoolOfTenOrFailWithTheCause(CapturedOutput output) {
        List<String> skus =
                Stream.generate(AloneAndAsBranchContract::item).limit(60).toList();

        Throwable failure =
                catchThrowable(() -> Cluster.inTransaction(order, () -> skus.forEach(sku -> call("jdbc", sku))));

        cluster.awaitNothingPrepared();
        assertThat(failure == null).as("%s", failure).isEqualTo(detachesBranches());
        assertThat(skus).extracting(AloneAndAsBranchContract::free).containsOnly(detachesBranches() ? 99 : 100);
        assertThat(reportsThatCallsHoldThePool(output)).isEqualTo(!detachesBranches());
    }

    @Test
    void callsToOneHandlerAreAcceptedOnAnyInstance(CapturedOutput output) throws Exception {
        List<String> skus = List.of(item(), item());

        Cluster.inTransaction(order, () -> {
            call("read", skus.get(0));
            sendRequestsTo(other);
            call("items/" + skus.get(0), skus.get(0));
            sendRequestsTo(working);
            call("items/" + skus.get(1), skus.get(1));
        });

        cluster.awaitNothingPrepared();
        assertThat(skus).extracting(AloneAndAsBranchContract::free).containsOnly(99);
        assertThat(output).doesNotContain("independentCalls", CallProblem.UNDECLARED_WRITES.tag());
    }

    @Test
    void readOfAnotherHandlerAfterAWriteIsRejected() {
        String sku = item();

        assertRejected("POST /read in service 'stock'.* POST /items/\\{id} in service 'stock'", () -> {
            sendRequestsTo(other);
            call("items/" + sku, sku);
            sendRequestsTo(working);
            call("read", sku);
        });

        assertThat(effects(sku)).isEmpty();
        assertThat(free(sku)).isEqualTo(100);
    }

    @Test
    void callbackIntoOpenWritesIsRejected() {
        String sku = item();

        assertRejected("POST /pay in service 'order'.* transaction 'order' in service 'order'", () -> {
            order.getBean(Orders.class).insert(sku);
            call("call-back", sku);
        });
    }

    @Test
    void useOfADatabaseThatACallbackWroteToIsRejected() {
        String sku = item();

        assertRejected("transaction 'order' in service 'order'.* POST /pay in service 'order'", () -> {
            call("call-back", sku);
            order.getBean(Orders.class).insert(sku);
        });
    }

    @Test
    void eachPairOfHandlersWarnsOnceWithoutStrictMode(CapturedOutput output) throws Exception {
        sendRequestsTo(other);

        for (String writer : List.of("locked", "released-after-method", "locked")) {
            String sku = item();
            Cluster.inTransaction(order, () -> {
                call(writer, sku);
                call("read", sku);
            });
            assertThat(effects(sku)).containsExactly("read 100");
        }

        assertThat(output.getAll().lines().filter(line -> line.contains("independentCalls")))
                .satisfiesExactly(
                        first -> assertThat(first).contains("WARN", "POST /read", "POST /locked"),
                        second -> assertThat(second).contains("WARN", "POST /read", "POST /released-after-method"));
    }

    @Test
    void independentCallsAreNeitherRejectedNorReported(CapturedOutput output) {
        String sku = item();

        order.getBean(Orders.class).independently(() -> {
            order.getBean(Orders.class).insert(sku);
            call("call-back", sku);
            call("optimistic", sku);
            call("read", sku);
        });

        cluster.awaitNothingPrepared();
        assertThat(free(sku)).isEqualTo(99);
        assertThat(output).doesNotContain("independentCalls", CallProblem.UNDECLARED_WRITES.tag());
    }

    @Test
    void callerThatDescribesNoWritesIsNotRejected(CapturedOutput output) throws Exception {
        String sku = item();
        RestClient undeclaring = client.mutate()
                .requestInterceptor((request, body, execution) -> {
                    request.getHeaders().remove(RemoteHeaders.WRITES);
                    return execution.execute(request, body);
                })
                .build();

        Cluster.inTransaction(order, () -> Stream.of("locked", "read").forEach(handler -> undeclaring
                .post()
                .uri("/{handler}?sku={sku}", handler, sku)
                .retrieve()
                .toBodilessEntity()));

        assertThat(effects(sku)).containsExactly("read 100");
        assertThat(output).containsPattern("WARN.*" + Pattern.quote(CallProblem.UNDECLARED_WRITES.tag()));
    }

    @Test
    void noVoteNamesTheRequestAndItsCause(CapturedOutput output) {
        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("invalid", "none")))
                .hasMessageContaining("POST /invalid returned 200");
        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("invalid", "other")))
                .hasMessageContaining("POST /invalid returned 200");

        assertThat(output)
                .containsPattern("WARN.*POST /invalid .*NoSuchElementException.*"
                        + Pattern.quote(CallProblem.HIDDEN_ROLLBACK.tag()))
                .containsOnlyOnce(CallProblem.HIDDEN_ROLLBACK.tag());
    }

    /** Both the initiator's exception and the log name the requests, or else the transaction commits after a warning. */
    static void assertRejected(String requests, Runnable work) {
        String message = requests + ".*Combine the calls, use TCC.*independentCalls = true.*"
                + Pattern.quote(CallProblem.DEPENDENT.tag());

        Throwable failure = catchThrowable(() -> Cluster.inTransaction(order, () -> {
            try {
                work.run();
            } catch (HttpServerErrorException caught) {
                // The application cannot ignore a rejection.
            }
        }));

        cluster.awaitNothingPrepared();
        assertThat(failure).hasMessageFindingMatch(message);
    }

    static boolean reportsThatCallsHoldThePool(CapturedOutput output) {
        return output.getAll()
                .lines()
                .anyMatch(line -> line.contains(CallProblem.POOL_HELD_BY_EARLIER_CALLS.tag())
                        && line.contains("all 10 connections"));
    }

    /** How this mode reports an independent method that waits for the rows of its own call. */
    abstract Problem separateTransaction();

    /** How this mode reports an isolation level that comes too late. */
    abstract Problem ignoredIsolation();

    @ParameterizedTest
    @CsvSource({"false, Transaction", "true, Branch"})
    void branchLimitNamesItsRemedy(boolean asBranch, String subject, CapturedOutput output) {
        String sku = item();
        Runnable request = () -> call("tcc-per-unit", sku);

        assertThatThrownBy(asBranch ? () -> Cluster.inTransaction(order, request) : request::run)
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(output).containsPattern(subject + " .* has 64 branches already.*pass a list to one call");
        Cluster.eventually(() -> assertThat(free(sku)).isEqualTo(100));
    }

    @Test
    void exceptionThatAHandlerTurnsIntoSuccessVotesNo() {
        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("also-invalid", "none")))
                .isInstanceOf(TransactionRolledBackException.class);
    }

    @Test
    void checkedExceptionWithoutAWriteIsSilent(CapturedOutput output) {
        assertThatThrownBy(() -> order.getBean(Orders.class).place()).isInstanceOf(IOException.class);

        assertThat(output).doesNotContain(TransactionProblem.CHECKED_EXCEPTION.tag());
    }

    static boolean detachesBranches() {
        return !"mariadb".equals(System.getProperty(DatabaseServer.KIND));
    }

    static void sendRequestsTo(ConfigurableApplicationContext instance) {
        calls = Cluster.address(instance);
        phaseTwo = calls;
    }

    static void call(String handler, String sku) {
        client.post().uri("/" + handler + "?sku={sku}", sku).retrieve().toBodilessEntity();
    }

    static String item() {
        String sku = UUID.randomUUID().toString();
        other.getBean(JdbcClient.class)
                .sql("INSERT INTO item VALUES (?, 100)")
                .param(sku)
                .update();
        return sku;
    }

    static int free(String sku) {
        return other.getBean(StockService.Items.class).free(sku);
    }

    static List<String> effects(String sku) {
        return StockService.EFFECTS.getOrDefault(sku, List.of());
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(Orders.class)
    static class OrderService {

        @Bean
        TargetAddresses phaseTwoInstance() {
            return (service, base) -> service.equals("stock") && phaseTwo != null
                    ? phaseTwo
                    : Cluster.address(service.equals("order") ? order : working);
        }
    }

    @RestController
    static class Orders {

        @Autowired
        JdbcClient jdbc;

        @Transactional
        public void insert(String sku) {
            jdbc.sql("INSERT INTO purchase VALUES (?)").param(sku).update();
        }

        @DistributedTransaction(independentCalls = true, timeout = "5m")
        public void independently(Runnable work) {
            work.run();
        }

        @PostMapping("/pay")
        @Transactional
        public void pay(String sku) {
            jdbc.sql("DELETE FROM purchase WHERE 1 = 0").update(); // two inserts would not conflict
            jdbc.sql("INSERT INTO purchase VALUES ('p-%s')".formatted(UUID.fromString(sku)))
                    .update();
        }

        @DistributedTransaction
        public void place() throws IOException {
            throw new IOException("printer is offline");
        }
    }
}
