package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which transaction a message follows, in every mode. A recording broker replaces Kafka, and gives all messages one key. */
@ParameterizedClass
@CsvSource({"WITHOUT_XA, true", "JTA, true", "JOINED, true", "WITHOUT_XA, false"})
@Tag("slow")
class TransactionalMessagesTests {

    enum Mode {
        WITHOUT_XA("distlock.txn.xa.enabled=false"),
        JTA("distlock.txn.xa.enabled=true"),
        JOINED("distlock.txn.services=order");

        private final String property;

        Mode(String property) {
            this.property = property;
        }

        /** For what JTA does not support, such as savepoints and the application's own manager. */
        Mode withoutJta() {
            return this == JTA ? WITHOUT_XA : this;
        }
    }

    /** Awaitility's default would delay the first check of every wait by 100 ms. */
    private static final ConditionFactory EVENTUALLY =
            await().atMost(TestTimeout.LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));

    @Parameter(0)
    Mode mode;

    @Parameter(1)
    boolean ordered;

    private final RecordingBroker broker = new RecordingBroker();

    @Test
    void distributedTransactionDecides() {
        run(app -> {
            app.distributed(() -> app.send("a", "b"));
            assertThatIllegalStateException().isThrownBy(() -> app.distributed(() -> app.sendAndFail("c")));

            app.assertDelivered("a", "b");
        });
    }

    @Test
    void plainTransactionDecides() {
        run(app -> {
            app.local(Propagation.REQUIRED, () -> app.send("a", "b"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.local(Propagation.REQUIRED, () -> app.sendAndFail("c")));

            app.assertDelivered("a", "b");
        });
    }

    @Test
    void requiresNewDecidesForItself() {
        run(app -> {
            app.distributed(() -> assertThatIllegalStateException()
                    .isThrownBy(() -> app.local(Propagation.REQUIRES_NEW, () -> app.sendAndFail("rolled-back"))));
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.distributed(() -> {
                        app.local(Propagation.REQUIRES_NEW, () -> app.send("independent"));
                        app.sendAndFail("outer");
                    }));

            app.assertDelivered("independent");
        });
    }

    @Test
    void messageOfATryFollowsTheDistributedTransaction() {
        run(app -> {
            app.distributed(() -> app.steps().reserve("committed"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.distributed(() -> {
                        app.steps().reserve("cancelled");
                        app.sendAndFail("outer");
                    }));

            app.assertDeliveredInAnyOrder("try-committed", "confirm-committed", "cancel-cancelled");
        });
    }

    @Test
    void messageOfATrysCallbackFollowsTheDistributedTransaction() {
        run(app -> {
            app.steps().afterEachTry(() -> app.send("callback"));
            app.distributed(() -> app.steps().reserve("late-a"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.distributed(() -> {
                        app.steps().reserve("late-b");
                        app.sendAndFail("outer");
                    }));

            app.assertDeliveredInAnyOrder("try-late-a", "callback", "confirm-late-a", "cancel-late-b");
        });
    }

    @Test
    void messageOfAJoiningHelperInATrysCallbackFollowsTheDistributedTransaction() {
        run(runner(mode.withoutJta()), app -> {
            JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID()));
            Consumer<String> reserve = name -> {
                app.steps()
                        .afterEachTry(() -> app.local(Propagation.REQUIRED, () -> {
                            app.send("first-" + name);
                            other.execute("SELECT 1");
                            app.send("second-" + name);
                        }));
                app.steps().reserve(name);
            };

            app.distributed(() -> reserve.accept("late-a"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.distributed(() -> {
                        reserve.accept("late-b");
                        app.sendAndFail("outer");
                    }));

            app.assertDeliveredInAnyOrder(
                    "try-late-a", "first-late-a", "second-late-a", "confirm-late-a", "cancel-late-b");
        });
    }

    @Test
    void nestedRollbackInATrysCallbackLeavesNoMessage() {
        run(runner(mode.withoutJta()), app -> {
            Runnable nested = () -> assertThatIllegalStateException()
                    .isThrownBy(() -> app.local(Propagation.NESTED, () -> app.sendAndFail("nested")));
            app.steps().afterEachTry(() -> {
                app.local(Propagation.REQUIRED, nested);
                nested.run();
                app.send("kept");
            });

            app.distributed(() -> app.steps().reserve("late"));

            app.assertDeliveredInAnyOrder("try-late", "kept", "confirm-late");
        });
    }

    @Test
    void onlyANewTransactionInATrysCallbackOutlastsTheRollback() {
        run(runner(mode.withoutJta()), app -> {
            app.steps().afterEachTry(() -> {
                app.local(Propagation.REQUIRES_NEW, () -> {
                    app.send("audit");
                    afterCompletion(() -> app.send("after-audit"));
                });
                app.local(Propagation.REQUIRED, () -> app.send("helper"));
                app.send("direct");
            });

            assertThatIllegalStateException()
                    .isThrownBy(() -> app.distributed(() -> {
                        app.steps().reserve("late");
                        app.sendAndFail("outer");
                    }));

            app.assertDeliveredInAnyOrder("audit", "after-audit", "cancel-late");
        });
    }

    @Test
    void messageAfterAJoinedLocalCommitFollowsTheDistributedTransaction() {
        run(runner(mode.withoutJta()), app -> {
            app.context()
                    .getBean(AbstractPlatformTransactionManager.class)
                    .addListener(new TransactionExecutionListener() {
                        @Override
                        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                            if (app.coordinator().current().isPresent()) {
                                app.send("listener");
                            }
                        }
                    });

            assertThatIllegalStateException()
                    .isThrownBy(() -> app.distributed(() -> {
                        app.local(Propagation.REQUIRED, () -> app.send("placed"));
                        app.sendAndFail("outer");
                    }));

            app.assertDelivered();
        });
    }

    @Test
    void messageOfAFailedTryIsWithdrawnIfTheTransactionCommits() {
        run(app -> {
            app.coordinator().execute(TransactionOptions.of("lenient").withRollbackOnBranchFailure(false), () -> {
                assertThatIllegalStateException().isThrownBy(() -> app.steps().reserve("failing"));
                app.send("fallback");
                return true;
            });

            app.assertDelivered("fallback");
        });
    }

    @Test
    void rollbackToASavepointWithdrawsItsMessages() {
        run(runner(mode.withoutJta()), app -> {
            app.distributed(() -> app.local(Propagation.REQUIRED, () -> {
                app.send("before");
                assertThatIllegalStateException()
                        .isThrownBy(() -> app.local(Propagation.NESTED, () -> app.sendAndFail("nested")));
                app.local(Propagation.NESTED, () -> app.send("kept"));
            }));

            app.assertDelivered("before", "kept");
        });
    }

    @Test
    void firstMessageIsWithdrawnLikeAnyOther() {
        run(runner(mode.withoutJta()), app -> {
            app.distributed(() -> app.local(Propagation.REQUIRED, () -> {
                assertThatIllegalStateException()
                        .isThrownBy(() -> app.local(Propagation.NESTED, () -> app.sendAndFail("nested")));
                app.send("kept");
            }));

            app.assertDelivered("kept");
        });
    }

    @Test
    void messageOutsideATransactionIsRejected() {
        run(app -> assertThatIllegalStateException()
                .isThrownBy(() -> app.send("a"))
                .withMessageContaining("needs a transaction"));
    }

    @Test
    void messageAfterADistributedCommitIsDelivered() {
        run(app -> {
            app.distributed(() -> afterCommit(() -> app.send("callback")));
            app.distributed(() -> app.local(Propagation.REQUIRED, () -> afterCompletion(() -> app.send("listener"))));

            app.assertDeliveredInAnyOrder("callback", "listener");
        });
    }

    @Test
    @ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
    void messageOfAnAfterCommitListenerIsDeliveredWithAWarning(CapturedOutput output) {
        run(runner(mode).withBean(Listener.class), app -> {
            app.local(Propagation.REQUIRED, () -> app.send("first"));
            assertThat(output).doesNotContain(MessageProblem.SENT_AFTER_TRANSACTION.tag());

            app.local(Propagation.REQUIRED, () -> app.context().publishEvent(new Event(() -> app.send("listener"))));

            app.assertDeliveredInAnyOrder("first", "listener");
            assertThat(output).contains(MessageProblem.SENT_AFTER_TRANSACTION.tag());
        });
    }

    @Test
    void messageOfAnAfterRollbackListenerIsDelivered() {
        run(app -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.local(Propagation.REQUIRED, () -> {
                        afterCompletion(() -> app.send("declined"));
                        app.sendAndFail("placed");
                    }));

            app.assertDelivered("declined");
        });
    }

    @Test
    void messageOfAnAfterRollbackListenerOutlastsTheDistributedRollback() {
        run(app -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> app.distributed(() -> {
                        app.local(Propagation.REQUIRED, () -> app.send("reserved"));
                        app.local(Propagation.REQUIRED, () -> {
                            afterCompletion(() -> app.send("declined"));
                            app.sendAndFail("placed");
                        });
                    }));

            app.assertDelivered("declined");
        });
    }

    /** Without auto-commit, nothing would commit the connection again. */
    @Test
    void messageOfATransactionalMethodInAListenerIsDelivered() {
        run(runner(mode.withoutJta()).withPropertyValues("spring.datasource.hikari.auto-commit=false"), app -> {
            app.local(
                    Propagation.REQUIRED,
                    () -> afterCompletion(() -> app.local(Propagation.REQUIRED, () -> app.send("plain"))));
            app.distributed(
                    () -> afterCompletion(() -> app.local(Propagation.REQUIRED, () -> app.send("distributed"))));

            app.assertDeliveredInAnyOrder("plain", "distributed");
        });
    }

    @Test
    @ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
    void newTransactionOfAListenerDecidesForItself(CapturedOutput output) {
        run(app -> {
            Runnable listener = () -> {
                assertThatIllegalStateException()
                        .isThrownBy(() -> app.local(Propagation.REQUIRES_NEW, () -> app.sendAndFail("rolled-back")));
                app.local(Propagation.REQUIRES_NEW, () -> app.send("kept"));
            };

            app.local(Propagation.REQUIRED, () -> afterCompletion(listener));
            app.distributed(() -> afterCompletion(listener));

            app.assertDelivered("kept", "kept");
            assertThat(output).doesNotContain(MessageProblem.SENT_AFTER_TRANSACTION.tag());
        });
    }

    /** Without auto-commit, nothing else would commit the connection again. */
    @Test
    void messageAfterALocalCommitIsNotLost() {
        run(runner(mode.withoutJta()).withPropertyValues("spring.datasource.hikari.auto-commit=false"), app -> {
            app.local(Propagation.REQUIRED, () -> afterCommit(() -> app.send("late")));

            app.assertDelivered("late");
        });
    }

    @Test
    void messagesOfAnotherSchemaAreStoredWhereTheRelayFindsThem() {
        run(runner(mode.withoutJta()), app -> {
            app.jdbc().execute("CREATE SCHEMA tenant");
            app.jdbc().execute("CREATE TABLE tenant.distlock_txn_branch AS TABLE distlock_txn_branch");

            app.local(Propagation.REQUIRED, () -> {
                app.send("a");
                app.jdbc().execute("SET SCHEMA tenant");
                app.send("b");
            });

            EVENTUALLY.untilAsserted(() -> assertThat(broker.delivered).containsExactly("a", "b"));
        });
    }

    @Test
    void localTransactionInAnotherDatabaseIsRejected() {
        run(runner(mode.withoutJta()), app -> assertThatIllegalStateException()
                .isThrownBy(() -> new TransactionTemplate(
                                new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:tenant")))
                        .executeWithoutResult(status -> app.send("a")))
                .withMessageContainingAll(
                        "mem:tenant", "@DistributedTransaction", MessageProblem.OTHER_DATABASE.tag()));
    }

    @Test
    void plainTransactionFollowsSavepointsAndIncludesMessagesOfItsCommit() {
        run(runner(mode.withoutJta()), app -> {
            app.local(Propagation.REQUIRED, () -> {
                assertThatIllegalStateException()
                        .isThrownBy(() -> app.local(Propagation.NESTED, () -> app.sendAndFail("first")));
                app.send("a");
                assertThatIllegalStateException()
                        .isThrownBy(() -> app.local(Propagation.NESTED, () -> app.sendAndFail("nested")));
                app.local(Propagation.NESTED, () -> app.send("b"));
            });
            app.assertDelivered("a", "b");
            app.local(
                    Propagation.REQUIRED,
                    () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCompletion() {
                            app.send("c");
                        }
                    }));

            app.assertDelivered("a", "b", "c");
        });
    }

    @Test
    void localTransactionReachesTheDatabaseThroughARouter() {
        run(base(mode.withoutJta()), app -> {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return "main";
                }
            };
            router.setTargetDataSources(Map.of("main", app.context().getBean(DataSource.class)));
            router.afterPropertiesSet();

            new TransactionTemplate(new JdbcTransactionManager(router)).executeWithoutResult(status -> app.send("a"));

            app.assertDelivered("a");
        });
    }

    @Test
    void sqlRollsBackAlthoughKafkaHasTheOnlyTransactionManager() {
        DefaultKafkaProducerFactory<String, String> producers = new DefaultKafkaProducerFactory<>(Map.of());
        producers.setTransactionIdPrefix("tx-");

        base(mode.withoutJta())
                .withBean(
                        "kafkaTransactionManager",
                        KafkaTransactionManager.class,
                        () -> new KafkaTransactionManager<>(producers))
                .run(context -> {
                    App app = new App(context, broker);
                    app.jdbc().execute("CREATE TABLE receipt (id INT)");

                    assertThatIllegalStateException()
                            .isThrownBy(() -> app.distributed(() -> {
                                app.jdbc().update("INSERT INTO receipt VALUES (1)");
                                throw new IllegalStateException("declined");
                            }))
                            .withMessage("declined");

                    assertThat(app.jdbc().queryForList("SELECT id FROM receipt"))
                            .isEmpty();
                });
    }

    @Test
    void transactionThatHoldsTheLastConnectionOfThePoolCommits() {
        ApplicationContextRunner single = base(mode)
                .withPropertyValues("spring.datasource.hikari.maximum-pool-size=1", "distlock.txn.log.scope=service");
        run(single, app -> {
            app.distributed(() -> app.local(Propagation.REQUIRED, () -> {
                app.jdbc().execute("SELECT 1");
                app.send("a");
            }));

            app.assertDelivered("a");
        });
    }

    @Test
    void blockedDestinationHoldsNeitherCallersNorOtherDestinations() {
        run(app -> {
            for (int i = 0; i < 80; i++) {
                app.distributed(() -> app.send(RecordingBroker.BLOCKED));
            }
            app.distributed(() -> app.send("free"));

            EVENTUALLY.untilAsserted(() -> assertThat(broker.delivered).containsExactly("free"));
            broker.unblocked.countDown();
            EVENTUALLY.until(() -> broker.delivered.size() > 80);
        });
    }

    @Test
    void isOffByDefault() {
        base(mode)
                .withPropertyValues("distlock.txn.messages.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(TransactionalMessages.class));
    }

    @Test
    void participantNamesAreValidAndDistinct() {
        List<String> names = Stream.of("", "order", "订单", "库存", "a b", "a_b", "x".repeat(80), "x".repeat(81))
                .map(Outbox::participantName)
                .toList();

        assertThat(names).doesNotHaveDuplicates().allMatch(name -> name.matches("[A-Za-z0-9._:-]{1,64}"));
        assertThat(names).startsWith("messages", "messages:order");
    }

    private static void afterCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                callback.run();
            }
        });
    }

    private static void afterCompletion(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                callback.run();
            }
        });
    }

    private ApplicationContextRunner base(Mode selected) {
        return new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean(RecordingBroker.class, () -> broker)
                .withPropertyValues(
                        "spring.application.name=order",
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                        "distlock.initialize-schema=always",
                        selected.property,
                        "distlock.txn.http.enabled=false",
                        "distlock.txn.messages.enabled=true",
                        "distlock.txn.messages.ordered=" + ordered,
                        "distlock.txn.messages.retry-interval=1h");
    }

    private ApplicationContextRunner runner(Mode selected) {
        return base(selected).withBean(Steps.class);
    }

    private void run(ThrowingConsumer<App> test) {
        run(runner(mode), test);
    }

    private void run(ApplicationContextRunner runner, ThrowingConsumer<App> test) {
        runner.run(context -> test.accept(new App(context, broker)));
    }

    private record App(ApplicationContext context, RecordingBroker broker) {

        TransactionCoordinator coordinator() {
            return context.getBean(TransactionCoordinator.class);
        }

        Steps steps() {
            return context.getBean(Steps.class);
        }

        JdbcTemplate jdbc() {
            return context.getBean(JdbcTemplate.class);
        }

        void distributed(Runnable work) throws Exception {
            coordinator().execute(TransactionOptions.of("order"), Executors.callable(work));
        }

        void local(Propagation propagation, Runnable work) {
            TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            template.setPropagationBehavior(propagation.value());
            template.executeWithoutResult(status -> work.run());
        }

        void send(String... topics) {
            for (String topic : topics) {
                context.getBean(TransactionalMessages.class).send(KafkaMessage.of(topic, "value"));
            }
        }

        void sendAndFail(String topic) {
            send(topic);
            throw new IllegalStateException("failed");
        }

        void assertDelivered(String... topics) {
            awaitNoOpenRows();
            assertThat(broker.delivered).containsExactly(topics);
        }

        void assertDeliveredInAnyOrder(String... topics) {
            awaitNoOpenRows();
            assertThat(broker.delivered).containsExactlyInAnyOrder(topics);
        }

        private void awaitNoOpenRows() {
            EVENTUALLY.until(
                    () -> jdbc().queryForList("SELECT 1 FROM distlock_txn_branch WHERE state IN ('TRIED', 'SENDING')")
                            .isEmpty());
            EVENTUALLY.until(() ->
                    jdbc().queryForList("SELECT 1 FROM distlock_txn_message").isEmpty());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
                "org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration",
                "org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration"
            })
    static class Application {}

    record Event(Runnable reaction) {}

    static class Listener {

        @TransactionalEventListener
        void afterCommit(Event event) {
            event.reaction().run();
        }
    }

    @TccParticipant("steps")
    static class Steps {

        private final TransactionalMessages messages;

        private Runnable callback = () -> {};

        Steps(TransactionalMessages messages) {
            this.messages = messages;
        }

        public void afterEachTry(Runnable callback) {
            this.callback = callback;
        }

        @Try
        public void reserve(String name) {
            messages.send(KafkaMessage.of("try-" + name, "value"));
            if (name.startsWith("late")) {
                afterCompletion(callback);
            }
            if (name.equals("failing")) {
                throw new IllegalStateException("sold out");
            }
        }

        @Confirm
        public void confirm(String name) {
            messages.send(KafkaMessage.of("confirm-" + name, "value"));
        }

        @Cancel
        public void cancel(String name) {
            messages.send(KafkaMessage.of("cancel-" + name, "value"));
        }
    }

    static final class RecordingBroker implements MessageBroker<KafkaMessage> {

        static final String BLOCKED = "blocked";

        final List<String> delivered = new CopyOnWriteArrayList<>();
        final CountDownLatch unblocked = new CountDownLatch(1);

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
            String destination = message.topic().equals(BLOCKED) ? BLOCKED : "events";
            return new StoredMessage(
                    id, name(), "none", destination, Map.of(StoredMessage.KEY, "one", "topic", message.topic()));
        }

        @Override
        public void send(StoredMessage message) throws InterruptedException {
            if (message.destination().equals(BLOCKED)) {
                unblocked.await();
            }
            delivered.add(message.fields().get("topic"));
        }
    }
}
