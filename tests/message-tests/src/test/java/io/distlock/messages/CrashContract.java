package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Kills real processes, and checks their messages after recovery. The two scenarios share the servers and run at the same time, because
 * both spend much of it waiting for leases to expire.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class CrashContract {

    /** Steps of the order service before its decision. */
    private static final List<String> UNDECIDED = List.of(
            "charging",
            "charged",
            "applying-points",
            "sent",
            "called",
            "BEFORE_PREPARE",
            "AFTER_VOTE",
            "BEFORE_DECISION");

    private static final List<String> DECIDED = List.of(
            "AFTER_DECISION",
            "BEFORE_COMMIT_OF_BRANCH",
            "AFTER_COMMIT_OF_BRANCH",
            "BEFORE_COLLECTION",
            "order-before-publish",
            "order-after-publish");

    private static final List<String> ROLLING_BACK =
            List.of("BEFORE_ROLLBACK_OF_BRANCH", "undoing-points", "refunding");
    private static final List<String> CALLEE_WORKING = List.of("applying-box", "applying-label", "packing");
    private static final List<String> CALLEE_PUBLISHING =
            List.of("warehouse-before-publish", "warehouse-after-publish");
    private static final List<String> CALLEE_ROLLING_BACK = List.of("undoing-label", "undoing-box");

    /** The default, for which a refund waits after a crash in its step. Processes that stop orders need longer. */
    private static final String RECOVERING = "--distlock.txn.participants.timeout=10s";

    private final TestBroker broker = startBroker();
    private final Deployment deployment = new Deployment();
    private final List<WorkerProcess> workers = new ArrayList<>();
    private final Map<String, Boolean> commits = new LinkedHashMap<>();
    private final WalletCrashes wallets =
            new WalletCrashes(getClass().getSimpleName(), broker, deployment.createDatabase("wallets"));
    private final FutureTask<?> walletRun = new FutureTask<>(wallets::run, null);

    abstract TestBroker startBroker();

    @BeforeAll
    void startWallets() {
        new Thread(walletRun, "wallet-crashes").start();
    }

    @AfterAll
    void stop() {
        walletRun.cancel(true);
        wallets.close();
        workers.forEach(WorkerProcess::close);
        deployment.close();
        broker.close();
    }

    @Test
    @Order(2)
    void orderedMessagesOfThreeInstancesSurviveKillsAndOutages() throws Exception {
        walletRun.get();

        DeliveryOrder delivery = await().atMost(TestTimeout.LIMIT).until(wallets::delivery, seen -> {
            List<DeliveryOrder.Finding> findings = seen.findings();
            return findings.isEmpty() || !findings.stream().allMatch(DeliveryOrder.Finding::isTransient);
        });

        assertThat(delivery.findings()).isEmpty();
        assertThat(delivery.committed()).hasSize(Wallets.COUNT).allSatisfy((key, bodies) -> assertThat(bodies)
                .anyMatch(body -> body.contains(":plain:"))
                .anyMatch(body -> body.contains(":distributed:")));
    }

    /** Without ordering, and with an order at every step of two services. */
    @Test
    @Order(1)
    void messagesAndCompensationsFollowTheOutcome() {
        List<String> destinations = Stream.concat(
                        Stream.of("events"),
                        Stream.concat(DECIDED.stream(), CALLEE_PUBLISHING.stream())
                                .filter(step -> step.endsWith("-publish")))
                .toList();
        destinations.forEach(broker::declare);
        WorkerProcess order = launch(Deployment.ORDER);
        WorkerProcess warehouse = launch(Deployment.WAREHOUSE);
        workers.forEach(WorkerProcess::awaitReady);

        // The called service dies. Its prepared calls get their outcome while it is down.
        stopCallee("callee", order, warehouse);
        stop(order, order, "callee:commit:", List.of("called"), true);
        stop(order, order, "callee:rollback:", List.of("called"), false);
        warehouse.kill();
        order.send("release");
        warehouse = launch(Deployment.WAREHOUSE);
        warehouse.awaitReady();
        await().atMost(TestTimeout.LIMIT).until(() -> hasCommitted(Deployment.WAREHOUSE, "callee:commit:called"));
        // Calls without a response may have missed their rollback, and would wait for their long deadline while the
        // initiator lives.
        order.kill();

        // Both die.
        order = launch(Deployment.ORDER);
        order.awaitReady();
        stopCallee("both", order, warehouse);
        stop(order, order, "both:commit:", UNDECIDED, false);
        stop(order, order, "both:commit:", DECIDED, true);
        stop(order, order, "both:rollback:", ROLLING_BACK, false);
        order.kill();
        warehouse.kill();
        List.of(launch(Deployment.ORDER, RECOVERING), launch(Deployment.WAREHOUSE, RECOVERING))
                .forEach(WorkerProcess::awaitReady);
        deployment.awaitQuiet();

        List<TestBroker.Received> received = destinations.stream()
                .flatMap(name -> broker.received(name).stream())
                .toList();
        assertThat(commits).allSatisfy((id, committed) -> {
            assertThat(received.stream()
                            .filter(message -> message.body().equals(id))
                            .map(TestBroker.Received::id)
                            .distinct())
                    .as("message ids of %s", id)
                    .hasSize(committed ? 2 : 0);
            check(Deployment.ORDER, id, committed);
            check(Deployment.WAREHOUSE, id, committed);
        });
        assertThat(received)
                .as("a kill after publishing causes a redelivery")
                .filteredOn(message -> message.body().equals("both:commit:order-after-publish"))
                .hasSizeGreaterThan(2);
    }

    private void stopCallee(String round, WorkerProcess order, WorkerProcess warehouse) {
        stop(order, warehouse, round + ":commit:", CALLEE_WORKING, false);
        stop(order, warehouse, round + ":commit:", CALLEE_PUBLISHING, true);
        stop(order, warehouse, round + ":rollback:", CALLEE_ROLLING_BACK, false);
    }

    private void stop(WorkerProcess order, WorkerProcess where, String prefix, List<String> steps, boolean commit) {
        for (String step : steps) {
            commits.put(prefix + step, commit);
            order.send("place", prefix + step);
            var unused = where.await("stopped", prefix + step);
        }
    }

    /** Only the refund may repeat, because it is not in the database's transaction. */
    private void check(String service, String id, boolean committed) {
        JdbcClient database = deployment.database(service);
        List<String> journal = database.sql("SELECT entry FROM journal WHERE order_id = ? ORDER BY place")
                .param(id)
                .query(String.class)
                .list();
        List<String> done =
                journal.stream().filter(entry -> !entry.startsWith("undo")).toList();
        List<String> expected = new ArrayList<>(done);
        if (!committed) {
            done.forEach(step -> expected.add(done.size(), "undo " + step));
        }
        assertThat(hasCommitted(service, id))
                .as("%s has committed in %s", id, service)
                .isEqualTo(committed);
        assertThat(journal.stream().distinct())
                .as("journal of %s in %s", id, service)
                .containsExactlyElementsOf(expected);
        assertThat(journal).filteredOn(entry -> !entry.equals("undo charge")).doesNotHaveDuplicates();
        if (committed) {
            assertThat(done).hasSize(2);
        } else if (service.equals(Deployment.ORDER)) {
            assertThat(done).startsWith("charge");
        }
    }

    private boolean hasCommitted(String service, String id) {
        return !deployment
                .database(service)
                .sql("SELECT 1 FROM orders WHERE id = ?")
                .param(id)
                .query()
                .listOfRows()
                .isEmpty();
    }

    private WorkerProcess launch(String service, String... more) {
        String name = "%s-%s-%d".formatted(getClass().getSimpleName(), service, workers.size());
        WorkerProcess worker = WorkerProcess.launch(
                name,
                CrashingShop.class,
                List.of(),
                deployment.arguments(service, broker.arguments(broker.port()), more));
        workers.add(worker);
        return worker;
    }
}
