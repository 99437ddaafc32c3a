package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.idempotency.Payments.FirstVersion;
import io.distlock.txn.autoconfigure.idempotency.Payments.Payment;
import io.distlock.txn.autoconfigure.idempotency.Payments.SecondVersion;
import io.distlock.txn.autoconfigure.idempotency.Payments.Transfer;
import io.distlock.txn.autoconfigure.idempotency.Payments.Webhook;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.idempotency.RequestTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** A repeat gets exactly the first answer, or a problem says why it cannot. None of these programs is rejected. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class RepeatsIT {

    private static final int POOL_SIZE = 4;
    private static final int REPEATS = 2 * POOL_SIZE;

    private static DatabaseServer server;

    private final ServiceDatabase database = ServiceDatabase.create(server, server.platform());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch release = new CountDownLatch(1);
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    IdempotencyAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class))
            .withBean(HikariDataSource.class, this::pool)
            .withUserConfiguration(Payments.class)
            .withPropertyValues(
                    "distlock.initialize-schema=always",
                    "distlock.txn.idempotency.enabled=true",
                    "distlock.txn.idempotency.wait-time=10m");

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createTable() {
        database.jdbc().execute("CREATE TABLE payment (n INT)");
    }

    @AfterEach
    void clear() {
        release.countDown();
        threads.shutdownNow();
        SecurityContextHolder.clearContext();
        RequestContextHolder.resetRequestAttributes();
    }

    @Test
    void checkedExceptionThatNoRuleNamesIsLoggedOnce(CapturedOutput output) {
        run(payments -> {
            assertThatIOException().isThrownBy(() -> payments.listen("a", Shop.failingChecked()));
            assertThat(output).doesNotContain(TransactionProblem.CHECKED_EXCEPTION.tag());

            assertThatIOException().isThrownBy(() -> payments.run("a", Shop.failingChecked()));
            assertThatIOException().isThrownBy(() -> payments.run("a", Shop.failingChecked()));

            assertThat(output).containsOnlyOnce(TransactionProblem.CHECKED_EXCEPTION.tag());
            assertThat(payments.run("a", () -> "done")).isOne();
        });
    }

    @Test
    void idThatIsSetInAnArgumentIsReported(CapturedOutput output) {
        run(payments -> payments.save("a", new Payment()));

        assertThat(linesWith(output, IdempotencyProblem.CHANGES_ARGUMENT))
                .singleElement()
                .asString()
                .contains("'payment'");
    }

    @Test
    void ignoredFieldsOfAnEqualResultAreReported(CapturedOutput output) {
        run(payments -> payments.invoice("a"));

        assertThat(String.join("", linesWith(output, IdempotencyProblem.RESULT_INCOMPLETE)))
                .contains("'lines'", "'amount'");
    }

    @Test
    void changedPayloadIsReportedOnceAndAcceptedWithCompare(CapturedOutput output) {
        Webhook first = new Webhook("a", 5, List.of());
        Webhook second = new Webhook("a", 5, List.of("timeout"));
        run(payments -> {
            int whole = payments.receiveWhole(first);
            assertReused(() -> payments.receiveWhole(second));
            assertReused(() -> payments.receiveWhole(second));
            assertThat(linesWith(output, IdempotencyProblem.OTHER_REQUEST))
                    .singleElement()
                    .asString()
                    .contains("'whole'", "compare");

            assertThat(List.of(payments.receive(first), payments.receive(second)))
                    .containsOnly(whole + 1);
            assertReused(() -> payments.receive(new Webhook("a", 6, List.of())));
            signIn(new TestingAuthenticationToken("bob", ""));
            assertReused(() -> payments.receive(first));
        });
    }

    @Test
    void conditionMakesTheKeyOptional() {
        run(payments -> assertThat(Stream.of(null, null, "a", "a").map(payments::payWithOptionalKey))
                .containsExactly(1, 2, 3, 3));

        assertThat(database.jdbc().queryForList("SELECT id FROM distlock_txn_request"))
                .hasSize(1);
    }

    @Test
    void nestedSubtypeIsCompared() {
        run(payments -> {
            assertThat(payments.transfer("a", new Transfer(new Shop.Deposit(5))))
                    .isOne();
            assertThat(payments.transfer("a", new Transfer(new Shop.Deposit(5))))
                    .isOne();

            assertReused(() -> payments.transfer("a", new Transfer(new Shop.Withdrawal(5))));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void fieldsWithDefaultValuesDoNotMakeAnotherRequestInEitherDirection(int discount) {
        runner.withBean(FirstVersion.class)
                .run(before -> runner.withBean(SecondVersion.class).run(after -> {
                    FirstVersion first = before.getBean(FirstVersion.class);
                    SecondVersion second = after.getBean(SecondVersion.class);
                    FirstVersion.Order old = new FirstVersion.Order("tea", discount);
                    SecondVersion.ExtendedOrder extended =
                            new SecondVersion.ExtendedOrder("tea", discount, false, List.of());

                    first.place("a", old);
                    second.place("b", extended);

                    assertThat(second.place("a", extended)).isEqualTo(new SecondVersion.ExtendedReceipt(1, 0));
                    assertThat(first.place("b", old)).isEqualTo(new FirstVersion.Receipt(2));
                    assertReused(
                            () -> second.place("a", new SecondVersion.ExtendedOrder("tea", discount, true, List.of())));
                }));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void fieldsWithDefaultValuesDoNotMakeAnotherKeyInEitherDirection(int shop) {
        runner.withBean(FirstVersion.class)
                .run(before -> runner.withBean(SecondVersion.class).run(after -> {
                    FirstVersion first = before.getBean(FirstVersion.class);
                    SecondVersion second = after.getBean(SecondVersion.class);

                    first.pay(new FirstVersion.Key("a", shop));
                    second.pay(new SecondVersion.ExtendedKey("b", shop, false));

                    assertThat(second.pay(new SecondVersion.ExtendedKey("a", shop, false)))
                            .isOne();
                    assertThat(first.pay(new FirstVersion.Key("b", shop))).isEqualTo(2);
                    assertThat(second.pay(new SecondVersion.ExtendedKey("a", shop, true)))
                            .isEqualTo(2);
                    assertThat(first.pay(new FirstVersion.Key("b", shop + 1))).isOne();
                }));
    }

    @Test
    void principalWithoutANameOfItsOwnIsReported(CapturedOutput output) {
        record LoginUser(long id, Instant expiry) {}
        run(payments -> {
            signIn(new TestingAuthenticationToken(
                    User.withUsername("alice").password("").build(), ""));
            payments.payWithOptionalKey("a");
            assertThat(linesWith(output, IdempotencyProblem.UNSTABLE_PRINCIPAL)).isEmpty();

            signIn(new TestingAuthenticationToken(new LoginUser(1, Instant.EPOCH), ""));
            payments.payWithOptionalKey("b");
        });

        assertThat(linesWith(output, IdempotencyProblem.UNSTABLE_PRINCIPAL))
                .singleElement()
                .asString()
                .contains("LoginUser is its toString()");
    }

    @Test
    void workerThreadWithTheAttributesOfAnEndedRequestWorks() {
        MockHttpServletResponse response = new MockHttpServletResponse();
        ServletRequestAttributes ended = new ServletRequestAttributes(
                new MockHttpServletRequest() {
                    @Override
                    public Principal getUserPrincipal() {
                        throw new IllegalStateException("The request object has been recycled");
                    }
                },
                response);
        ended.requestCompleted();
        RequestContextHolder.setRequestAttributes(ended);

        run(payments -> assertThat(Stream.of("a", "a").map(payments::payWithOptionalKey))
                .containsExactly(1, 1));

        assertThat(response.getHeaderNames()).isEmpty();
    }

    @Test
    void responseCountsAsReplayedOnlyIfAllItsCallsWere() {
        run(payments -> assertThat(Stream.of("a", "a", "a b", "c a").map(keys -> {
                    MockHttpServletResponse response = new MockHttpServletResponse();
                    RequestContextHolder.setRequestAttributes(
                            new ServletRequestAttributes(new MockHttpServletRequest(), response));
                    Stream.of(keys.split(" ", -1)).forEach(payments::payWithOptionalKey);
                    return String.valueOf(response.getHeader("Idempotent-Replayed"));
                }))
                .containsExactly("null", "true", "false", "null"));
    }

    @Test
    void repeatsOnOneInstanceWaitWithoutAConnection() {
        runner.run(context -> {
            Payments payments = context.getBean(Payments.class);
            Future<Integer> first = startSlowCall(payments, "slow");
            List<FutureTask<Integer>> repeats = new ArrayList<>();
            for (int i = 0; i < REPEATS; i++) {
                FutureTask<Integer> repeat = new FutureTask<>(() -> payments.run("slow", () -> "repeated"));
                Thread thread = new Thread(repeat);
                thread.start();
                await().atMost(TestTimeout.LIMIT).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
                repeats.add(repeat);
            }

            assertThat(context.getBean(HikariDataSource.class)
                            .getHikariPoolMXBean()
                            .getActiveConnections())
                    .isOne();
            release.countDown();

            for (Future<Integer> repeat : repeats) {
                assertThat(repeat.get()).isEqualTo(first.get());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"1s", "10m"})
    void repeatGetsTheResultWhileACallbackOfTheFirstCallStillRuns(String waitTime) {
        CountDownLatch committed = new CountDownLatch(1);
        TransactionSynchronization slowMail = new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                committed.countDown();
                await().atMost(TestTimeout.LIMIT).until(() -> release.getCount() == 0);
            }
        };
        runner.withPropertyValues("distlock.txn.idempotency.wait-time=" + waitTime)
                .run(context -> {
                    Payments payments = context.getBean(Payments.class);
                    Future<Integer> first = threads.submit(() -> payments.run("a", () -> {
                        TransactionSynchronizationManager.registerSynchronization(slowMail);
                        return "first";
                    }));
                    await().atMost(TestTimeout.LIMIT).until(() -> committed.getCount() == 0);

                    assertThat(payments.run("a", () -> "repeated")).isOne();

                    release.countDown();
                    assertThat(first.get()).isOne();
                });
    }

    @Test
    void userOfAnAuthenticationWithItsOwnNameIsNotPrinted() {
        Object lazyUser = new Object() {
            @Override
            public String toString() {
                throw new IllegalStateException("no session");
            }
        };
        signIn(new TestingAuthenticationToken(lazyUser, "") {
            private static final long serialVersionUID = 1L;

            @Override
            public String getName() {
                return "alice";
            }
        });

        run(payments -> assertThat(payments.payWithOptionalKey("a")).isOne());
    }

    @Test
    void serializableCallsWithDifferentKeysDoNotConflict() throws SQLException {
        Duration time = Duration.ofMinutes(10);
        try (HikariDataSource pool = pool();
                Connection first = pool.getConnection();
                Connection second = pool.getConnection();
                Connection third = pool.getConnection()) {
            new RequestTable(first).create();
            int key = 0;
            for (Connection connection : List.of(first, second, third)) {
                connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                connection.setAutoCommit(false);
                RequestTable table = new RequestTable(connection);
                Request request = Request.of("shop", "pay", ++key, null, List.of());
                assertThat(table.claim(request, time, time, () -> {})).isEmpty();
                table.complete(request, "{\"arguments\":[\"done\"]}", time);
            }

            third.commit();
            second.commit(); // PostgreSQL aborts the middle of a chain of read-write dependencies
            first.commit();
        }

        assertThat(database.jdbc().queryForList("SELECT result FROM distlock_txn_request", String.class))
                .hasSize(3)
                .allMatch(result -> result.contains("done"));
    }

    @Test
    void statementOfTheManualForgetsOneKey() throws IOException {
        String function = DatabaseServer.isPostgres() ? "sha256(" : "SHA2(";
        String statement = Files.readAllLines(Path.of("../../docs/reference/idempotency.md")).stream()
                .filter(line -> line.startsWith("DELETE") && line.contains(function))
                .findFirst()
                .orElseThrow();
        runner.withPropertyValues("spring.application.name=Shop").run(context -> {
            Payments payments = context.getBean(Payments.class);
            payments.run("4711", () -> "first");
            payments.run("4712", () -> "first");

            database.jdbc().update(statement.replace("\"pay\"", "\"run\""));

            assertThat(payments.run("4711", () -> "again")).isEqualTo(3);
            assertThat(payments.run("4712", () -> "again")).isEqualTo(2);
        });
    }

    private Future<Integer> startSlowCall(Payments payments, String key) {
        CountDownLatch runs = new CountDownLatch(1);
        Future<Integer> call = threads.submit(() -> payments.run(key, () -> {
            runs.countDown();
            return release.await(TestTimeout.SECONDS, TimeUnit.SECONDS);
        }));
        await().atMost(TestTimeout.LIMIT).until(() -> runs.getCount() == 0);
        return call;
    }

    private void run(ThrowingConsumer<Payments> test) {
        runner.run(context -> test.accept(context.getBean(Payments.class)));
    }

    private HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(DatabaseUrl.dataSource(database.url()));
        pool.setMaximumPoolSize(POOL_SIZE);
        return pool;
    }

    private static void assertReused(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    private static void signIn(Authentication user) {
        SecurityContextHolder.getContext().setAuthentication(user);
    }

    private static List<String> linesWith(CapturedOutput output, Problem problem) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains(problem.tag()))
                .toList();
    }
}
