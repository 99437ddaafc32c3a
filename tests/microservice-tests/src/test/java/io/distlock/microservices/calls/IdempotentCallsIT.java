package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.microservices.Cluster;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/** Idempotent methods in initiators and called services. "stock" joins its connections, and "account" uses JTA. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class IdempotentCallsIT {

    private static final Map<String, ConfigurableApplicationContext> SERVICES = new HashMap<>();

    private static Cluster cluster;

    private final String key = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("stock");
        for (String name : List.of("stock", "account")) {
            cluster.jdbc(name).sql("CREATE TABLE entry (id VARCHAR(50))").update();
            cluster.jdbc(name).sql("CREATE TABLE note (id VARCHAR(50))").update();
            SERVICES.put(
                    name,
                    cluster.start(
                            name,
                            Service.class,
                            "distlock.txn.idempotency.enabled=true",
                            "distlock.txn.idempotency.wait-time=1s"));
        }
        for (ConfigurableApplicationContext caller : SERVICES.values()) {
            TargetInstances known = caller.getBean(TargetInstances.class);
            SERVICES.forEach((name, service) ->
                    Cluster.eventually(() -> assertThat(known.of(name)).contains(Cluster.address(service))));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
        SERVICES.clear();
    }

    @ParameterizedTest
    @CsvSource({"stock, account", "account, stock"})
    void initiatorRepeatsOnlyAfterARollback(String from, String to) {
        Service initiator = SERVICES.get(from).getBean(Service.class);
        initiator.setWork(() -> {
            var unused = call(from, to, "notes", key + 1);
            throw new IllegalStateException("declined");
        });
        assertThatThrownBy(() -> initiator.place(key)).hasMessage("declined");
        initiator.setWork(() -> call(from, to, "entries", key));

        String first = initiator.place(key);
        initiator.setWork(() -> call(from, to, "notes", key + 2));

        assertThat(initiator.place(key)).isEqualTo(first);
        assertThat(List.of(rows(from, "entry", key), rows(to, "entry", key))).containsOnly(1);
        assertThat(List.of(rows(to, "note", key + 1), rows(to, "note", key + 2)))
                .containsOnly(0);
    }

    @ParameterizedTest
    @CsvSource({"stock, account", "account, stock"})
    void recordOfACalledServiceFollowsTheOutcome(String from, String to, CapturedOutput output) throws Exception {
        assertThatThrownBy(() -> Cluster.inTransaction(SERVICES.get(from), () -> {
                    var unused = call(from, to, "entries", key);
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        cluster.awaitNothingPrepared();

        for (int attempt = 0; attempt < 2; attempt++) {
            Cluster.inTransaction(SERVICES.get(from), () -> List.of("entries", "notes")
                    .forEach(handler -> assertThat(call(from, to, handler, key)).isNotEmpty()));
        }

        assertThat(List.of(rows(to, "entry", key), rows(to, "note", key))).containsOnly(1);
        assertThat(output).doesNotContain(CallProblem.UNDONE_WORK.tag());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void repeatOfAPreparedCallIsInProgress(String to) throws Exception {
        String from = to.equals("stock") ? "account" : "stock";

        Cluster.inTransaction(SERVICES.get(from), () -> {
            var unused = call(from, to, "entries", key);
            assertThatThrownBy(CompletableFuture.supplyAsync(() -> RestClient.create()
                            .post()
                            .uri(Cluster.address(SERVICES.get(to)) + "/entries/" + key)
                            .retrieve()
                            .toBodilessEntity())::join)
                    .hasCauseInstanceOf(HttpClientErrorException.Conflict.class);
        });

        assertThat(rows(to, "entry", key)).isOne();
    }

    /** Under JTA, REQUIRES_NEW begins another distributed transaction, which the remote work joins. */
    @Test
    void independentRecordOfRemoteWorkIsRejected() throws Exception {
        Service initiator = SERVICES.get("stock").getBean(Service.class);
        initiator.setWork(() -> call("stock", "account", "entries", key));

        assertThatThrownBy(() -> Cluster.inTransaction(SERVICES.get("stock"), () -> initiator.placeIndependently(key)))
                .hasMessageContainingAll(IdempotencyProblem.SEPARATE_TRANSACTION.tag(), "Service.placeIndependently'");

        assertThat(rows("account", "entry", key)).isZero();
        initiator.setWork(() -> "local");
        Cluster.inTransaction(SERVICES.get("stock"), () -> assertThat(initiator.placeIndependently(key))
                .isEqualTo("local"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void recordInsideATryIsRejected(String name) {
        assertThatThrownBy(() -> Cluster.inTransaction(
                        SERVICES.get(name),
                        () -> SERVICES.get(name).getBean(Steps.class).enter(key)))
                .hasMessageContainingAll(IdempotencyProblem.IN_TRY.tag(), "Service.enter'");

        assertThat(rows(name, "entry", key)).isZero();
    }

    private static String call(String from, String to, String handler, String id) {
        return String.valueOf(SERVICES.get(from)
                .getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri("%s/%s/%s".formatted(Cluster.address(SERVICES.get(to)), handler, id))
                .retrieve()
                .body(String.class));
    }

    private static int rows(String service, String table, String id) {
        cluster.awaitNothingPrepared();
        return cluster.jdbc(service)
                .sql("SELECT count(*) FROM %s WHERE id = ?".formatted(table))
                .param(id)
                .query(Integer.class)
                .single();
    }

    @TccParticipant(name = "entries")
    static class Steps {

        @Autowired
        private Service service;

        @Autowired
        private JdbcTemplate jdbc;

        @Try(compensating = true)
        public void enter(String id) {
            var unused = service.enter(id);
        }

        @Cancel
        public void undo(String id) {
            jdbc.update("DELETE FROM entry WHERE id = ?", id);
        }
    }

    @EnableAutoConfiguration
    @Import(Steps.class)
    @RestController
    static class Service {

        @Autowired
        private JdbcTemplate jdbc;

        private volatile Supplier<String> work = () -> "";

        public void setWork(Supplier<String> work) {
            this.work = work;
        }

        @Idempotent(key = "#id")
        @DistributedTransaction
        @Transactional
        public String place(String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id);
            return work.get();
        }

        @Idempotent(key = "#id")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public String placeIndependently(String id) {
            return work.get();
        }

        @PostMapping("/entries/{id}")
        @Idempotent(key = "#id")
        @Transactional
        public String enter(@PathVariable String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id);
            return UUID.randomUUID().toString();
        }

        @PostMapping("/notes/{id}")
        @Idempotent(key = "#id")
        @Transactional
        public String note(@PathVariable String id) {
            jdbc.update("INSERT INTO note VALUES (?)", id);
            return UUID.randomUUID().toString();
        }
    }
}
