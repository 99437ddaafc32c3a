package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.txn.tcc.LocalTransactionException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class CancelledReplicationIT {

    private final AtomicBoolean callbackRan = new AtomicBoolean();

    @Test
    void localTransactionWhoseWaitForTheStandbyIsCancelledHasAnUnknownOutcome() {
        try (PostgresServer server = PostgresServer.start(Map.of("synchronous_standby_names", "absent"));
                HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(server.dataSource());
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            SpringLocalTransactions transactions = new SpringLocalTransactions(
                    "transactionManager", new JdbcTransactionManager(pool), pool, null, Problems.withDefaults());
            FutureTask<Integer> commit = new FutureTask<>(() -> transactions.inTransaction(connection -> write(jdbc)));
            new Thread(commit, "commit").start();

            await().atMost(TestTimeout.LIMIT).until(() -> {
                jdbc.execute("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
                return commit.isDone();
            });

            assertThat(commit)
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(LocalTransactionException.class)
                    .withMessageContaining("synchronous");
            assertThat(callbackRan).isTrue();
        }
    }

    private int write(JdbcTemplate jdbc) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                callbackRan.set(true);
            }
        });
        return jdbc.update("CREATE TABLE stock (id INT)");
    }
}
