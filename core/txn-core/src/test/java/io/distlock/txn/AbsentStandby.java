package io.distlock.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;

/** A PostgreSQL primary whose synchronous standby is cut off, so that commits wait until an administrator interrupts them. Thread-safe. */
public final class AbsentStandby implements AutoCloseable {

    public enum Interruption {
        CANCEL("pg_cancel_backend"),
        TERMINATE("pg_terminate_backend");

        private final String function;

        Interruption(String function) {
            this.function = function;
        }
    }

    @FunctionalInterface
    public interface Step {

        void run() throws Exception;
    }

    private final PostgresServer server = PostgresServer.start(Map.of("synchronous_standby_names", "absent"));

    /** Its commits wait for the standby. */
    public String waitingUrl() {
        return server.jdbcUrl();
    }

    /** Its commits do not wait, so they stand for those that the standby has acknowledged. */
    public String acknowledgedUrl() {
        return waitingUrlWith("synchronous_commit=local");
    }

    /** Adds a {@code name=value} setting to each session. */
    public String waitingUrlWith(String setting) {
        return waitingUrl() + (waitingUrl().contains("?") ? "&" : "?") + "options=-c%20" + setting;
    }

    public DataSource waiting() {
        return DatabaseUrl.dataSource(waitingUrl());
    }

    public DataSource acknowledged() {
        return DatabaseUrl.dataSource(acknowledgedUrl());
    }

    /** Asserts that the step waits for the standby, and fails when an administrator interrupts that wait. */
    public void assertNotConfirmed(Interruption interruption, Step step) throws SQLException {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            step.run();
            return true;
        });
        new Thread(task, "step").start();
        try (Connection admin = acknowledged().getConnection();
                Statement statement = admin.createStatement()) {
            await().pollInterval(Duration.ofMillis(20))
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> {
                        statement.execute("SELECT %s(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
                                .formatted(interruption.function));
                        return task.isDone();
                    });
        }
        assertThat(task).failsWithin(Duration.ZERO).withThrowableThat().satisfies(failure -> assertThat(failure)
                .hasStackTraceContaining(interruption == Interruption.CANCEL ? "synchronous" : "PSQLException"));
    }

    @Override
    public void close() {
        server.close();
    }
}
