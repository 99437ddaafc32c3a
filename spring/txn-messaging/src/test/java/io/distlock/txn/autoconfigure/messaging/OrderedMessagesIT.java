package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.concurrent.Waits;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.MessageRelay;
import io.distlock.txn.messaging.MessageTable;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which of two transactions goes first, and the stored format of ordered messages. */
@ExtendWith(OutputCaptureExtension.class)
class OrderedMessagesIT extends AbstractMessagesIT {

    private static final Logger RELAY_LOG = (Logger) LoggerFactory.getLogger(MessageRelay.class);

    @AfterAll
    static void restoreLogLevel() {
        RELAY_LOG.setLevel(null);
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

    private static String script(String name, ServiceDatabase database) {
        return SqlScript.read(MessageTable.class, "/io/distlock/txn/%s-%s.sql".formatted(name, database.platform()));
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
}
