package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.Idempotent;
import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.RequestInProgressException;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.idempotency.RequestTable;
import java.security.Principal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;

/** A batch calls an idempotent method for each record in one transaction, and catches the rejection of one. */
@Tag("database")
class RejectedCallsIT {

    private static final Duration LONG = Duration.ofMinutes(10);

    private static DatabaseServer server;

    private final ServiceDatabase database = ServiceDatabase.create(server, server.platform());

    enum Setup {
        JDBC,
        JPA,
        JOINED,
        JOINED_JPA,
        JTA
    }

    record Key(String id, boolean isExpress) {}

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createTable() {
        database.jdbc().execute("CREATE TABLE shipped (id VARCHAR(50))");
    }

    @ParameterizedTest
    @EnumSource
    void otherRecordsTakeEffect(Setup setup) {
        runner(setup).run(context -> {
            Shipments shipments = context.getBean(Shipments.class);
            shipments.ship("used", 1);

            try (Connection running = database.dataSource().getConnection()) {
                claim(running, "ship", "running");
                inBatch(setup, context, () -> {
                    shipments.ship("a", 1);
                    assertThatThrownBy(() -> shipments.ship("used", 2))
                            .isInstanceOf(IdempotencyKeyReusedException.class);
                    assertThatThrownBy(() -> shipments.ship(" ", 1)).isInstanceOf(InvalidIdempotencyKeyException.class);
                    assertThatThrownBy(() -> shipments.shipTo("b", () -> ""))
                            .hasMessageContaining(IdempotencyProblem.UNNAMED_PRINCIPAL.tag());
                    shipments.ship("b", 1);
                    assertThatThrownBy(() -> shipments.ship("running", 1))
                            .isInstanceOf(RequestInProgressException.class);
                    shipments.ship("c", 1);
                });
                running.rollback();
            }

            assertThat(shipped()).containsExactly("a", "b", "c", "used");
            shipments.ship("running", 1);
            assertThat(shipped()).contains("running");
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    void rejectionAlsoPassesADistributedTransactionOfTheMethod(Setup setup) {
        runner(setup).run(context -> {
            Shipments shipments = context.getBean(Shipments.class);
            shipments.shipDistributed("used", 1);
            Runnable work = () -> {
                shipments.shipDistributed("a" + shipped().size(), 1);
                assertThatThrownBy(() -> shipments.shipDistributed("used", 2))
                        .isInstanceOf(IdempotencyKeyReusedException.class);
            };

            context.getBean(Batches.class).distributed(work);
            context.getBean(Batches.class).onlyDistributed(work);

            assertThat(shipped()).containsExactly("a1", "a2", "used");
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JOINED", "JTA"})
    void rejectionThatLeavesTheBodyOfAMethodMarksTheTransaction(Setup setup) {
        runner(setup).run(context -> {
            Shipments shipments = context.getBean(Shipments.class);
            shipments.ship("used", 1);

            assertThatThrownBy(() -> inBatch(setup, context, () -> assertThatThrownBy(
                                    () -> shipments.shipAnd("a", () -> shipments.ship("used", 2)))
                            .isInstanceOf(IdempotencyKeyReusedException.class)))
                    .isInstanceOf(UnexpectedRollbackException.class);

            assertThat(shipped()).containsExactly("used");
        });
    }

    /** The rejection comes from the row of the ID that counts default values, after the insert of the other one. */
    @Test
    void rejectedObjectKeyLeavesNoRow() {
        run(context -> {
            Shipments shipments = context.getBean(Shipments.class);
            Key key = new Key("a", false);
            shipments.shipByKey(key, 1);
            database.jdbc()
                    .update(
                            "DELETE FROM distlock_txn_request WHERE id = ?",
                            Request.idOf(ServiceDatabase.SERVICE, "by-key", key));

            context.getBean(Batches.class).local(() -> assertThatThrownBy(() -> shipments.shipByKey(key, 2))
                    .isInstanceOf(IdempotencyKeyReusedException.class));

            shipments.shipByKey(key, 1);
            assertThat(shipped()).containsExactly("a");
        });
    }

    @Test
    void adviceOnBothSidesOfTheTransactionSeesTheRejection() {
        List<Class<?>> seen = new CopyOnWriteArrayList<>();
        ApplicationContextRunner runner = runner(Setup.JDBC);
        for (int order : List.of(Ordered.LOWEST_PRECEDENCE - 1, Ordered.LOWEST_PRECEDENCE)) {
            runner = runner.withBean(
                    "audit" + order,
                    Advisor.class,
                    () -> audit(order, seen),
                    definition -> definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE));
        }
        runner.run(context -> {
            Shipments shipments = context.getBean(Shipments.class);

            context.getBean(Batches.class).local(() -> {
                shipments.ship("a", 1);
                assertThatThrownBy(() -> shipments.ship("a", 2)).isInstanceOf(IdempotencyKeyReusedException.class);
            });

            assertThat(seen).containsExactly(IdempotencyKeyReusedException.class, IdempotencyKeyReusedException.class);
            assertThat(shipped()).containsExactly("a");
        });
    }

    /** InnoDB rolls back the whole of the smaller transaction, and PostgreSQL the statement whose deadlock timeout expires. */
    @Test
    void batchThatLosesADeadlockCommitsWholeOrNotAtAll() {
        runner(Setup.JDBC)
                .withPropertyValues("distlock.txn.idempotency.wait-time=10m")
                .run(context -> {
                    Shipments shipments = context.getBean(Shipments.class);
                    try (Connection rival = database.dataSource().getConnection();
                            Statement statement = rival.createStatement()) {
                        claim(rival, "ship", "b");
                        if (DatabaseServer.isPostgres()) {
                            statement.execute("SET LOCAL deadlock_timeout = '1h'");
                        }
                        for (int i = 0; i < 50; i++) {
                            statement.execute("INSERT INTO shipped VALUES ('rival')");
                        }
                        FutureTask<Boolean> blocked = new FutureTask<>(() -> claim(rival, "ship", "a"));

                        Throwable failure = catchThrowable(
                                () -> context.getBean(Batches.class).local(() -> {
                                    shipments.ship("a", 1);
                                    new Thread(blocked).start();
                                    await().atMost(TestTimeout.LIMIT)
                                            .pollInterval(Duration.ofMillis(200))
                                            .until(() -> server.waitingSessions() > 0);
                                    assertThatThrownBy(() -> shipments.ship("b", 1))
                                            .isInstanceOf(RequestInProgressException.class);
                                    shipments.ship("c", 1);
                                }));
                        await().atMost(TestTimeout.LIMIT).until(blocked::isDone);
                        rival.rollback();

                        if (DatabaseServer.isPostgres()) {
                            assertThat(failure).isNull();
                            assertThat(shipped()).containsExactly("a", "c");
                        } else {
                            assertThat(failure).isInstanceOf(UnexpectedRollbackException.class);
                            assertThat(shipped()).isEmpty();
                        }
                    }
                });
    }

    private void run(Consumer<ApplicationContext> test) {
        runner(Setup.JDBC).run(test::accept);
    }

    private ApplicationContextRunner runner(Setup setup) {
        ApplicationContextRunner runner = database.instance()
                .withPropertyValues(
                        "distlock.txn.http.enabled=false",
                        "distlock.txn.xa.enabled=" + (setup == Setup.JTA),
                        "distlock.txn.idempotency.enabled=true",
                        "distlock.txn.idempotency.wait-time=1s")
                .withUserConfiguration(Shipments.class, Batches.class);
        return setup == Setup.JPA || setup == Setup.JOINED_JPA
                ? runner.withUserConfiguration(IdempotentContract.Jpa.class)
                : runner;
    }

    private static void inBatch(Setup setup, ApplicationContext context, Runnable work) {
        Batches batches = context.getBean(Batches.class);
        if (setup == Setup.JDBC || setup == Setup.JPA) {
            batches.local(work);
        } else {
            batches.distributed(work);
        }
    }

    private static boolean claim(Connection connection, String name, String key) throws SQLException {
        connection.setAutoCommit(false);
        return new RequestTable(connection)
                .claim(Request.of(ServiceDatabase.SERVICE, name, key, null, List.of()), LONG, LONG, () -> {})
                .isEmpty();
    }

    private static Advisor audit(int order, List<Class<?>> seen) {
        DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(
                AnnotationMatchingPointcut.forMethodAnnotation(Idempotent.class), (MethodInterceptor) invocation -> {
                    try {
                        return invocation.proceed();
                    } catch (RuntimeException e) {
                        seen.add(e.getClass());
                        throw e;
                    }
                });
        advisor.setOrder(order);
        return advisor;
    }

    private List<String> shipped() {
        return database.jdbc().query("SELECT id FROM shipped ORDER BY id", (row, number) -> row.getString(1));
    }

    static class Batches {

        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @DistributedTransaction
        @Transactional
        public void distributed(Runnable work) {
            work.run();
        }

        @DistributedTransaction
        public void onlyDistributed(Runnable work) {
            work.run();
        }
    }

    static class Shipments {

        @Autowired
        private JdbcTemplate jdbc;

        @Idempotent(name = "ship", key = "#id")
        @Transactional
        public int ship(String id, int amount) {
            return insert(id);
        }

        @Idempotent(name = "to", key = "#id")
        @Transactional
        public void shipTo(String id, Principal user) {
            insert(id);
        }

        @Idempotent(name = "by-key", key = "#key")
        @Transactional
        public void shipByKey(Key key, int amount) {
            insert(key.id());
        }

        @Idempotent(name = "distributed", key = "#id")
        @DistributedTransaction
        @Transactional
        public void shipDistributed(String id, int amount) {
            insert(id);
        }

        @Idempotent(name = "and", key = "#id", compare = "#id")
        @Transactional
        public void shipAnd(String id, Runnable work) {
            insert(id);
            work.run();
        }

        private int insert(String id) {
            return jdbc.update("INSERT INTO shipped VALUES (?)", id);
        }
    }
}
