package io.distlock.txn.autoconfigure.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.RecordingParticipant;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;

/** A database undoes all work of a deadlock's victim; MySQL then begins another transaction unasked, in which a decision could commit. */
@Tag("database")
class SwallowedDeadlockIT {

    @Test
    void decisionIsNotCommittedWithoutTheWork() throws SQLException {
        try (DatabaseServer server = DatabaseServer.start();
                Connection rival = server.dataSource().getConnection()) {
            JdbcTemplate database = new JdbcTemplate(server.dataSource());
            database.execute("CREATE TABLE stock (id INT PRIMARY KEY, sold INT)");
            for (int id = 1; id <= 20; id++) {
                database.update("INSERT INTO stock VALUES (?, 0)", id);
            }
            rival.setAutoCommit(false);
            if (DatabaseServer.isPostgres()) {
                update(rival, "SET deadlock_timeout = '1h'"); // who notices it first is the victim
            }
            update(rival, "UPDATE stock SET sold = 1 WHERE id > 1"); // who has changed less is the victim of MySQL

            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DataSourceTransactionManagerAutoConfiguration.class,
                            JdbcTemplateAutoConfiguration.class,
                            TransactionAutoConfiguration.class,
                            DistributedTransactionAutoConfiguration.class,
                            DistributedTransactionAdviceAutoConfiguration.class,
                            DistributedTransactionJdbcAutoConfiguration.class))
                    .withBean(DataSource.class, server::dataSource)
                    .withBean(RecordingParticipant.class, () -> new RecordingParticipant("mail"))
                    .withBean(Shelf.class)
                    .withBean(Sales.class)
                    .withPropertyValues("distlock.initialize-schema=always")
                    .run(context -> {
                        assertThatExceptionOfType(UnexpectedRollbackException.class)
                                .isThrownBy(() -> context.getBean(Sales.class).sell(server, rival));

                        assertThat(context.getBean(RecordingParticipant.class).calls)
                                .containsExactly("prepare", "rollback");
                    });

            rival.rollback();
            assertThat(database.queryForObject("SELECT SUM(sold) FROM stock", Integer.class))
                    .isZero();
        }
    }

    private static void update(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static class Shelf {

        private final JdbcTemplate jdbc;

        Shelf(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void take(DatabaseServer server, Connection rival) {
            jdbc.update("UPDATE stock SET sold = sold + 1 WHERE id = 1");
            CompletableFuture.runAsync(() -> update(rival, "UPDATE stock SET sold = 2 WHERE id = 1"));
            Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> server.waitingSessions() > 0);

            assertThatExceptionOfType(DataAccessException.class)
                    .isThrownBy(() -> jdbc.update("UPDATE stock SET sold = sold + 1 WHERE id = 2"));
        }
    }

    static class Sales {

        private final Shelf shelf;
        private final RecordingParticipant mail;
        private final TransactionCoordinator coordinator;

        Sales(Shelf shelf, RecordingParticipant mail, TransactionCoordinator coordinator) {
            this.shelf = shelf;
            this.mail = mail;
            this.coordinator = coordinator;
        }

        @DistributedTransaction
        public void sell(DatabaseServer server, Connection rival) {
            shelf.take(server, rival);
            mail.work(coordinator);
        }
    }
}
