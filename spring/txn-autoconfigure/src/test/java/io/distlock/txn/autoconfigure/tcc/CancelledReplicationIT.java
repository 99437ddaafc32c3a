package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.txn.tcc.LocalTransactionException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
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

    @ParameterizedTest
    @CsvSource({
        "absent, DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION, true",
        "absent, DELAYED_ACQUISITION_AND_HOLD, false",
        "'', DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION, false"
    })
    void managerThatWouldHideACancelledWaitIsRejected(String standby, String mode, boolean isRejected) {
        try (PostgresServer server =
                PostgresServer.start(standby.isEmpty() ? Map.of() : Map.of("synchronous_standby_names", standby))) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(server.dataSource());
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setJpaPropertyMap(Map.of("hibernate.connection.handling_mode", mode));
            factory.setManagedTypes(PersistenceManagedTypes.of());
            factory.afterPropertiesSet();
            JpaTransactionManager manager = new JpaTransactionManager(Objects.requireNonNull(factory.getObject()));

            Throwable failure = catchThrowable(() ->
                    new SpringLocalTransactions("jpa", manager, server.dataSource(), null, Problems.withDefaults()));

            factory.destroy();
            if (isRejected) {
                assertThat(failure).hasMessageContaining(DatabaseProblem.CONNECTION_RELEASED_EARLY.tag());
            } else {
                assertThat(failure).isNull();
            }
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
