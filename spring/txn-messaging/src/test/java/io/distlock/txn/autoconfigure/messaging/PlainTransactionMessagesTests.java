package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import io.distlock.txn.autoconfigure.messaging.TransactionalMessagesTests.Application;
import io.distlock.txn.autoconfigure.messaging.TransactionalMessagesTests.RecordingBroker;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.MessageTable;
import io.distlock.txn.messaging.TransactionalMessages;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.api.Trigger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionTemplate;

/** Messages in plain transactions of the application's own managers. All messages have one key; no broker is contacted. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class PlainTransactionMessagesTests {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final RecordingBroker broker = new RecordingBroker();

    /** Repeats with new data sources, because their identity hashes decide the order of the thread's resources. */
    @Test
    void messageFollowsTheTransactionInItsOwnSchemaOrElseTheInnermost() {
        runner(true).run(context -> {
            context.getBean(JdbcTemplate.class).execute("CREATE SCHEMA reporting; CREATE SCHEMA tenant");
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                TransactionTemplate orders = transactions(context, url);
                TransactionTemplate reporting = transactions(context, url + ";SCHEMA=reporting");
                TransactionTemplate tenant = transactions(context, url + ";SCHEMA=tenant");
                List<String> kept = List.of("inner-" + i, "outer-" + i, "tenant-" + i);

                commit(reporting, () -> rollBack(orders, () -> send(context, "rolled-back")));
                rollBack(reporting, () -> commit(orders, () -> send(context, kept.get(0))));
                commit(orders, () -> rollBack(reporting, () -> send(context, kept.get(1))));
                rollBack(reporting, () -> commit(tenant, () -> send(context, kept.get(2))));
                expected.addAll(kept);
            }

            assertDelivered(context, expected);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesAreProportionalToThePayload(boolean ordered) {
        runner(ordered).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            jdbc.execute("CREATE TABLE written (characters INT)");
            jdbc.execute("CREATE TRIGGER count_writes AFTER INSERT, UPDATE ON %s FOR EACH ROW CALL '%s'"
                    .formatted(MessageTable.NAME, WriteCounter.class.getName()));
            long payload = 1000 * 200;

            commit(template, () -> IntStream.range(0, 1000).forEach(i -> send(context, "x".repeat(200))));

            assertThat(jdbc.queryForObject("SELECT sum(characters) FROM written", Long.class))
                    .isBetween(payload, 30 * payload);
        });
    }

    @Test
    @ExtendWith(VisibleWarnings.class)
    void orderedMessageUnderAManagerThatIsNoBeanIsReported(CapturedOutput output) {
        runner(true).run(context -> {
            TransactionTemplate observed = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            TransactionTemplate unobserved =
                    new TransactionTemplate(new JdbcTransactionManager(context.getBean(DataSource.class)));

            commit(observed, () -> send(context, "a"));
            assertThat(output).doesNotContain(MessageProblem.UNOBSERVED_MANAGER.tag());

            commit(unobserved, () -> send(context, "b"));
            assertThat(output).contains(MessageProblem.UNOBSERVED_MANAGER.tag());
        });
    }

    @Test
    @ExtendWith(VisibleWarnings.class)
    void dataSourceThatCannotBeCopiedIsReported(CapturedOutput output) {
        runner(false)
                .withBean("plain", DataSource.class, () -> new DriverManagerDataSource(url, "sa", ""))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains(MessageProblem.SHARED_POOL.tag(), "'plain'");
    }

    @Test
    void messageWithoutOrderLeavesTheJpaFlushToTheCommit() {
        runner(false).run(context -> {
            context.getBean(JdbcTemplate.class).execute("CREATE TABLE Refused (id INT PRIMARY KEY)");
            LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
            jpa.setDataSource(context.getBean(DataSource.class));
            jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            jpa.setManagedTypes(PersistenceManagedTypes.of(Refused.class.getName()));
            jpa.afterPropertiesSet();
            try (EntityManagerFactory factory = jpa.getObject()) {
                TransactionTemplate template = observed(context, new JpaTransactionManager(factory));

                assertThatExceptionOfType(TransactionSystemException.class)
                        .isThrownBy(() -> commit(template, () -> {
                            SharedEntityManagerCreator.createSharedEntityManager(factory)
                                    .persist(new Refused());
                            send(context, "a");
                        }))
                        .withRootCauseInstanceOf(UnsupportedOperationException.class);
            }
        });
    }

    @Test
    void messageInATransactionOfAnotherDatabaseKeepsItsPlaceAndFollowsSavepoints() {
        runner(true).run(context -> {
            PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
            TransactionTemplate outer = new TransactionTemplate(manager);
            TransactionTemplate nested = new TransactionTemplate(manager);
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            TransactionTemplate other = transactions(context, "jdbc:h2:mem:" + UUID.randomUUID());

            commit(outer, () -> {
                rollBack(nested, () -> commit(other, () -> send(context, "first")));
                commit(other, () -> send(context, "a"));
                send(context, "b");
                rollBack(nested, () -> commit(other, () -> send(context, "nested")));
                commit(other, () -> send(context, "c"));
                send(context, "d");
            });

            assertDelivered(context, List.of("a", "b", "c", "d"));
        });
    }

    @Test
    void messageFollowsOnlyTheNestedTransactionsOfItsOwnDatabase() {
        runner(true).run(context -> {
            TransactionTemplate own = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            TransactionTemplate other = transactions(context, "jdbc:h2:mem:" + UUID.randomUUID());
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            other.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            commit(
                    other,
                    () -> commit(own, () -> {
                        send(context, "a");
                        rollBack(other, () -> send(context, "b"));
                    }));
            assertDelivered(context, List.of("a", "b"));
            commit(own, () -> {
                send(context, "c");
                commit(other, () -> rollBack(own, () -> send(context, "undone")));
            });

            assertDelivered(context, List.of("a", "b", "c"));
        });
    }

    @Test
    void savepointOfATransactionStatusWithdrawsNoMessageOfAnotherDatabase() {
        runner(true).run(context -> {
            TransactionTemplate own = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));

            own.executeWithoutResult(status -> {
                Object savepoint = status.createSavepoint();
                send(context, "undone");
                status.rollbackToSavepoint(savepoint);
            });
            transactions(context, "jdbc:h2:mem:" + UUID.randomUUID())
                    .executeWithoutResult(other -> commit(own, () -> {
                        Object savepoint = other.createSavepoint();
                        send(context, "a");
                        other.rollbackToSavepoint(savepoint);
                    }));

            assertDelivered(context, List.of("a"));
        });
    }

    private void assertDelivered(ApplicationContext context, List<String> topics) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        await().atMost(TestTimeout.LIMIT).until(() -> jdbc.queryForList("SELECT 1 FROM distlock_txn_message")
                .isEmpty());
        assertThat(broker.delivered.stream().distinct()).containsExactlyElementsOf(topics);
    }

    private static TransactionTemplate transactions(ApplicationContext context, String address) {
        return observed(context, new JdbcTransactionManager(new DriverManagerDataSource(address, "sa", "")));
    }

    private static TransactionTemplate observed(ApplicationContext context, PlatformTransactionManager manager) {
        context.getBean(CommitHooks.class).postProcessBeforeInitialization(manager, "manager");
        return new TransactionTemplate(manager);
    }

    private static void commit(TransactionTemplate template, Runnable work) {
        template.executeWithoutResult(status -> work.run());
    }

    private static void rollBack(TransactionTemplate template, Runnable work) {
        template.executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    private static void send(ApplicationContext context, String topic) {
        context.getBean(TransactionalMessages.class).send(KafkaMessage.of(topic, "value"));
    }

    private ApplicationContextRunner runner(boolean ordered) {
        return new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean(RecordingBroker.class, () -> broker)
                .withPropertyValues(
                        "spring.application.name=order",
                        "spring.datasource.url=" + url,
                        "spring.datasource.username=sa",
                        "distlock.initialize-schema=always",
                        "distlock.txn.xa.enabled=false",
                        "distlock.txn.http.enabled=false",
                        "distlock.txn.messages.enabled=true",
                        "distlock.txn.messages.ordered=" + ordered,
                        "distlock.txn.messages.retry-interval=1h");
    }

    /** Counts whole rows, because an update writes its row again, to the log and to every replica. */
    public static final class WriteCounter implements Trigger {

        @Override
        public void fire(Connection connection, Object[] oldRow, Object[] newRow) throws SQLException {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO written VALUES (?)")) {
                insert.setInt(1, Arrays.toString(newRow).length());
                insert.executeUpdate();
            }
        }
    }

    @Entity(name = "Refused")
    static class Refused {

        @Id
        int id;

        @PostPersist
        void refuse() {
            throw new UnsupportedOperationException("refused");
        }
    }
}
