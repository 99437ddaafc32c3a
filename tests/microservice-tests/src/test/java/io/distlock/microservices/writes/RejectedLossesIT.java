package io.distlock.microservices.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.web.client.RestClient;

/**
 * Undone work and a checked exception roll back if, and only if, the initiator rejects these problems. The called services always list
 * them: "stock" with joined connections, and "account" under JTA.
 */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
@ParameterizedClass(name = "{0}, rejected: {1}")
@CsvSource({
    "distlock.txn.xa.enabled=false, true",
    "spring.config.name=joined, true",
    "spring.config.name=application, true",
    "spring.config.name=joined, false"
})
class RejectedLossesIT {

    private static final String UNDONE = CallProblem.UNDONE_WORK.tag();
    private static final String CHECKED = TransactionProblem.CHECKED_EXCEPTION.tag();
    private static final String DEFAULTS = "distlock.diagnostics.warn=";

    private static Cluster cluster;
    private static List<ConfigurableApplicationContext> called;
    private static ConfigurableApplicationContext initiator;

    private final String id = UUID.randomUUID().toString();
    private final Orders orders = initiator.getBean(Orders.class);
    private final boolean rejects;

    RejectedLossesIT(String mode, boolean rejects) {
        this.rejects = rejects;
    }

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        for (String service : List.of("order", "stock", "account")) {
            cluster.jdbc(service).sql("CREATE TABLE entry (id VARCHAR(50))").update();
            cluster.jdbc(service).sql("CREATE TABLE item (id INT PRIMARY KEY)").update();
        }
        called = List.of(
                start("stock", "account", ServiceMode.JOINED.configuration(), DEFAULTS),
                start("account", "stock", ServiceMode.JTA.configuration(), DEFAULTS));
    }

    @BeforeParameterizedClassInvocation
    static void startInitiator(String mode, boolean rejects) {
        initiator = start("order", "stock", mode, rejects ? DEFAULTS : DEFAULTS + CallProblem.UNDONE_WORK.id());
        Stream.concat(called.stream(), Stream.of(initiator))
                .map(caller -> caller.getBean(TargetInstances.class))
                .forEach(known -> called.forEach(service -> Cluster.eventually(() -> assertThat(
                                known.of(service.getEnvironment().getRequiredProperty("spring.application.name")))
                        .contains(Cluster.address(service)))));
    }

    private static ConfigurableApplicationContext start(String name, String callee, String mode, String accepted) {
        return cluster.start(
                name,
                WritingService.class,
                mode,
                accepted,
                "callee=" + callee,
                "distlock.txn.idempotency.enabled=true",
                "distlock.txn.timeout=100s");
    }

    @AfterParameterizedClassInvocation
    static void stopInitiator() {
        initiator.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void undoneWorkBesideATry(CapturedOutput output) {
        placeWithUndoneWork(() -> {
            call("account", "try");
            call("stock", "undone");
        });

        assertStored(!rejects, "account");
        assertThat(output).doesNotContain(ConfigProblem.FIXED_ACTION.tag());
    }

    @Test
    void undoneWorkUnderJta(CapturedOutput output) {
        placeWithUndoneWork(() -> call("account", "undone-independently"));

        assertStored(!rejects);
        assertThat(output).contains(UNDONE);
    }

    @Test
    void undoneWorkOfAnIndirectCall() {
        assertThatThrownBy(() -> orders.placeUnchecked(id, () -> call("account", "forward/stock/undone")))
                .hasMessageContainingAll("Service 'account' voted to roll back", UNDONE);

        assertStored(false);
    }

    @Test
    void laterCallDoesNotClearUndoneWork() {
        placeWithUndoneWork(() -> {
            call("stock", "undone-item");
            call("stock", "try");
        });

        assertStored(!rejects, "stock");
    }

    @Test
    void undoneWorkCommitsIfTheResponseLosesItsHeader() {
        RestClient behindProxy = initiator
                .getBean(RestClient.Builder.class)
                .clone()
                .requestInterceptor((request, body, execution) -> {
                    ClientHttpResponse response = execution.execute(request, body);
                    HttpHeaders writable = new HttpHeaders(response.getHeaders());
                    assertThat(writable.remove(RemoteHeaders.WRITES)).isNotEmpty();
                    return response;
                })
                .build();

        orders.placeUnchecked(id, () -> behindProxy
                .post()
                .uri("http://stock/undone/" + id)
                .retrieve()
                .toBodilessEntity());

        assertStored(true);
        assertThat(rowsIn("stock")).isZero();
    }

    @Test
    void checkedExceptionRollsBackAndReachesItsCaller(CapturedOutput output) {
        assertThatThrownBy(() -> orders.placeWithoutRules(id, this::writeAndTry))
                .isExactlyInstanceOf(IOException.class);

        assertStored(false, "stock", "account");
        assertThat(output.getAll().lines().filter(line -> line.contains("Orders.placeWithoutRules threw")))
                .isNotEmpty()
                .anyMatch(line -> line.endsWith(CHECKED));
    }

    @Test
    void checkedExceptionAfterRequiredWritesReachesItsCaller() {
        assertThatThrownBy(() -> orders.placeAndThrow(id, this::writeAndTry)).isExactlyInstanceOf(IOException.class);

        assertStored(true, "stock", "account");
    }

    @Test
    void ruleOfTheLocalTransactionExemptsAMethod() {
        assertThatThrownBy(() -> orders.placeWithLocalRule(id, this::writeAndTry))
                .isExactlyInstanceOf(IOException.class);

        assertStored(true, "stock", "account");
    }

    @Test
    void ruleOfTheDistributedTransactionExemptsAMethod() {
        assertThatThrownBy(() -> orders.placeWithRule(id, this::writeAndTry)).isExactlyInstanceOf(IOException.class);

        assertStored(true, "stock", "account");
    }

    @Test
    void orderWithoutALossCommitsSilently(CapturedOutput output) {
        int earlier = output.length();

        orders.placeUnchecked(id, () -> {
            call("stock", "error-code");
            assertThatThrownBy(() -> orders.placeWithRule("nested", this::writeAndTry))
                    .isExactlyInstanceOf(IOException.class);
        });

        assertStored(true, "stock", "account");
        assertThat(output.getAll().substring(earlier)).doesNotContain(UNDONE, CHECKED);
    }

    private void placeWithUndoneWork(Runnable calls) {
        if (rejects) {
            assertThatThrownBy(() -> orders.placeUnchecked(id, calls))
                    .isInstanceOf(UnexpectedRollbackException.class)
                    .hasMessageContainingAll("lacks the work of", "undone", UNDONE);
        } else {
            orders.placeUnchecked(id, calls);
        }
    }

    private void writeAndTry() {
        call("stock", "write");
        call("account", "try");
    }

    private void call(String service, String handler) {
        initiator.getBean(Calls.class).call(service, "/" + handler + "/" + id);
    }

    /** Checks the initiator and these called services. A cancel can follow the outcome. */
    private void assertStored(boolean isStored, String... services) {
        int expected = isStored ? 1 : 0;
        cluster.awaitNothingPrepared();
        assertThat(rowsIn("order")).isEqualTo(expected);
        for (String service : services) {
            Cluster.eventually(() -> assertThat(rowsIn(service)).as(service).isEqualTo(expected));
        }
    }

    private int rowsIn(String service) {
        return cluster.jdbc(service)
                .sql("SELECT count(*) FROM entry WHERE id = ?")
                .param(id)
                .query(Integer.class)
                .single();
    }
}
