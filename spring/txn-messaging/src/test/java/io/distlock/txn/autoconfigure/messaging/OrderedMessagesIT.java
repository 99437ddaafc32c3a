package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.alibaba.druid.pool.DruidDataSource;
import io.distlock.concurrent.Waits;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.engine.ProtocolProbe;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.MessageRelay;
import io.distlock.txn.messaging.MessageTable;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which of two transactions goes first, and the stored format of ordered messages. All messages have one key; no broker is contacted. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class OrderedMessagesIT {

    private static final String LOCK_ROW = "UPDATE ordered_stock SET pieces = pieces + 1 WHERE id = 1";
    private static final Logger RELAY_LOG = (Logger) LoggerFactory.getLogger(MessageRelay.class);

    /** The rollbacks that Spring does not report to synchronizations. */
    enum DirectRollback {
        SAVEPOINT,
        SQL,
        WHOLE;

        void undo(ApplicationContext context, Runnable work) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                Savepoint savepoint = connection.setSavepoint();
                jdbc.execute("SAVEPOINT Part");
                work.run();
                switch (this) {
                    case SAVEPOINT -> connection.rollback(savepoint);
                    case SQL -> jdbc.execute("ROLLBACK TO SAVEPOINT part");
                    case WHOLE -> connection.rollback();
                }
                return true;
            });
        }
    }

    private static DatabaseServer server;

    private final Broker broker = new Broker();
    private volatile Runnable afterDecision = () -> {};

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        RELAY_LOG.setLevel(null);
        server.close();
    }

    static List<String> platforms() {
        return DatabaseServer.platforms();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"distlock.txn.xa.enabled=false", "distlock.txn.xa.enabled=true", "distlock.txn.services=orders"})
    void transactionThatWaitsForARowLockFollowsEvenIfItHasSentFirst(String mode) {
        instance(database()).withPropertyValues(mode).withBean(Stock.class).run(context -> {
            Runnable lock = () -> context.getBean(JdbcTemplate.class).update(LOCK_ROW);

            assertWaiterFollows(context, work -> local(context, work), lock);
            assertWaiterFollows(context, work -> distributed(context, () -> local(context, work)), lock);
            assertOrderOfTries(context);
        });
    }

    /** InnoDB rolls the victim back, and runs its later statements in a new transaction. */
    @ParameterizedTest
    @CsvSource({
        "distlock.txn.xa.enabled=false, REQUIRED",
        "distlock.txn.xa.enabled=false, NESTED",
        "distlock.txn.services=orders, REQUIRED"
    })
    void victimOfAnIgnoredDeadlockSendsNothing(String mode, Propagation ofSender) {
        ServiceDatabase database = database();
        database.jdbc().execute("INSERT INTO ordered_stock VALUES (2, 0)");
        instance(database).withPropertyValues(mode).run(context -> {
            assertThatExceptionOfType(RuntimeException.class)
                    .isThrownBy(() -> local(context, () -> {
                        TransactionTemplate sender =
                                new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                        sender.setPropagationBehavior(ofSender.value());
                        sender.executeWithoutResult(status -> send(context, "victim"));
                        loseDeadlock(context);
                    }));
            local(context, () -> send(context, "later"));

            await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.contains("later"));
            assertThat(broker.delivered).doesNotContain("victim");
        });
    }

    @Test
    void versionsOfALockedRowArriveInOrderByDefault() {
        ServiceDatabase database = database();
        instance(database).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            Runnable update = () -> local(context, () -> {
                jdbc.update(LOCK_ROW);
                send(context, jdbc.queryForObject("SELECT pieces FROM ordered_stock", String.class));
            });
            List<CompletableFuture<Void>> threads =
                    Stream.generate(CompletableFuture<Void>::new).limit(8).toList();

            threads.forEach(
                    done -> inBackground(done, () -> IntStream.range(0, 100).forEach(i -> update.run())));
            threads.forEach(Waits::join);

            await().atMost(TestTimeout.LIMIT)
                    .until(() -> broker.delivered.stream().distinct().count() == 800);
            assertThat(broker.delivered.stream()
                            .distinct()
                            .map(Integer::valueOf)
                            .toList())
                    .isSorted();
        });
    }

    @Test
    void messageOfAListenerOrCallbackIsDeliveredAfterAJpaCommit() {
        instance(database()).run(context -> {
            try (EntityManagerFactory factory = jpa(context)) {
                transactionsOf(factory, context).executeWithoutResult(status -> {
                    send(context, "first");
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            send(context, "callback");
                        }

                        @Override
                        public void afterCompletion(int outcome) {
                            transactionsOf(factory, context).executeWithoutResult(joined -> send(context, "listener"));
                        }
                    });
                });
            }

            await().atMost(TestTimeout.LIMIT)
                    .untilAsserted(() -> assertThat(broker.delivered.stream().distinct())
                            .containsExactly("first", "callback", "listener"));
        });
    }

    @ParameterizedTest
    @EnumSource
    void rollbackOnTheConnectionFailsAPlainTransactionIfItUndoesASend(DirectRollback rollback) {
        ServiceDatabase database = database();
        instance(database).run(context -> {
            for (boolean isFirst : List.of(true, false)) {
                assertThatExceptionOfType(RuntimeException.class)
                        .isThrownBy(() -> local(context, () -> {
                            if (!isFirst) {
                                send(context, "earlier");
                            }
                            rollback.undo(context, () -> send(context, "undone"));
                            context.getBean(JdbcTemplate.class).update(LOCK_ROW);
                            send(context, "later");
                        }))
                        .withMessageContaining("set savepoints through Spring");
            }
            local(context, () -> send(context, "next"));

            assertDelivered("next");
            assertThat(broker.delivered).containsOnly("next");
            assertThat(database.jdbc().queryForObject("SELECT pieces FROM ordered_stock", Integer.class))
                    .isZero();
        });
    }

    @ParameterizedTest
    @EnumSource
    void rollbackOnAJoinedConnectionWithdrawsItsMessages(DirectRollback rollback) {
        instance(database()).withPropertyValues("distlock.txn.services=orders").run(context -> {
            distributed(context, () -> {
                local(context, () -> send(context, "committed"));
                local(context, () -> {
                    send(context, "earlier");
                    rollback.undo(context, () -> send(context, "undone"));
                    rollback.undo(context, () -> send(context, "undone"));
                    send(context, "later");
                });
            });

            if (rollback == DirectRollback.WHOLE) {
                assertDelivered("committed", "later");
            } else {
                assertDelivered("committed", "earlier", "later");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void savepointsAndCommitsOnTheConnectionPassIfTheyUndoNoSend(boolean isDistributed) {
        ServiceDatabase database = database();
        instance(database).withPropertyValues("distlock.txn.services=orders").run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            Runnable commit = () -> jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                connection.commit();
                return true;
            });
            Runnable work = () -> local(context, () -> {
                send(context, "first");
                DirectRollback.SAVEPOINT.undo(context, () -> jdbc.update(LOCK_ROW));
                commit.run();
                send(context, "second");
                DirectRollback.SQL.undo(context, () -> jdbc.update(LOCK_ROW));
                send(context, "third");
                commit.run();
            });

            if (isDistributed) {
                distributed(context, work);
            } else {
                work.run();
            }

            assertDelivered("first", "second", "third");
            awaitNone(database, MessageTable.NAME);
        });
    }

    /** On MySQL, a savepoint replaces an earlier one of its name. */
    @Test
    void joinedConnectionFollowsQuotedAndRepeatedSavepointNames() {
        instance(database()).withPropertyValues("distlock.txn.services=orders").run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            String name = DatabaseServer.isPostgres() ? "\"Line 1\"" : "`Line 1`";
            String inner = DatabaseServer.isPostgres() ? name : "part";

            distributed(
                    context,
                    () -> local(context, () -> {
                        send(context, "first");
                        jdbc.execute("SAVEPOINT " + name);
                        send(context, "undone");
                        jdbc.execute("SAVEPOINT " + inner);
                        jdbc.execute("RELEASE SAVEPOINT " + inner);
                        jdbc.execute("ROLLBACK TO " + name);
                        send(context, "second");
                    }));

            assertDelivered("first", "second");
        });
    }

    @Test
    void messageThatSpringWithdrewBeforeADirectCommitHidesNoLaterRollback() {
        instance(database()).run(context -> {
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            assertThatExceptionOfType(RuntimeException.class)
                    .isThrownBy(() -> local(context, () -> {
                        send(context, "first");
                        nested.executeWithoutResult(status -> {
                            send(context, "withdrawn");
                            status.setRollbackOnly();
                        });
                        context.getBean(JdbcTemplate.class).execute("COMMIT");
                        DirectRollback.WHOLE.undo(context, () -> send(context, "undone"));
                    }))
                    .withMessageContaining("set savepoints through Spring");
        });
    }

    /** Only PostgreSQL rejects statements after a failed one. */
    @Test
    void messageIsDeliveredOnlyIfItsSendSucceeds() {
        instance(database()).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            local(context, () -> {
                DirectRollback.SAVEPOINT.undo(context, () -> {
                    assertThat(catchThrowable(() -> jdbc.update("INSERT INTO ordered_stock VALUES (1, 0)")))
                            .isNotNull();
                    if (DatabaseServer.isPostgres()) {
                        assertThat(catchThrowable(() -> send(context, "failed")))
                                .isNotNull();
                    }
                });
                send(context, "later");
            });

            assertDelivered("later");
        });
    }

    @Test
    void tablesAreCreatedAndWrittenBehindDruidsWallFilter() throws SQLException {
        DruidDataSource pool = new DruidDataSource();
        ServiceDatabase database = database();
        pool.setUrl(database.url());
        if (DatabaseServer.isPostgres()) {
            pool.setUsername("postgres");
        }
        pool.setFilters("wall");

        instance(database).withBean(DataSource.class, () -> pool).run(context -> {
            local(context, () -> {
                send(context, "first");
                send(context, "second");
            });

            assertDelivered("first", "second");
        });
    }

    @Test
    void savepointsAroundTheFirstMessageAreNoRollback() {
        ServiceDatabase database = database();
        instance(database).run(context -> {
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            local(context, () -> {
                nested.executeWithoutResult(status -> {
                    send(context, "withdrawn");
                    status.setRollbackOnly();
                });
                nested.executeWithoutResult(status -> send(context, "first"));
                nested.executeWithoutResult(status -> {
                    send(context, "withdrawn");
                    status.setRollbackOnly();
                });
                send(context, "second");
            });

            assertDelivered("first", "second");
            assertThat(broker.delivered).doesNotContain("withdrawn");
            awaitNone(database, MessageTable.NAME);
        });
    }

    /** The commit has released the row lock before the thread tells the relay about its message. */
    @Test
    void threadThatPausesAfterItsCommitIsNotOvertaken() {
        instance(database()).run(context -> {
            Consumer<String> update = value -> {
                context.getBean(JdbcTemplate.class).update(LOCK_ROW);
                send(context, value);
            };

            local(context, () -> {
                update.accept("first");
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        CompletableFuture<Void> second = new CompletableFuture<>();
                        inBackground(second, () -> local(context, () -> update.accept("second")));
                        Waits.join(second);
                        await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.contains("second"));
                    }
                });
            });

            assertDelivered("first", "second");
        });
    }

    @Test
    void transactionThatWaitsInItsJpaFlushFollows() {
        instance(database()).run(context -> {
            try (EntityManagerFactory factory = jpa(context)) {
                TransactionTemplate template = transactionsOf(factory, context);

                assertWaiterFollows(
                        context,
                        work -> template.executeWithoutResult(status -> work.run()),
                        () -> SharedEntityManagerCreator.createSharedEntityManager(factory)
                                .find(Item.class, 1)
                                .pieces = -1);
            }
        });
    }

    @Test
    void oneTransactionSendsMoreMessagesThanTheRelayLoadsAtOnce() {
        ServiceDatabase database = database();
        List<String> values =
                IntStream.range(0, 10_000).mapToObj(Integer::toString).toList();
        instance(database).run(context -> {
            local(context, () -> values.forEach(value -> send(context, value)));

            awaitNone(database, "distlock_txn_message");
            assertThat(broker.delivered.stream().distinct().toList()).isEqualTo(values);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageIsLoggedBeforeAnySendFails(boolean ordered, CapturedOutput output) {
        RELAY_LOG.setLevel(Level.WARN);
        broker.answer = new CompletableFuture<>();
        instance(ServiceDatabase.create(server, "h2"))
                .withPropertyValues(
                        "distlock.txn.messages.ordered=" + ordered, "distlock.txn.messages.retry-interval=1s")
                .run(context -> {
                    local(context, () -> send(context, "a"));

                    await().atMost(TestTimeout.LIMIT)
                            .until(() -> output.getAll().contains("not being delivered in time: 1 are pending"));
                    broker.answer.complete(null);
                });
    }

    @Test
    void missingTableNamesItsScript() {
        ServiceDatabase database = database();
        SqlRecords.run(database.dataSource(), script("branch", database));

        instance(database)
                .withPropertyValues("distlock.txn.tcc.initialize-schema=never")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("io/distlock/txn/message-" + server.platform() + ".sql"));
    }

    @ParameterizedTest
    @MethodSource("platforms")
    void storedFormatIsWrittenAndDelivered(String platform) {
        StoredRecords released = StoredRecords.released(2, "ordered-messages-" + platform, () -> write(platform));
        StoredRecords current = write(platform);
        assertThat(form(current)).isEqualTo(form(released));
        assertThat(lanes(current)).isEqualTo(lanes(released));

        ServiceDatabase database = ServiceDatabase.create(server, platform);
        SqlRecords.load(database.dataSource(), released);
        database.jdbc().update("UPDATE distlock_txn_service_lease SET lease_until = '2001-01-01'");
        database.jdbc().update("UPDATE distlock_txn_message SET retry_at = '2001-01-01' WHERE attempts > 0");
        database.jdbc().update("UPDATE distlock_txn_relay SET members = REPLACE(members, 'live', 'lost')");
        broker.delivered.clear();
        instance(database).run(context -> awaitNone(database, "distlock_txn_message"));

        assertThat(broker.delivered.stream().distinct()).containsExactly("failed once", "prepared");
    }

    /** Leaves a failed row of a plain transaction, and a held row with its COMMIT decision. */
    private StoredRecords write(String platform) {
        ServiceDatabase database = ServiceDatabase.create(server, platform);
        CompletableFuture<StoredRecords> written = new CompletableFuture<>();
        broker.answer = CompletableFuture.failedFuture(new IllegalStateException("The broker is down"));
        instance(database).run(context -> {
            local(context, () -> send(context, "failed once"));
            awaitNone(database, "distlock_txn_message WHERE attempts = 0");
            afterDecision = () -> written.complete(database.log()
                    .with(database.branches().lines())
                    .with(SqlRecords.of(
                                    script("message", database),
                                    database.dataSource(),
                                    "distlock_txn_message",
                                    "distlock_txn_relay")
                            .lines()));
            distributed(context, () -> send(context, "prepared"));
        });
        afterDecision = () -> {};
        broker.answer = CompletableFuture.completedFuture(null);
        return Waits.join(written);
    }

    private static List<String> form(StoredRecords records) {
        return records.form(
                "(?<=')Message [^ ]+ for .*(?='\\)$)", // the error
                "\"key\":\"one\",\"value\":\"[a-z ]+\"|\"value\":\"[a-z ]+\",\"key\":\"one\"", // in any order
                "[0-9]+(?=\\)$)", // the time that is left
                "(?<='messages:orders', )[0-9]+(?=, 'live)"); // the revision
    }

    /** A change of the hash would split the keys of a running system. */
    private static List<String> lanes(StoredRecords records) {
        return records.about("INTO distlock_txn_message").lines().stream()
                .map(line -> line.replaceFirst(".* VALUES \\([0-9]+, ([0-9]+),.*", "$1"))
                .toList();
    }

    /** The waiter sends first. An unanswered message keeps the relay from reading the key until both have committed. */
    private void assertWaiterFollows(ApplicationContext context, Consumer<Runnable> transaction, Runnable lock) {
        holdBack(context);
        CompletableFuture<Void> sent = new CompletableFuture<>();
        CompletableFuture<Void> waiter = new CompletableFuture<>();

        transaction.accept(() -> {
            context.getBean(JdbcTemplate.class).update(LOCK_ROW);
            inBackground(
                    waiter,
                    () -> transaction.accept(() -> {
                        send(context, "waiter");
                        sent.complete(null);
                        lock.run();
                    }));
            Waits.join(sent);
            send(context, "holder");
        });
        Waits.join(waiter);

        assertDelivered("holder", "waiter");
    }

    /** A try releases its row lock at once, and the second transaction reaches its vote first. */
    private void assertOrderOfTries(ApplicationContext context) {
        holdBack(context);
        Stock stock = context.getBean(Stock.class);
        CompletableFuture<Void> second = new CompletableFuture<>();

        distributed(context, () -> {
            stock.reserve("first");
            inBackground(second, () -> distributed(context, () -> stock.reserve("second")));
            Waits.join(second);
        });

        assertDelivered("first", "second");
    }

    @Test
    void sendingLeavesTheLastGeneratedIdAndAnOpenResultAlone() {
        ServiceDatabase database = database();
        boolean isPostgres = DatabaseServer.isPostgres();
        database.jdbc().execute("CREATE TABLE generated_id (id SERIAL, note INT)");
        database.jdbc().update("INSERT INTO generated_id (note) VALUES (1), (2)");
        instance(database).run(context -> {
            JdbcTemplate jdbc =
                    new JdbcTemplate(context.getBean(JdbcTemplate.class).getDataSource());

            local(context, () -> {
                jdbc.update("INSERT INTO generated_id (note) VALUES (3)");
                send(context, "placed");
                assertThat(jdbc.queryForObject(isPostgres ? "SELECT lastval()" : "SELECT LAST_INSERT_ID()", Long.class))
                        .isEqualTo(3);
            });
            local(
                    context,
                    () -> jdbc.query(
                            connection -> {
                                PreparedStatement select =
                                        connection.prepareStatement("SELECT note FROM generated_id ORDER BY id");
                                select.setFetchSize(
                                        connection.getMetaData().getDriverName().startsWith("MySQL")
                                                ? Integer.MIN_VALUE
                                                : 1);
                                return select;
                            },
                            (RowCallbackHandler) row -> send(context, row.getString(1))));

            await().atMost(TestTimeout.LIMIT)
                    .until(() -> broker.delivered.containsAll(List.of("placed", "1", "2", "3")));
        });
    }

    @Test
    void withdrawnFirstMessageBlocksNoOtherSender() {
        instance(database()).run(context -> {
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            local(context, () -> {
                context.getBean(JdbcTemplate.class).update(LOCK_ROW);
                nested.executeWithoutResult(status -> {
                    send(context, "withdrawn");
                    status.setRollbackOnly();
                });
                send(context, "kept");
                inBackground(new CompletableFuture<>(), () -> local(context, () -> send(context, "other")));
                await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.contains("other"));
            });

            assertDelivered("other", "kept");
        });
    }

    /** InnoDB chooses the transaction with fewer changes, and PostgreSQL the one that checks first. */
    private static void loseDeadlock(ApplicationContext context) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        String lockOtherRow = "UPDATE ordered_stock SET pieces = pieces + 1 WHERE id = 2";
        CompletableFuture<Void> locked = new CompletableFuture<>();
        jdbc.update(LOCK_ROW);
        inBackground(
                new CompletableFuture<>(),
                () -> local(context, () -> {
                    if (DatabaseServer.isPostgres()) {
                        jdbc.execute("SET LOCAL deadlock_timeout = '1h'");
                    }
                    IntStream.range(3, 50).forEach(id -> jdbc.update("INSERT INTO ordered_stock VALUES (?, 0)", id));
                    jdbc.update(lockOtherRow);
                    locked.complete(null);
                    jdbc.update(LOCK_ROW);
                }));
        Waits.join(locked);
        if (DatabaseServer.isPostgres()) {
            await().pollInSameThread().atMost(TestTimeout.LIMIT).until(() -> !jdbc.queryForList(
                            "SELECT 1 FROM pg_locks WHERE NOT granted")
                    .isEmpty());
        }
        assertThatExceptionOfType(PessimisticLockingFailureException.class).isThrownBy(() -> jdbc.update(lockOtherRow));
    }

    private static EntityManagerFactory jpa(ApplicationContext context) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(context.getBean(DataSource.class));
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Item.class.getName()));
        jpa.afterPropertiesSet();
        return jpa.getObject();
    }

    private static TransactionTemplate transactionsOf(EntityManagerFactory factory, ApplicationContext context) {
        JpaTransactionManager manager = new JpaTransactionManager(factory);
        context.getBean(CommitHooks.class).postProcessBeforeInitialization(manager, "jpa");
        return new TransactionTemplate(manager);
    }

    private void holdBack(ApplicationContext context) {
        broker.delivered.clear();
        broker.answer = new CompletableFuture<>();
        local(context, () -> send(context, "unanswered"));
        await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.contains("unanswered"));
    }

    private void assertDelivered(String... last) {
        broker.answer.complete(null);
        await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.containsAll(List.of(last)));
        assertThat(broker.delivered.stream().distinct()).endsWith(last).doesNotContain("undone", "failed");
    }

    private static void inBackground(CompletableFuture<Void> done, Runnable work) {
        var unused = done.completeAsync(
                () -> {
                    work.run();
                    return null;
                },
                task -> new Thread(task).start());
    }

    private static void send(ApplicationContext context, String value) {
        context.getBean(TransactionalMessages.class).send(KafkaMessage.of("orders", value));
    }

    private static void local(ApplicationContext context, Runnable work) {
        context.getBean(TransactionOperations.class).executeWithoutResult(status -> work.run());
    }

    private static void distributed(ApplicationContext context, Runnable work) {
        try {
            context.getBean(TransactionCoordinator.class)
                    .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), Executors.callable(work));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static void awaitNone(ServiceDatabase database, String rows) {
        await().atMost(TestTimeout.LIMIT).until(() -> database.jdbc()
                .queryForList("SELECT 1 FROM " + rows + " LIMIT 1")
                .isEmpty());
    }

    private static String script(String name, ServiceDatabase database) {
        return SqlScript.read(MessageTable.class, "/io/distlock/txn/%s-%s.sql".formatted(name, database.platform()));
    }

    private static ServiceDatabase database() {
        ServiceDatabase database = ServiceDatabase.create(server, server.platform());
        database.jdbc().execute("CREATE TABLE ordered_stock (id INT PRIMARY KEY, pieces INT)");
        database.jdbc().execute("INSERT INTO ordered_stock VALUES (1, 0)");
        return database;
    }

    private ApplicationContextRunner instance(ServiceDatabase database) {
        return database.instance()
                .withPropertyValues(
                        "distlock.txn.lock-wait=2m",
                        "distlock.txn.messages.enabled=true",
                        "distlock.txn.messages.retry-interval=1h")
                .withBean(Broker.class, () -> broker)
                .withBean(TransactionEngineCustomizer.class, () -> new TransactionEngineCustomizer() {
                    @Override
                    public ProtocolProbe probe(String log) {
                        return (point, transaction) -> {
                            if (point == ProtocolProbe.Point.AFTER_DECISION) {
                                afterDecision.run();
                            }
                        };
                    }
                });
    }

    @Entity(name = "OrderedItem")
    @Table(name = "ordered_stock")
    static class Item {

        @Id
        int id;

        int pieces;
    }

    @TccParticipant("stock")
    static class Stock {

        private final JdbcTemplate jdbc;
        private final TransactionalMessages messages;

        Stock(JdbcTemplate jdbc, TransactionalMessages messages) {
            this.jdbc = jdbc;
            this.messages = messages;
        }

        @Try
        public void reserve(String value) {
            jdbc.update(LOCK_ROW);
            messages.send(KafkaMessage.of("orders", value));
        }

        @Confirm
        public void confirm(String value) {}

        @Cancel
        public void cancel(String value) {}
    }

    static final class Broker implements MessageBroker<KafkaMessage> {

        private final Queue<String> delivered = new ConcurrentLinkedQueue<>();
        private volatile CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);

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
            return new StoredMessage(
                    id,
                    name(),
                    "none",
                    message.topic(),
                    Map.of("key", "one", "value", String.valueOf(message.value())));
        }

        @Override
        public void send(StoredMessage message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Publication> start(StoredMessage message) {
            delivered.add(message.fields().getOrDefault("value", ""));
            CompletableFuture<Void> result = answer;
            return Optional.of(() -> result);
        }
    }
}
