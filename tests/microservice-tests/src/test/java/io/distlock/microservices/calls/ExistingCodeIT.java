package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.calls.BankService.Accounts;
import io.distlock.microservices.calls.BankService.Caller;
import io.distlock.microservices.calls.BankService.Guarded;
import io.distlock.microservices.calls.BankService.Transfers;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.TransactionCoordinator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/**
 * Follows the guide's advice for existing code, and the runbook's searches. Each service has another database mode: "order" the local one,
 * "stock" joined connections, and "account" JTA.
 */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class ExistingCodeIT {

    private static final Map<String, ConfigurableApplicationContext> SERVICES = new HashMap<>();

    /** The service of each report of a hidden exception. */
    private static final List<String> REPORTS = new CopyOnWriteArrayList<>();

    private static Cluster cluster;

    private final String alice = "a" + UUID.randomUUID();
    private final String bob = "b" + UUID.randomUUID();

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        start("stock", ServiceMode.JOINED.configuration(), "distlock.txn.lock-wait=100s");
        start("account", ServiceMode.JTA.configuration(), "distlock.txn.lock-wait=2s");
        start("order", "distlock.txn.xa.enabled=false", "distlock.txn.lock-wait=2s");
    }

    private static void start(String name, String mode, String lockWait) {
        cluster.jdbc(name)
                .sql("CREATE TABLE account (id VARCHAR(50) PRIMARY KEY, balance INT)")
                .update();
        ConfigurableApplicationContext service = cluster.start(
                name,
                BankService.class,
                Stream.concat(
                                Stream.of(
                                        mode,
                                        lockWait,
                                        "distlock.txn.timeout=100s",
                                        "logging.level.io.distlock.txn.outcomes=info",
                                        "logging.level.io.distlock.txn.autoconfigure.incoming.IncomingTransaction=info"),
                                SERVICES.entrySet().stream().map(earlier -> "distlock.txn.http.targets.%s.url=%s"
                                        .formatted(earlier.getKey(), Cluster.address(earlier.getValue()))))
                        .toArray(String[]::new));
        ApplicationProblems.of(service.getBeanFactory()).counts().observe((key, count) -> {
            if (key.problem().equals(TransactionProblem.HIDDEN_EXCEPTION)) {
                REPORTS.add(name);
            }
        });
        SERVICES.put(name, service);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        SERVICES.clear();
    }

    @BeforeEach
    void openAccounts() {
        REPORTS.clear();
        SERVICES.keySet().forEach(service -> cluster.jdbc(service)
                .sql("INSERT INTO account VALUES (?, 100), (?, 100)")
                .params(alice, bob)
                .update());
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "account"})
    void fallbackAfterACallStoresNothing(String initiator) {
        bean(initiator, Guarded.class).withBreaker(() -> call(initiator, "stock", "debit", alice, 1));
        bean(initiator, Guarded.class).withRecover(() -> call(initiator, "stock", "debit", bob, 2));

        assertThat(balances("stock")).containsExactly(100, 100);
        assertThat(REPORTS).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "account"})
    void fallbackOnTheCallerRollsTheCallBack(String initiator) {
        bean(initiator, Caller.class).withBreaker(() -> call(initiator, "stock", "debit", alice, 1));

        assertThat(balances("stock")).containsExactly(100, 100);
        assertThat(REPORTS).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "stock", "account"})
    void fallbackAfterAnOwnWriteStoresNothing(String initiator) {
        bean(initiator, Guarded.class)
                .withBreaker(() -> bean(initiator, BankService.Handlers.class).credit(alice, 1));

        assertThat(balances(initiator)).containsExactly(100, 100);
        assertThat(REPORTS).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void fallbackInACalledServiceRollsBack(String callee) {
        assertThatThrownBy(() -> Cluster.inTransaction(
                        service("order"), () -> call("order", callee, "guarded-credit", alice, 1)))
                .hasStackTraceContaining(TransactionProblem.HIDDEN_EXCEPTION.tag());

        assertThat(balances(callee)).containsExactly(100, 100);
        assertThat(REPORTS).containsExactly(callee);
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "account"})
    void fallbackAfterReadsIsSilent(String initiator) {
        bean(initiator, Guarded.class).withBreaker(() -> {
            assertThat(balances(bean(initiator, JdbcClient.class))).hasSize(2);
            assertThatThrownBy(() -> call(initiator, "stock", "debit", alice, 101))
                    .isInstanceOf(HttpClientErrorException.BadRequest.class);
        });

        assertThat(REPORTS).isEmpty();
    }

    /** The credit comes first, and is undone without a refund. */
    @ParameterizedTest
    @CsvSource({"stock, failed without changes", "account, votes to roll back"})
    void runbookFindsTheMessageOfADeclinedOrder(String callee, String line, CapturedOutput output) {
        assertThatThrownBy(() -> bean("order", Transfers.class).transfer(accounts(callee, () -> {}), bob, alice, 101))
                .isInstanceOf(HttpClientErrorException.BadRequest.class);

        Matcher outcome = Pattern.compile(
                        "Transaction (\\S+) .* businessKey=\"%s\" service=\"%s\" .*".formatted(bob, callee))
                .matcher(output.getAll());
        assertThat(outcome.find()).isTrue();
        assertThat(outcome.group()).doesNotContain("Insufficient balance");
        assertThat(output.getAll().lines())
                .filteredOn(logged -> logged.contains(outcome.group(1)) && logged.contains("Insufficient balance"))
                .singleElement()
                .asString()
                .contains("INFO", line);
        assertThat(balances(callee)).containsExactly(100, 100);
    }

    @Test
    void declineWhoseMessageReachesTheCallerIsNotLogged(CapturedOutput output) throws Exception {
        int logged = output.length();

        Cluster.inTransaction(service("order"), () -> assertThatThrownBy(() -> call("order", "stock", "lookup", bob, 0))
                .isInstanceOf(HttpClientErrorException.NotFound.class));

        assertThat(output.getAll().substring(logged)).doesNotContain("failed without changes");
    }

    @Test
    void oppositeTransfersInTheOrderOfTheirRowsBothCommit() throws Exception {
        Transfers transfers = bean("order", Transfers.class);
        Accounts accounts = overlapping("stock");

        CompletableFuture<Boolean> one = commits(() -> transfers.transfer(accounts, alice, bob, 10));
        CompletableFuture<Boolean> other = commits(() -> transfers.transfer(accounts, bob, alice, 3));

        assertThat(results(one, other)).containsOnly(true);
        assertThat(balances("stock")).containsExactly(93, 107);
    }

    @Test
    void oppositeTransfersThatDebitFirstDeadlock() throws Exception {
        Transfers transfers = bean("order", Transfers.class);
        Accounts accounts = overlapping("account");

        CompletableFuture<Boolean> one = commits(() -> transfers.debitFirst(accounts, alice, bob, 10));
        CompletableFuture<Boolean> other = commits(() -> transfers.debitFirst(accounts, bob, alice, 3));

        assertThat(results(one, other)).contains(false);
        cluster.awaitNothingPrepared();
    }

    @Test
    void runbookListsAPreparedBranchUnderItsTransactionId() throws Exception {
        String query = runbookQuery(DatabaseServer.isPostgres() ? "pg_prepared_xacts" : "innodb_trx");
        JdbcClient stock = cluster.jdbc("stock");

        Cluster.inTransaction(service("order"), () -> {
            call("order", "stock", "credit", alice, 1);
            String id = bean("order", TransactionCoordinator.class)
                    .current()
                    .orElseThrow()
                    .id()
                    .toString();

            if (DatabaseServer.isPostgres()) {
                stock.sql("BEGIN; LOCK account IN ACCESS SHARE MODE; PREPARE TRANSACTION 'of_another_manager'")
                        .update();
                try {
                    assertThat(stock.sql(query)
                                    .query((row, number) -> row.getString("id") + " " + row.getString("locked"))
                                    .list())
                            .contains(id + " account", "of_another_manager account");
                } finally {
                    stock.sql("ROLLBACK PREPARED 'of_another_manager'").update();
                }
                return;
            }
            assertThat(stock.sql("XA RECOVER")
                            .query((row, number) -> row.getString("data").substring(0, row.getInt("gtrid_length")))
                            .list())
                    .containsExactly(id);
            if (!DatabaseServer.isMariaDb()) { // it has no table data_locks
                eventually(() -> assertThat(stock.sql(query)
                                .query((row, number) -> row.getString("object_name"))
                                .list())
                        .contains("account"));
            }
        });
    }

    /** MySQL refreshes {@code innodb_trx} only after 100 ms without a query. */
    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TestTimeout.LIMIT).pollInterval(Duration.ofMillis(200)).untilAsserted(assertion);
    }

    private static String runbookQuery(String table) throws IOException {
        return Pattern.compile("(?s)```sql\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/operate/runbook.md")))
                .results()
                .map(block -> block.group(1))
                .filter(sql -> sql.contains(table))
                .findFirst()
                .orElseThrow();
    }

    /** The first call to return waits until the other transfer holds a row too, or waits for one. */
    private static Accounts overlapping(String callee) {
        AtomicInteger returned = new AtomicInteger();
        return accounts(callee, () -> {
            returned.incrementAndGet();
            eventually(() -> assertThat(returned.get() > 1 || cluster.database().waitingSessions() > 0)
                    .isTrue());
        });
    }

    private static Accounts accounts(String callee, Runnable afterCall) {
        return new Accounts() {
            @Override
            public void debit(String id, int amount) {
                call("order", callee, "debit", id, amount);
                afterCall.run();
            }

            @Override
            public void credit(String id, int amount) {
                call("order", callee, "credit", id, amount);
                afterCall.run();
            }
        };
    }

    private static void call(String from, String to, String handler, String id, int amount) {
        bean(from, RestClient.Builder.class)
                .build()
                .post()
                .uri(Cluster.address(service(to)) + "/{handler}?id={id}&amount={amount}", handler, id, amount)
                .retrieve()
                .toBodilessEntity();
    }

    private static CompletableFuture<Boolean> commits(Runnable transfer) {
        return CompletableFuture.runAsync(transfer, task -> new Thread(task).start())
                .handle((done, failure) -> failure == null);
    }

    private static List<Boolean> results(CompletableFuture<Boolean> one, CompletableFuture<Boolean> other)
            throws Exception {
        return List.of(
                one.get(TestTimeout.SECONDS, TimeUnit.SECONDS), other.get(TestTimeout.SECONDS, TimeUnit.SECONDS));
    }

    private List<Integer> balances(String service) {
        cluster.awaitNothingPrepared();
        return balances(cluster.jdbc(service));
    }

    private List<Integer> balances(JdbcClient jdbc) {
        return jdbc.sql("SELECT balance FROM account WHERE id IN (?, ?) ORDER BY id")
                .params(alice, bob)
                .query((row, number) -> row.getInt(1))
                .list();
    }

    private static ConfigurableApplicationContext service(String name) {
        return Objects.requireNonNull(SERVICES.get(name));
    }

    private static <T> T bean(String service, Class<T> type) {
        return service(service).getBean(type);
    }
}
