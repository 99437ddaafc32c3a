package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.RecordingParticipant;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.database.ReplicationCheck;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.jpa.HibernatePersistenceProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.jdbc.PgConnection;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionOperations;

/** Messages and participants follow the outcome, whatever has happened to the connection whose commit decides it. */
class DecidingConnectionIT {

    private static final String UNLISTED = "distlock.txn.xa.enabled=false";
    private static final String WAITING_FOR_STANDBY = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private static DatabaseServer server;

    private final ServiceDatabase database = ServiceDatabase.create(server, server.platform());
    private final Broker broker = new Broker();

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    static Stream<String> modes() {
        return Stream.of(UNLISTED, "distlock.txn.xa.enabled=true", "distlock.txn.services=orders");
    }

    @Test
    void messageIsNotSentAfterARollbackIfTheWorkHasRestoredAutoCommit() {
        instance(UNLISTED).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            ConnectionCallback<Boolean> legacyCleanUp = connection -> {
                connection.rollback();
                connection.setAutoCommit(true);
                return true;
            };

            assertThatException()
                    .isThrownBy(() -> send(context, "rolled-back", () -> {
                        jdbc.update("INSERT INTO purchase VALUES ('rolled-back')");
                        jdbc.execute(legacyCleanUp);
                    }));

            assertNothingWasSent();
        });
    }

    @Test
    void messageIsSentIfTheManagerDoesNotExposeItsConnection() {
        instance(UNLISTED)
                .withPropertyValues("spring.datasource.hikari.auto-commit=false")
                .withUserConfiguration(JpaWithoutDialect.class)
                .run(context -> {
                    send(context, "committed", () -> SharedEntityManagerCreator.createSharedEntityManager(
                                    context.getBean(EntityManagerFactory.class))
                            .createNativeQuery("INSERT INTO purchase VALUES ('committed')")
                            .executeUpdate());

                    assertThat(purchases()).containsExactly("committed");
                    assertSent("committed");
                });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void messageIsNotSentAfterAnIgnoredError(String mode) {
        instance(mode).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            assertThatException()
                    .isThrownBy(() -> send(context, "aborted", () -> {
                        jdbc.update("INSERT INTO purchase VALUES ('aborted')");
                        assertThatException().isThrownBy(() -> jdbc.execute("SELECT 1 / 0"));
                    }));

            assertNothingWasSent();
        });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void messageIgnoresTheSchemaOfTheWork(String mode) {
        instance(mode).run(context -> {
            database.jdbc().execute("CREATE SCHEMA tenant");
            database.jdbc()
                    .execute("CREATE TABLE tenant.distlock_txn_message (LIKE distlock_txn_message INCLUDING ALL)");
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            send(context, "tenant", () -> {
                jdbc.execute("SET LOCAL search_path = tenant, public");
                jdbc.update("INSERT INTO purchase VALUES ('tenant')");
            });

            assertSent("tenant");
        });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void workIsDurableBeforeItsMessageIsSent(String mode) {
        database.jdbc()
                .execute(
                        "DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET synchronous_commit = off', current_database()); END $$");
        instance(mode).run(context -> {
            noteSettingAtCommit();

            send(context, "durable", () -> context.getBean(JdbcTemplate.class)
                    .update("INSERT INTO purchase VALUES ('')"));

            assertThat(purchases()).containsExactly("on");
        });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void roleOfTheWorkNeedsNoPrivilegeOnTheMessageTables(String mode) {
        database.jdbc().execute("ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO pg_monitor");
        instance(mode).run(context -> {
            database.jdbc().execute("REVOKE ALL ON distlock_txn_branch, distlock_txn_message FROM pg_monitor");
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            send(context, "role", () -> {
                jdbc.execute("SET LOCAL ROLE pg_monitor");
                jdbc.update("INSERT INTO purchase VALUES ('role')");
            });

            assertThat(purchases()).containsExactly("role");
            assertSent("role");
        });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void workThatCommitsAsynchronouslyIsDurableBeforeItsMessageIsSent(String mode) {
        instance(mode).run(context -> {
            noteSettingAtCommit();
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            send(context, "durable", () -> {
                jdbc.execute("SET LOCAL synchronous_commit = off");
                jdbc.update("INSERT INTO purchase VALUES ('')");
            });

            assertThat(purchases()).containsExactly("on");
        });
    }

    @Test
    void messageIsNotSentIfTheWorkHasRestoredAutoCommitOnTheDriversConnection() {
        instance(UNLISTED).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            ConnectionCallback<Boolean> legacyCleanUp = connection -> {
                PgConnection driver = connection.unwrap(PgConnection.class);
                driver.rollback();
                driver.setAutoCommit(true);
                return true;
            };

            assertThatException()
                    .isThrownBy(() -> send(context, "rolled-back", () -> {
                        jdbc.update("INSERT INTO purchase VALUES ('rolled-back')");
                        jdbc.execute(legacyCleanUp);
                    }));

            assertNothingWasSent();
        });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void messageIsNotSentIfTheWaitForTheSynchronousStandbyIsCancelled(String mode) {
        instance(mode).run(context -> {
            FutureTask<Boolean> purchase = new FutureTask<>(() -> {
                send(context, "unreplicated", () -> insertPurchase(context));
                return true;
            });

            withoutStandby(
                    purchase, purchase::isDone, () -> assertThat(purchase).failsWithin(Duration.ZERO));

            assertThat(broker.topics).isEmpty();
        });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void participantDoesNotCommitUntilTheSynchronousStandbyHasTheDecision(String mode) {
        RecordingParticipant stock = new RecordingParticipant("stock");
        instance(mode)
                .withPropertyValues("distlock.txn.recovery.interval=1h")
                .withBean(RecordingParticipant.class, () -> stock)
                .run(context -> {
                    FutureTask<Boolean> purchase = purchaseWith(stock, context);
                    Callable<Boolean> hasReacted =
                            () -> purchase.isDone() || (!purchases().isEmpty() && isWaitingForStandby());

                    withoutStandby(
                            purchase, hasReacted, () -> assertThat(stock.calls).containsExactly("prepare"));

                    await().atMost(TestTimeout.LIMIT).until(() -> stock.calls.contains("commit"));
                });
    }

    @Test
    void managerThatReleasesItsConnectionCannotHideACancelledWaitOfTheDecision() {
        RecordingParticipant stock = new RecordingParticipant("stock");
        instance(UNLISTED)
                .withPropertyValues("distlock.txn.recovery.interval=1h")
                .withUserConfiguration(JpaThatReleasesItsConnection.class)
                .withBean(RecordingParticipant.class, () -> stock)
                .run(context -> {
                    FutureTask<Boolean> purchase = purchaseWith(stock, context);
                    Callable<Boolean> hasReacted =
                            () -> purchase.isDone() || (!purchases().isEmpty() && isWaitingForStandby());

                    withoutStandby(
                            purchase, hasReacted, () -> assertThat(stock.calls).containsExactly("prepare"));

                    await().atMost(TestTimeout.LIMIT).until(() -> stock.calls.contains("commit"));
                });
    }

    /** The steps of TCC participants commit through the application's manager, which can release the connection. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void connectionThatIsReleasedDuringACommitIsReportedOnlyWithAStandby(CapturedOutput output) throws SQLException {
        Connection released = database.dataSource().getConnection();
        released.close();
        Runnable commit = () -> new ReplicationCheck("jpa", database.dataSource(), Problems.withDefaults())
                .of(released)
                .afterCommit();

        commit.run();
        assertThat(output).doesNotContain(DatabaseProblem.CONNECTION_RELEASED_EARLY.tag());

        try {
            requireStandby("absent");
            commit.run();
        } finally {
            requireStandby("");
        }
        assertThat(output)
                .contains(DatabaseProblem.CONNECTION_RELEASED_EARLY.tag(), "hibernate.connection.handling_mode");
    }

    private static FutureTask<Boolean> purchaseWith(RecordingParticipant stock, ApplicationContext context) {
        return new FutureTask<>(() -> {
            inTransaction(context, () -> {
                insertPurchase(context);
                stock.work(context.getBean(TransactionCoordinator.class));
            });
            return true;
        });
    }

    /** Runs the task while a required standby is absent, cancels all waits for it until the condition holds, and then runs the check. */
    private void withoutStandby(FutureTask<?> task, Callable<Boolean> condition, Runnable check) {
        try {
            requireStandby("absent");
            new Thread(task, "purchase").start();
            await().atMost(TestTimeout.LIMIT).until(() -> {
                if (condition.call()) {
                    return true;
                }
                database.jdbc().execute("SELECT pg_cancel_backend(pid) " + WAITING_FOR_STANDBY);
                return false;
            });
            check.run();
        } finally {
            requireStandby("");
        }
    }

    /** Commits follow the setting once the checkpointer has read it. */
    private void requireStandby(String name) {
        JdbcTemplate admin = database.jdbc();
        admin.execute("ALTER SYSTEM SET synchronous_standby_names = '%s'".formatted(name));
        admin.execute("SELECT pg_reload_conf()");
        await().atMost(TestTimeout.LIMIT)
                .until(() -> name.equals(admin.queryForObject("SHOW synchronous_standby_names", String.class)));
        admin.execute("CHECKPOINT");
    }

    private boolean isWaitingForStandby() {
        return !database.jdbc()
                .queryForList("SELECT pid " + WAITING_FOR_STANDBY)
                .isEmpty();
    }

    private static void insertPurchase(ApplicationContext context) {
        context.getBean(JdbcTemplate.class).update("INSERT INTO purchase VALUES ('')");
    }

    /** Replaces the name of each purchase with the {@code synchronous_commit} of its commit. */
    private void noteSettingAtCommit() {
        database.jdbc()
                .execute(
                        """
                        CREATE FUNCTION note_setting() RETURNS trigger LANGUAGE plpgsql
                          AS $$ BEGIN UPDATE purchase SET name = current_setting('synchronous_commit'); RETURN NULL; END $$;
                        CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON purchase INITIALLY DEFERRED
                          FOR EACH ROW EXECUTE FUNCTION note_setting()""");
    }

    private ApplicationContextRunner instance(String mode) {
        database.jdbc().execute("CREATE TABLE purchase (name VARCHAR(20))");
        return database.instance()
                .withPropertyValues(mode, "distlock.txn.messages.enabled=true")
                .withBean(Broker.class, () -> broker);
    }

    private static void send(ApplicationContext context, String topic, Runnable work) throws Exception {
        inTransaction(context, () -> {
            context.getBean(TransactionalMessages.class).send(KafkaMessage.of(topic, ""));
            work.run();
        });
    }

    private static void inTransaction(ApplicationContext context, Runnable work) throws Exception {
        Runnable local = () -> context.getBean(TransactionOperations.class).executeWithoutResult(status -> work.run());
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("purchase").withTimeout(TestTimeout.LIMIT), Executors.callable(local));
    }

    private List<String> purchases() {
        return database.jdbc().queryForList("SELECT name FROM purchase", String.class);
    }

    private void assertSent(String topic) {
        await().atMost(TestTimeout.LIMIT).until(() -> storedMessages() == 0);
        assertThat(broker.topics).containsOnly(topic);
    }

    /** A row is deleted only after its delivery, so the order of these checks leaves no gap. */
    private void assertNothingWasSent() {
        assertThat(purchases()).isEmpty();
        assertThat(storedMessages()).isZero();
        assertThat(broker.topics).isEmpty();
    }

    private long storedMessages() {
        return database.jdbc().queryForObject("SELECT count(*) FROM distlock_txn_message", Long.class);
    }

    /** Without a vendor adapter, the manager has a data source but binds no connection for it. */
    static class JpaWithoutDialect {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setPersistenceProviderClass(HibernatePersistenceProvider.class);
            factory.setManagedTypes(PersistenceManagedTypes.of());
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    static class JpaThatReleasesItsConnection {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setJpaPropertyMap(
                    Map.of("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION"));
            factory.setManagedTypes(PersistenceManagedTypes.of());
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    private static final class Broker implements MessageBroker<KafkaMessage> {

        private final List<String> topics = new CopyOnWriteArrayList<>();

        @Override
        public String name() {
            return "recording";
        }

        @Override
        public Class<KafkaMessage> messageType() {
            return KafkaMessage.class;
        }

        @Override
        public StoredMessage serialize(KafkaMessage message, String id, Map<String, String> context) {
            return new StoredMessage(id, name(), "none", message.topic(), Map.of());
        }

        @Override
        public void send(StoredMessage message) {
            topics.add(message.destination());
        }
    }
}
