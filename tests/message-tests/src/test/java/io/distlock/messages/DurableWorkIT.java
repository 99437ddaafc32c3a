package io.distlock.messages;

import static io.distlock.messages.Deployment.ORDER;
import static io.distlock.messages.Deployment.WAREHOUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The recipes of durable-work.md. For each order, both services send a receipt with db-scheduler and an invoice with Spring Modulith. The
 * tests share two processes, so the kills come last.
 */
@Tag("crash")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DurableWorkIT {

    private static final List<String> SERVICES = List.of(ORDER, WAREHOUSE);
    private static final List<String> WEBHOOKS =
            List.of("order/receipts", "order/invoices", "warehouse/receipts", "warehouse/invoices");

    private static final String TASK_TABLE =
            """
            CREATE TABLE scheduled_tasks (
              task_name TEXT, task_instance TEXT, task_data BYTEA, version BIGINT, execution_time TIMESTAMPTZ,
              picked BOOLEAN, picked_by TEXT, last_heartbeat TIMESTAMPTZ,
              last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ, consecutive_failures INT,
              PRIMARY KEY (task_name, task_instance))
            """;

    private final Deployment deployment = new Deployment();
    private final WebhookReceiver receiver = new WebhookReceiver();
    private final List<WorkerProcess> workers = new ArrayList<>();
    private WorkerProcess order;
    private WorkerProcess warehouse;

    /** Until a restart, no publication becomes stale, because its retry would hide a listener that was not called. */
    @BeforeAll
    void start() {
        SERVICES.forEach(service -> deployment.database(service).sql(TASK_TABLE).update());
        order = launch(ORDER, TestTimeout.NEVER);
        warehouse = launch(WAREHOUSE, TestTimeout.NEVER);
        workers.forEach(WorkerProcess::awaitReady);
    }

    @AfterAll
    void stop() {
        workers.forEach(WorkerProcess::close);
        receiver.close();
        deployment.close();
    }

    @Test
    void workRunsOnceAfterACommit() {
        String id = place("plain:commit:", "pack");

        assertCommitted(id);
        assertThat(receiver.accepted(id)).doesNotHaveDuplicates();
    }

    @Test
    void rollbackDiscardsTheWork() {
        String id = place("plain:rollback:", "pack");

        assertRolledBack(id);
    }

    @Test
    void workIsRetriedAfterAnOutageOfTheReceiver() {
        String id = "outage:commit:";
        receiver.setAvailable(false);
        try {
            place(id, "pack");
            await().atMost(TestTimeout.LIMIT)
                    .untilAsserted(() -> assertThat(receiver.rejected(id)).hasSameElementsAs(WEBHOOKS));
        } finally {
            receiver.setAvailable(true);
        }

        assertCommitted(id);
    }

    @Test
    void twoHandlersOfOneServiceStoreWork() {
        String id = place("twice:commit:", "pack", "label");

        assertCommitted(id);
        assertThat(receiver.accepted("label-" + id)).containsOnly("warehouse/receipts", "warehouse/invoices");
    }

    @Test
    void scheduleIfNotExistsIsRejectedInASecondHandler() {
        String id = place("reading:commit:", "pack", "label-if-absent");

        assertRolledBack(id);
        assertThat(order.await("failed", id).value("cause")).contains("calls.dependent", "scheduled_tasks");
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void workFollowsTheDecisionOfAKilledInitiator() {
        String decided = placeUntilStopped("initiator:commit:AFTER_DECISION");
        String undecided = placeUntilStopped("initiator:commit:BEFORE_DECISION");
        // db-scheduler would take 30 minutes to repeat a task that the kill interrupts.
        await().atMost(TestTimeout.LIMIT).until(() -> count(ORDER, "scheduled_tasks") == 0);

        order.kill();
        assertThat(receiver.accepted(decided)).doesNotContain("order/invoices");
        order = restart(ORDER);

        assertCommitted(decided);
        assertRolledBack(undecided);
    }

    /** At the restart, the prepared branches lock the table on which Modulith's schema initialization creates its indexes. */
    @Test
    @Order(Order.DEFAULT + 2)
    void workFollowsTheOutcomeInAServiceThatIsKilledAfterItsVote() {
        String committed = placeUntilStopped("callee:commit:called");
        String rolledBack = placeUntilStopped("callee:rollback:called");

        warehouse.kill();
        assertThat(receiver.accepted(committed)).isEmpty();
        order.send("release");
        order.await("returned", committed);
        order.await("returned", rolledBack);
        assertThat(preparedBranches()).isEqualTo(2);
        // A rollback is not logged, so startup waits for that branch until the patience expires.
        warehouse = restart(WAREHOUSE, "--distlock.txn.recovery.patience=5s", "--distlock.txn.timeout=4s");

        assertCommitted(committed);
        assertRolledBack(rolledBack);
    }

    private String place(String id, String... handlers) {
        order.send("place", id, String.join(" ", handlers));
        order.await("returned", id);
        return id;
    }

    private String placeUntilStopped(String id) {
        order.send("place", id, "pack");
        order.await("stopped", id);
        return id;
    }

    private void assertCommitted(String id) {
        awaitNoPendingWork();
        assertThat(servicesWith(id)).isEqualTo(SERVICES);
        assertThat(receiver.accepted(id)).hasSameElementsAs(WEBHOOKS);
    }

    private void assertRolledBack(String id) {
        assertThat(workers)
                .as("both services had stored their work")
                .anyMatch(worker -> worker.hasTold("called-pack", id));
        awaitNoPendingWork();
        assertThat(servicesWith(id)).isEmpty();
        assertThat(receiver.accepted(id)).isEmpty();
    }

    private void awaitNoPendingWork() {
        await("prepared branches").atMost(TestTimeout.LIMIT).until(() -> preparedBranches() == 0);
        for (String service : SERVICES) {
            for (String rows : List.of("scheduled_tasks", "event_publication WHERE completion_date IS NULL")) {
                await(rows + " in " + service).atMost(TestTimeout.LIMIT).until(() -> count(service, rows) == 0);
            }
        }
    }

    /** Counts those of both services, whose databases are on one server. */
    private int preparedBranches() {
        return count(WAREHOUSE, "pg_prepared_xacts");
    }

    private List<String> servicesWith(String id) {
        return SERVICES.stream()
                .filter(service -> count(service, "orders WHERE id = ?", id) == 1)
                .toList();
    }

    private int count(String service, String rows, Object... parameters) {
        return deployment
                .database(service)
                .sql("SELECT count(*) FROM " + rows)
                .params(parameters)
                .query(Integer.class)
                .single();
    }

    private WorkerProcess restart(String service, String... more) {
        WorkerProcess worker = launch(service, Duration.ofSeconds(2), more);
        worker.awaitReady();
        return worker;
    }

    private WorkerProcess launch(String service, Duration staleAfter, String... more) {
        String[] arguments = deployment.arguments(
                service,
                List.of(more),
                "--spring.config.name=durable-work",
                "--shop.stale-after=" + staleAfter,
                "--webhooks.url=" + receiver.url());
        String name = "DurableWorkIT-%s-%d".formatted(service, workers.size());
        WorkerProcess worker = WorkerProcess.launch(name, DurableShop.class, List.of(), arguments);
        workers.add(worker);
        return worker;
    }
}
