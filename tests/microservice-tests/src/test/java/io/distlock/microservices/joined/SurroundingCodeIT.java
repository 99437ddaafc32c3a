package io.distlock.microservices.joined;

import static io.distlock.microservices.joined.OrdinaryService.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.joined.OrdinaryService.AfterCommitExecutor;
import io.distlock.microservices.joined.OrdinaryService.Locked;
import io.distlock.microservices.joined.OrdinaryService.Movement;
import io.distlock.microservices.joined.OrdinaryService.Step;
import io.distlock.txn.TransactionRolledBackException;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;
import org.springframework.web.reactive.function.client.WebClient;

/** Code that takes a local commit for a commit, or a connection for one session, in the initiator and in a called service. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class SurroundingCodeIT {

    private static final boolean POSTGRES = DatabaseServer.isPostgres();
    private static final String SCHEMA = POSTGRES ? "SELECT current_schema()" : "SELECT database()";

    private static Cluster cluster;
    private static OrdinaryService order;
    private static OrdinaryService stock;
    private static OrdinaryService withJta;

    /** What the current case has logged. */
    private Supplier<String> logged = () -> "";

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        String noOrder = "distlock.txn.http.targets.order.url=http://127.0.0.1:" + cluster.closedPort();
        stock = new OrdinaryService(cluster, "stock", ServiceMode.JOINED, noOrder);
        withJta = new OrdinaryService(cluster, "account", ServiceMode.JTA, noOrder);
        order = new OrdinaryService(
                cluster,
                "order",
                ServiceMode.JOINED,
                "distlock.txn.http.targets.stock.url=" + Cluster.address(stock.context),
                "distlock.txn.http.targets.account.url=" + Cluster.address(withJta.context));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void callUnderALockIsRejectedOnlyIfItWrites() {
        ThrowingConsumer<Runnable> callUnderLock =
                code -> Cluster.inTransaction(order.context, () -> underMonitor(() -> stock.runFor(order, code)));

        callUnderLock.accept(() -> stock.jdbc.queryForList("SELECT id FROM entry"));
        assertThatThrownBy(() -> callUnderLock.accept(() -> stock.insert("locked")))
                .hasMessageContaining(TransactionProblem.OTHER_LOCK_LIBRARY.tag());

        assertThat(stock.entries()).doesNotContain("locked");
    }

    /** The response arrives on another thread. */
    @Test
    void blockingWebClientUnderALockIsRejected() {
        WebClient client = order.context.getBean(WebClient.Builder.class).build();
        stock.prepare(() -> stock.insert("reactive"));

        assertThatThrownBy(() -> Cluster.inTransaction(
                        order.context,
                        () -> underMonitor(() -> client.post()
                                .uri(Cluster.address(stock.context) + "/work")
                                .retrieve()
                                .toBodilessEntity()
                                .block())))
                .hasMessageContaining(TransactionProblem.OTHER_LOCK_LIBRARY.tag());
    }

    @Test
    void threadLocalThatCannotMoveIsReported(CapturedOutput output) {
        commit(
                stock,
                () -> stock.required(
                        () -> TransactionSynchronizationManager.registerSynchronization(new TenantReset())));

        assertThat(output)
                .contains(TransactionProblem.CALLBACK_THREAD_LOCAL.tag(), OrdinaryService.class.getName() + ".TENANT");
    }

    @Test
    void completeRollbackOfACallIsNotReportedAfterTheServiceHasBegunTransactions(CapturedOutput output)
            throws Exception {
        Cluster.inTransaction(stock.context, () -> stock.insert("own"));

        rollBack(stock, () -> stock.template().executeWithoutResult(status -> {
            stock.insert("undone");
            status.setRollbackOnly();
        }));

        assertThat(output.getOut()).doesNotContain(JoinedProblem.COMMITTED_EARLY.tag());
    }

    @TestFactory
    Stream<DynamicTest> joinedConnections(CapturedOutput output) {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        cases.put("Hibernate's IDs do not repeat after a rollback", this::generatedIds);
        cases.put("ShedLock's JDBC lock survives a rollback", this::shedLock);
        cases.put("an after-commit executor keeps its actions and its thread", this::afterCommitExecutor);

        cases.put("a write under another lock is rejected", this::otherLock);
        cases.put("a write on a second connection is reported, and its commit rejected", this::secondConnection);
        cases.put("independent work that misses a write is reported", this::missedWrite);
        cases.put("a missed write is also reported for a list of tables", this::missedWriteInList);
        cases.put("NOT_SUPPORTED does not wait for the branch's row", this::notSupported);
        cases.put("a rollback without synchronization undoes a step", this::withoutSynchronization);
        cases.put("a branch that lost its session commits nothing", this::lostSession);
        cases.put("a write through a view is kept", this::writeThroughView);
        if (!DatabaseServer.isPooled()) { // a pooler keeps no session state
            cases.put("a session lock does not stay in the pool", this::sessionLock);
            cases.put("session variables follow their connection", this::sessionVariables);
            cases.put("a schema that is selected in two ways is rejected", this::schemaSelectedTwice);
            cases.put("a query with a function leaves the isolation level open", this::isolationAfterQuery);
        }
        if (POSTGRES) {
            cases.put("a write to a large object follows the outcome", this::largeObject);
            cases.put("a local setting of a write ends with its transaction", this::localSettingInWrite);
            cases.put("a local setting with a bound name is rejected if SQL follows", this::boundLocalSetting);
            cases.put("a local setting in auto-commit mode is reported", this::autoCommittedLocalSetting);
            cases.put("a table that keeps its rows at a local commit is reported", this::tableForOneTransaction);
            cases.put(
                    "SQL that commits is rejected",
                    service -> committingScript(service, JoinedProblem.COMMITTING_SCRIPT));
        } else {
            cases.put("Spring's incrementer does not repeat after a rollback", this::incrementer);
            cases.put("DDL is rejected before it commits earlier work", this::ddl);
            cases.put("a lock after the snapshot is rejected", this::lockAfterSnapshot);
        }
        return Stream.of(order, stock).flatMap(service -> run(cases, service, output));
    }

    @TestFactory
    Stream<DynamicTest> initiator(CapturedOutput output) {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        if (!DatabaseServer.isPooled()) {
            cases.put("a tenant's schema follows the open-in-view session", this::tenantInView);
        }
        if (POSTGRES) {
            cases.put("an ignored failure outside a local transaction rolls back", this::failedStatement);
        }
        return run(cases, order, output);
    }

    @TestFactory
    Stream<DynamicTest> calledService(CapturedOutput output) {
        return run(
                POSTGRES
                        ? Map.of("a function that only reads prepares nothing", this::readingFunction)
                        : DatabaseServer.isMariaDb()
                                ? Map.of()
                                : Map.of("a temporary table names the remedy", this::temporaryTable),
                stock,
                output);
    }

    @TestFactory
    Stream<DynamicTest> jta(CapturedOutput output) {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        cases.put("Hibernate's IDs do not repeat after a rollback", this::generatedIds);
        cases.put("an after-commit executor keeps its actions", this::afterCommitExecutor);
        cases.put("a write under another lock is rejected", this::otherLock);
        cases.put("a branch that lost its session commits nothing", this::lostSession);
        if (POSTGRES) {
            cases.put(
                    "SQL that commits is rejected", service -> committingScript(service, JtaProblem.COMMITTING_SCRIPT));
        }
        return run(cases, withJta, output);
    }

    private void generatedIds(OrdinaryService service) {
        Runnable sixty = () ->
                service.required(() -> IntStream.range(0, 60).forEach(n -> service.entities.persist(new Movement())));

        sixty.run();
        rollBack(service, sixty);
        sixty.run();
        sixty.run();

        assertThat(service.jdbc.queryForObject("SELECT count(*) FROM movement", Integer.class))
                .isEqualTo(180);
    }

    private void shedLock(OrdinaryService service) {
        service.jdbc.execute("CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP(3) NULL,"
                + " locked_at TIMESTAMP(3) NULL, locked_by VARCHAR(255))");
        LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofDays(1), Duration.ZERO);

        rollBack(service, () -> {
            service.insert("undone");
            assertThat(new JdbcTemplateLockProvider(service.pool).lock(job)).isPresent();
        });

        assertThat(service.jdbc.queryForList("SELECT id FROM entry")).isEmpty();
        assertThat(new JdbcTemplateLockProvider(service.pool).lock(job)).isEmpty();
    }

    private void incrementer(OrdinaryService service) {
        MySQLMaxValueIncrementer numbers = new MySQLMaxValueIncrementer(service.pool, "counter", "n");
        numbers.setCacheSize(5);

        rollBack(service, numbers::nextLongValue);

        assertThat(Stream.generate(numbers::nextLongValue).limit(12)).doesNotHaveDuplicates();
    }

    private void afterCommitExecutor(OrdinaryService service) {
        AfterCommitExecutor executor = new AfterCommitExecutor();
        List<String> sent = new CopyOnWriteArrayList<>();
        Consumer<String> mail = id -> service.required(() -> {
            service.insert(id);
            executor.execute(() -> sent.add(id));
        });

        rollBack(service, () -> mail.accept("undone"));
        commit(service, () -> {
            mail.accept("a");
            // JTA runs the methods of a call in one transaction.
            assertThat(executor.actions.get() != null).isEqualTo(service.equals(withJta));
            mail.accept("b");
        });
        for (int request = 0; request < 12; request++) { // more than Tomcat has threads
            service.runFor(order, () -> assertThat(executor.actions.get()).isNull());
        }

        Cluster.eventually(() -> assertThat(sent).containsExactly("a", "b"));
        assertThat(logged.get()).doesNotContain(TransactionProblem.CALLBACK_THREAD_LOCAL.tag());
    }

    private void secondConnection(OrdinaryService service) {
        rollBack(
                service,
                () -> service.required(
                        () -> service.withConnection(second -> on(second).update("INSERT INTO entry VALUES ('a')"))));

        assertThat(service.entries()).isEmpty();
        assertThat(logged.get()).contains(JoinedProblem.SECOND_CONNECTION_WRITE.tag());

        assertThatThrownBy(() -> commit(
                        service,
                        () -> service.required(() -> service.withConnection(second -> {
                            second.setAutoCommit(false);
                            on(second).update("INSERT INTO entry VALUES ('a')");
                            second.commit();
                        }))))
                .hasStackTraceContaining(JoinedProblem.SECOND_CONNECTION_COMMIT.tag());
        assertThat(service.entries()).isEmpty();
    }

    private void missedWrite(OrdinaryService service) {
        commit(service, () -> {
            service.required(() -> service.insert("a"));
            service.in(Propagation.REQUIRES_NEW, () -> service.insert("b"));
            assertThat(logged.get())
                    .doesNotContain(
                            JoinedProblem.INDEPENDENT_READ.tag(),
                            JoinedProblem.OLD_SNAPSHOT.tag(),
                            JoinedProblem.READ_THROUGH_OTHER_POOL.tag());
            service.in(Propagation.REQUIRES_NEW, () -> service.jdbc.queryForList("SELECT id FROM entry"));
        });

        assertThat(logged.get()).contains(JoinedProblem.INDEPENDENT_READ.tag(), "table 'entry'");
    }

    private void missedWriteInList(OrdinaryService service) {
        rollBack(service, () -> {
            service.required(() -> service.jdbc.update("INSERT INTO movement VALUES (-1)"));
            service.in(Propagation.REQUIRES_NEW, () -> service.jdbc.queryForList("SELECT n FROM counter, movement"));
        });

        assertThat(logged.get()).contains(JoinedProblem.INDEPENDENT_READ.tag(), "table 'movement'");
    }

    private void notSupported(OrdinaryService service) {
        commit(service, () -> {
            service.insert("a");
            service.in(Propagation.NOT_SUPPORTED, () -> {
                assertThatThrownBy(() -> service.insert("a")).isInstanceOf(DataAccessException.class);
                service.insert("b");
                assertThat(service.entries()).containsExactly("b");
            });
        });

        assertThat(service.entries()).containsExactly("a", "b");
        assertThat(logged.get()).contains(JoinedProblem.BLOCKED_BY_OWN_BRANCH.tag());
    }

    private void withoutSynchronization(OrdinaryService service) {
        JpaTransactionManager manager = service.context.getBean(JpaTransactionManager.class);

        assertThatThrownBy(() -> commit(service, () -> {
                    manager.setTransactionSynchronization(JpaTransactionManager.SYNCHRONIZATION_NEVER);
                    service.template().executeWithoutResult(status -> {
                        manager.setTransactionSynchronization(JpaTransactionManager.SYNCHRONIZATION_ALWAYS);
                        service.context.getBean(Step.class).run();
                        status.setRollbackOnly();
                    });
                }))
                .isInstanceOf(TransactionRolledBackException.class);
    }

    /** MariaDB's driver reconnects. The others stay closed. */
    private void lostSession(OrdinaryService service) {
        assertThatThrownBy(() -> commit(service, () -> {
                    service.insert("a");
                    service.withConnection(cluster.database()::endSession);
                    assertThat(catchThrowable(() -> service.insert("b"))).isNotNull();
                    service.insert("b");
                }))
                .isInstanceOf(RuntimeException.class);

        assertThat(service.entries()).isEmpty();
    }

    private void writeThroughView(OrdinaryService service) {
        service.observer
                .sql(
                        POSTGRES
                                ? "CREATE FUNCTION visit() RETURNS INT LANGUAGE SQL AS 'INSERT INTO entry VALUES (''visit'') RETURNING 1'"
                                : "CREATE FUNCTION visit() RETURNS INT DETERMINISTIC BEGIN INSERT INTO entry VALUES ('visit'); RETURN 1; END")
                .update();
        service.observer.sql("CREATE VIEW visited AS SELECT visit() AS n").update();
        Runnable visit = () -> service.required(() -> service.jdbc.queryForList("SELECT n FROM visited"));

        commit(service, visit);
        assertThat(service.jdbc.update("DELETE FROM entry")).isOne();
        commit(service, () -> {
            visit.run();
            service.required(() -> service.insert("a"));
        });

        assertThat(service.entries()).containsExactly("a", "visit");
    }

    private void largeObject(OrdinaryService service) {
        long id = service.observer
                .sql("SELECT lo_from_bytea(0, 'old')")
                .query(Long.class)
                .single();
        Supplier<String> content =
                () -> service.jdbc.queryForObject("SELECT encode(lo_get(" + id + "), 'escape')", String.class);
        Runnable write = () -> {
            service.required(() -> service.jdbc.query("SELECT " + id + "::oid", (row, number) -> row.getBlob(1)
                    .setBytes(1, "new".getBytes(StandardCharsets.UTF_8))));
            service.required(() -> service.insert("a"));
        };

        rollBack(service, write);
        assertThat(content.get()).isEqualTo("old");
        commit(service, write);
        assertThat(content.get()).isEqualTo("new");
    }

    private void localSettingInWrite(OrdinaryService service) {
        commit(service, () -> {
            service.required(() -> service.jdbc.update("INSERT INTO entry SELECT set_config('app.user', 'a', true)"));

            assertThat(service.jdbc.queryForObject("SELECT current_setting('app.user', true)", String.class))
                    .isNullOrEmpty();
        });
    }

    private void boundLocalSetting(OrdinaryService service) {
        Runnable select = () -> service.jdbc.queryForList("SELECT set_config(?, ?, true)", "app.tenant", "acme");

        commit(service, () -> {
            service.required(() -> service.jdbc.queryForList("SELECT set_config('app.tenant', ?, true)", "acme"));
            service.required(() -> {
                select.run();
                service.insert("a");
            });
        });

        assertThatThrownBy(() -> commit(service, () -> {
                    service.required(select);
                    service.required(() -> service.insert("b"));
                }))
                .hasStackTraceContaining(JoinedProblem.HIDDEN_LOCAL_SETTING.tag());
        assertThat(service.entries()).containsExactly("a");
    }

    private void autoCommittedLocalSetting(OrdinaryService service) {
        commit(service, () -> service.jdbc.execute("SET LOCAL app.tenant = 'acme'; INSERT INTO entry VALUES ('a')"));

        assertThat(logged.get()).contains(JoinedProblem.LOCAL_SETTING_WITHOUT_TRANSACTION.tag());
    }

    private void tableForOneTransaction(OrdinaryService service) {
        Runnable create = () -> service.jdbc.execute("CREATE TEMP TABLE IF NOT EXISTS ids (id INT) ON COMMIT DROP");

        rollBack(service, () -> service.required(create));

        assertThat(logged.get()).contains(JoinedProblem.TEMPORARY_TABLE.tag());
    }

    private void committingScript(OrdinaryService service, Problem problem) {
        for (String sql : List.of("BEGIN; INSERT INTO entry VALUES ('b'); COMMIT", "COMMIT")) {
            assertThatThrownBy(() -> commit(service, () -> {
                        service.insert("a");
                        service.jdbc.execute(sql);
                    }))
                    .isInstanceOf(RuntimeException.class);
        }

        assertThat(service.entries()).isEmpty();
        assertRejected(service, problem, () -> service.jdbc.execute("BEGIN; DELETE FROM entry; COMMIT"));
    }

    private void otherLock(OrdinaryService service) {
        assertThatThrownBy(() -> commit(service, () -> underMonitor(() -> service.required(() -> service.insert("a")))))
                .hasStackTraceContaining(TransactionProblem.OTHER_LOCK_LIBRARY.tag());
        commit(service, () -> {
            underMonitor(() -> service.jdbc.queryForList("SELECT id FROM entry"));
            service.insert("b");
        });

        assertThat(service.entries()).containsExactly("b");
    }

    private static synchronized void underMonitor(Runnable code) {
        code.run();
    }

    private void ddl(OrdinaryService service) {
        Runnable create = () -> service.jdbc.execute("CREATE TABLE IF NOT EXISTS archive (n INT)");

        rollBack(service, () -> {
            service.insert("a");
            assertThatThrownBy(create::run).hasMessageContaining(JoinedProblem.STATEMENT_REJECTED.tag());
        });
        assertThat(service.entries()).isEmpty();

        commit(service, () -> {
            service.insert("b");
            service.in(Propagation.REQUIRES_NEW, create);
        });
        assertThat(service.entries()).containsExactly("b");
    }

    /** The rejection reaches the initiator, even if the code catches it. */
    private static void assertRejected(OrdinaryService service, Problem problem, Runnable code) {
        assertThatThrownBy(() ->
                        commit(service, () -> assertThatThrownBy(code::run).hasMessageContaining(problem.tag())))
                .hasStackTraceContaining(problem.tag());
    }

    private void sessionLock(OrdinaryService service) {
        String lock = POSTGRES ? "SELECT pg_try_advisory_lock(7)" : "SELECT GET_LOCK('seven', 0)";

        assertThatThrownBy(() -> commit(
                        service,
                        () -> service.withConnection(connection -> {
                            on(connection).execute(lock);
                            try {
                                on(connection).update("INSERT INTO entry VALUES (NULL)");
                            } finally {
                                on(connection)
                                        .execute(
                                                POSTGRES
                                                        ? "SELECT pg_advisory_unlock(7)"
                                                        : "SELECT RELEASE_LOCK('seven')");
                            }
                        })))
                .isInstanceOf(RuntimeException.class);

        Cluster.eventually(
                () -> assertThat(service.observer.sql(lock).query(Boolean.class).single())
                        .isTrue());
        assertThat(logged.get()).contains(JoinedProblem.SESSION_LOCK_RELEASED.tag());
    }

    private void sessionVariables(OrdinaryService service) throws SQLException {
        String show = POSTGRES ? "SHOW default_statistics_target" : "SELECT @@group_concat_max_len";
        String set = POSTGRES ? "SET default_statistics_target = " : "SET group_concat_max_len = ";
        String original = service.jdbc.queryForObject(show, String.class);

        commit(
                service,
                () -> service.withConnection(connection -> {
                    on(connection).execute(set + 77);
                    assertThat(service.jdbc.queryForObject(show, String.class)).isEqualTo(original);
                    service.in(Propagation.NOT_SUPPORTED, () -> assertThat(
                                    on(connection).queryForObject(show, String.class))
                            .isEqualTo("77"));
                    connection.setAutoCommit(false);
                    on(connection).execute(set + 88);
                    connection.rollback();
                    connection.setAutoCommit(true);
                    assertThat(on(connection).queryForObject(show, String.class))
                            .isEqualTo(POSTGRES ? "77" : "88");
                    service.in(Propagation.NOT_SUPPORTED, () -> on(connection).execute(set + original));
                }));

        assertThat(service.inEachSession(show)).containsExactly(original);
    }

    private void schemaSelectedTwice(OrdinaryService service) {
        assertThatThrownBy(() -> commit(service, () -> {
                    service.insert("a");
                    service.withConnection(connection -> {
                        if (POSTGRES) {
                            connection.setSchema("information_schema");
                        } else {
                            connection.setCatalog("information_schema");
                        }
                        on(connection).execute((POSTGRES ? "SET search_path = " : "USE ") + service.tenant);
                        on(connection).execute("SELECT 1");
                    });
                }))
                .hasStackTraceContaining(JoinedProblem.SCHEMA_SELECTED_TWICE.tag());

        assertThat(service.entries()).isEmpty();
    }

    private void failedStatement(OrdinaryService service) {
        assertThatThrownBy(() -> commit(service, () -> {
                    service.insert("a");
                    assertThatThrownBy(() -> service.jdbc.execute("SELECT 1 / 0"))
                            .isInstanceOf(DataAccessException.class);
                }))
                .hasMessageContaining(JoinedProblem.FAILED_STATEMENT.tag());

        assertThat(service.entries()).isEmpty();
    }

    private void tenantInView(OrdinaryService service) throws SQLException {
        Consumer<String> save = id -> service.entities
                .createNativeQuery("INSERT INTO entry VALUES (?)")
                .setParameter(1, id)
                .executeUpdate();
        Set<String> schemas = service.inEachSession(SCHEMA);
        EntityManagerFactory factory = service.context.getBean(EntityManagerFactory.class);

        OrdinaryService.TENANT.set(service.tenant);
        try (EntityManager inView = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(inView));
            commit(service, () -> {
                service.required(() -> {
                    save.accept("order");
                    new AfterCommitExecutor()
                            .execute(() -> service.in(Propagation.REQUIRES_NEW, () -> save.accept("receipt")));
                });
                service.in(Propagation.REQUIRES_NEW, () -> save.accept("audit"));
            });
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
            OrdinaryService.TENANT.remove();
        }

        assertThat(service.observer
                        .sql("SELECT id FROM " + service.tenant + ".entry")
                        .query(String.class)
                        .list())
                .containsExactlyInAnyOrder("order", "audit", "receipt");
        assertThat(service.inEachSession(SCHEMA)).isEqualTo(schemas);
    }

    private void isolationAfterQuery(OrdinaryService service) {
        TransactionTemplate serializable = service.template();
        serializable.setIsolationLevel(Connection.TRANSACTION_SERIALIZABLE);

        commit(service, () -> {
            service.jdbc.queryForList(POSTGRES ? "SELECT initcap('a')" : "SELECT uuid()");
            serializable.executeWithoutResult(status -> service.insert("a"));
        });

        assertThat(service.entries()).containsExactly("a");
    }

    private void readingFunction(OrdinaryService service) throws Exception {
        Cluster.inTransaction(order.context, () -> {
            service.runFor(order, () -> service.jdbc.queryForList("SELECT initcap('a')"));

            assertThat(cluster.database().preparedTransactions()).isZero();
        });
    }

    private void temporaryTable(OrdinaryService service) {
        rollBack(service, () -> assertThatThrownBy(() -> service.jdbc.execute("CREATE TEMPORARY TABLE scratch (n INT)"))
                .hasMessageContainingAll(JoinedProblem.STATEMENT_REJECTED.tag(), "Run it with REQUIRES_NEW"));
    }

    private void lockAfterSnapshot(OrdinaryService service) {
        commit(service, () -> {
            service.required(
                    () -> service.insert("of " + service.jdbc.queryForObject("SELECT n FROM counter", Long.class)));
            assertThatThrownBy(service.context.getBean(Locked.class)::run)
                    .hasMessageContainingAll(LockProblem.INSIDE_SNAPSHOT.tag(), "Lock 'counter'", "REPEATABLE READ");
        });
    }

    private Stream<DynamicTest> run(
            Map<String, ThrowingConsumer<OrdinaryService>> cases, OrdinaryService service, CapturedOutput output) {
        return cases.entrySet().stream()
                .map(one -> DynamicTest.dynamicTest(service.context.getId() + ": " + one.getKey(), () -> {
                    cluster.awaitNothingPrepared();
                    service.observer.sql("DELETE FROM entry").update();
                    int start = output.getOut().length();
                    logged = () -> output.getOut().substring(start);
                    one.getValue().acceptWithException(service);
                }));
    }

    private static void commit(OrdinaryService service, Runnable code) {
        ThrowingConsumer.<Runnable>of(work -> Cluster.inTransaction(order.context, work))
                .accept(() -> service.runFor(order, code));
        cluster.awaitNothingPrepared();
    }

    private static void rollBack(OrdinaryService service, Runnable code) {
        assertThatThrownBy(() -> Cluster.inTransaction(order.context, () -> {
                    service.runFor(order, code);
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        cluster.awaitNothingPrepared();
    }

    /** The thread may still need the value, because the callback does not always remove it. */
    private static final class TenantReset implements TransactionSynchronization {

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_ROLLED_BACK) {
                OrdinaryService.TENANT.remove();
            }
        }
    }
}
