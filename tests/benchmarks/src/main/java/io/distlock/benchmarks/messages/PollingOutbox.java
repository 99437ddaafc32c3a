package io.distlock.benchmarks.messages;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** The baseline: every 50 ms, one thread sends and deletes batches of rows. It has no takeover and no error handling. Thread-safe. */
final class PollingOutbox implements Outbox, AutoCloseable {

    private static final int BATCH_SIZE = 500;
    private static final long INTERVAL_MILLIS = 50;
    private static final String TAKE_BATCH =
            """
            WITH batch AS (
              DELETE FROM outbox WHERE id = ANY (ARRAY(SELECT id FROM outbox ORDER BY id LIMIT ? FOR UPDATE)) RETURNING *)
            SELECT payload FROM batch ORDER BY id
            """;

    private final ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor();
    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final KafkaTemplate<Object, Object> kafka;
    private final JsonMapper json;

    PollingOutbox(
            JdbcTemplate jdbc, TransactionTemplate transactions, KafkaTemplate<Object, Object> kafka, JsonMapper json) {
        this.jdbc = jdbc;
        this.transactions = transactions;
        this.kafka = kafka;
        this.json = json;
        jdbc.execute("CREATE TABLE IF NOT EXISTS outbox (id BIGSERIAL PRIMARY KEY, payload TEXT)");
    }

    @Override
    public void publish(OrderPlaced event) {
        jdbc.update("INSERT INTO outbox (payload) VALUES (?)", json.writeValueAsString(event));
    }

    @Override
    public void resume() {
        var unused = poller.scheduleWithFixedDelay(this::poll, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public String pendingRows() {
        return "SELECT 1 FROM outbox";
    }

    @Override
    public void close() {
        poller.shutdown();
    }

    private void poll() {
        boolean wasFull;
        do {
            wasFull = Boolean.TRUE.equals(transactions.execute(status -> sendBatch() == BATCH_SIZE));
        } while (wasFull);
    }

    private int sendBatch() {
        List<? extends CompletableFuture<?>> sent = jdbc
                .query(TAKE_BATCH, (row, number) -> json.readValue(row.getString(1), OrderPlaced.class), BATCH_SIZE)
                .stream()
                .map(event -> kafka.send(Broker.TOPIC, event.id(), event))
                .toList();
        sent.forEach(CompletableFuture::join);
        return sent.size();
    }
}
