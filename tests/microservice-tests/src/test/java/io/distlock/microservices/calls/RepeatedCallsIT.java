package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import io.distlock.txn.conflict.Failure;
import io.distlock.txn.history.RecentOutcome;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/** Which sequences of calls are accepted, and what the initiator learns about the others. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class RepeatedCallsIT {

    private static final String TAKE = "UPDATE item SET n = n + 1";
    private static final String FILL = "UPDATE cart SET n = n + 1";
    private static final String POSSIBLY_DEPENDENT = Pattern.quote(CallProblem.POSSIBLY_DEPENDENT.tag());
    private static final String UNDONE = CallProblem.UNDONE_WORK.tag();
    private static final Map<String, ConfigurableApplicationContext> SERVICES = new HashMap<>();

    /** An instance of "stock" that only warns of conflicts. */
    private static final String LENIENT = "lenient";

    /** The work of the next call. */
    private static final AtomicReference<Runnable> NEXT = new AtomicReference<>();

    private static Cluster cluster;

    /** All services share one database, and "account" uses JTA. */
    @BeforeAll
    static void start() {
        cluster = new Cluster();
        List<String> schema = new ArrayList<>();
        for (String table : List.of("item", "cart", "audited", "parent")) {
            schema.add("CREATE TABLE %s (id INT PRIMARY KEY, n INT, item INT)".formatted(table));
            schema.add("INSERT INTO %s VALUES (1, 0, 0)".formatted(table));
        }
        schema.add(
                "CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES parent (id) ON DELETE CASCADE)");
        schema.add(
                "CREATE TABLE grandchild (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES child (id) ON DELETE CASCADE)");
        schema.add("CREATE VIEW levels AS SELECT n FROM item");
        schema.add("CREATE VIEW Übersicht AS SELECT n FROM item");
        schema.addAll(
                DatabaseServer.isPostgres()
                        ? List.of(
                                "CREATE FUNCTION total() RETURNS INT LANGUAGE sql AS 'SELECT max(n) FROM item'",
                                "CREATE PROCEDURE take() LANGUAGE sql AS '" + TAKE + "'",
                                "CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN " + TAKE
                                        + "; RETURN NEW; END'",
                                "CREATE TRIGGER audit AFTER UPDATE ON audited FOR EACH ROW EXECUTE FUNCTION audit()")
                        : List.of(
                                "CREATE FUNCTION total() RETURNS INT READS SQL DATA RETURN (SELECT max(n) FROM item)",
                                "CREATE PROCEDURE take() " + TAKE,
                                "CREATE TRIGGER audit AFTER UPDATE ON audited FOR EACH ROW " + TAKE));
        schema.add("CREATE TABLE line (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES cart (id))");
        schema.add("CREATE TABLE journal (id INT PRIMARY KEY)");
        schema.add(
                "CREATE TABLE label (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES journal (id) ON UPDATE CASCADE)");
        schema.add("CREATE TABLE counted (id INT PRIMARY KEY)");
        schema.add("CREATE TRIGGER counter AFTER INSERT ON counted FOR EACH ROW "
                + (DatabaseServer.isPostgres() ? "EXECUTE FUNCTION audit()" : TAKE));
        for (String function : List.of("similarity", "currval")) {
            schema.add("CREATE FUNCTION %s(a INT, b INT) RETURNS INT ".formatted(function)
                    + (DatabaseServer.isPostgres()
                            ? "LANGUAGE sql AS 'SELECT max(n) FROM item'"
                            : "READS SQL DATA RETURN (SELECT max(n) FROM item)"));
        }
        schema.forEach(sql -> cluster.jdbc("shop").sql(sql).update());
        for (String name : List.of("stock", "account", "order", LENIENT)) {
            List<String> properties = new ArrayList<>(List.of(
                    ServiceMode.JOINED.configuration(),
                    "spring.datasource.url=" + cluster.url("shop"),
                    "distlock.txn.log.scope=shared",
                    "distlock.txn.lock-wait=10s",
                    "logging.level.io.distlock.txn.autoconfigure.incoming.IncomingTransaction=info",
                    "distlock.fencing.jdbc.enabled=" + !name.equals("account"),
                    "distlock.txn.xa.enabled=" + name.equals("account")));
            if (name.equals(LENIENT)) {
                properties.add("distlock.strict=false");
            }
            SERVICES.put(name, cluster.start(serviceOf(name), Service.class, properties.toArray(String[]::new)));
        }
        // A call by address joins only once the caller has read that address from the registry.
        for (ConfigurableApplicationContext caller : SERVICES.values()) {
            TargetInstances known = caller.getBean(TargetInstances.class);
            SERVICES.forEach((name, service) -> Cluster.eventually(
                    () -> assertThat(known.of(serviceOf(name))).contains(Cluster.address(service))));
        }
    }

    private static String serviceOf(String instance) {
        return instance.equals(LENIENT) ? "stock" : instance;
    }

    @AfterAll
    static void stop() {
        cluster.close();
        SERVICES.clear();
    }

    @AfterEach
    void reset() {
        cluster.awaitNothingPrepared();
        Stream.of("item", "cart").forEach(table -> cluster.jdbc("shop")
                .sql("UPDATE %s SET n = 0".formatted(table))
                .update());
        Stream.of("journal", "parent", "audited").forEach(table -> cluster.jdbc("shop")
                .sql("DELETE FROM %s WHERE id > 1".formatted(table))
                .update());
    }

    @ParameterizedTest
    @CsvSource({"stock, stock", "account, account", "stock, account", "order, stock", "account, order"})
    void workOnDifferentTablesCommits(String first, String second) throws Exception {
        inTransaction(() -> {
            run(first, "a", TAKE, "DELETE FROM parent WHERE id = 2");
            run(second, "b", "SELECT item, reverse('a') FROM audited", FILL);
        });

        assertThat(List.of(valueOf("item"), valueOf("cart"))).containsOnly(1);
    }

    @Test
    void fencedWorkOnDifferentTablesCommits() throws Exception {
        Locked locked = SERVICES.get("stock").getBean(Locked.class);

        inTransaction(() -> {
            call("order", "stock", "a", () -> locked.run("item", TAKE));
            call("order", "stock", "b", () -> locked.run("cart", FILL));
        });

        assertThat(List.of(valueOf("item"), valueOf("cart"))).containsOnly(1);
        assertThat(cluster.jdbc("shop")
                        .sql("SELECT lock_id FROM distlock_fence")
                        .query(String.class)
                        .list())
                .containsExactlyInAnyOrder("table:item", "table:cart");
    }

    @Test
    void callbackToAnotherTableCommits() throws Exception {
        inTransaction(() -> {
            jdbc("order").execute(TAKE);
            call(
                    "order",
                    "stock",
                    "a",
                    () -> call("stock", "order", "b", () -> run("order", "", "SELECT n FROM parent", FILL)));
            run("order", "", TAKE, "UPDATE parent SET n = 1");
        });

        assertThat(List.of(valueOf("item"), valueOf("cart"))).containsExactly(2, 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    UPDATE item SET n = 1    | SELECT 1 FROM cart, item | Both use table 'item'
    UPDATE item SET n = 1    | SELECT n FROM levels     | because 'levels' is a view
    UPDATE item SET n = 1    | SELECT n FROM Übersicht  | bersicht' is a view
    UPDATE levels SET n = 1  | SELECT n FROM item       | because 'levels' is a view
    UPDATE item SET n = 1    | SELECT total()           | routine 'total()'
    UPDATE item SET n = 1    | CALL take()              | this statement is a procedure call
    CALL take()              | SELECT n FROM item       | the earlier work ran a procedure
    UPDATE audited SET n = 1 | SELECT n FROM item       | table 'audited' has a trigger
    UPDATE item SET n = 1    | UPDATE audited SET n = 1 | table 'audited' has a trigger
    DELETE FROM parent       | SELECT 1 FROM grandchild | Both use table 'grandchild'
    INSERT INTO child VALUES (1) | DELETE FROM parent   | Both use table 'child'
    UPDATE journal SET id = 3      | SELECT 1 FROM label                            | Both use table 'label'
    INSERT INTO journal VALUES (2) | INSERT INTO journal SELECT id + 1 FROM journal | Both use table 'journal'
    DELETE FROM journal            | INSERT INTO journal VALUES (2)                 | Both use table 'journal'
    INSERT INTO counted VALUES (2) | SELECT n FROM cart                             | table 'counted' has a trigger
    """)
    void possibleDependencyIsRejectedWithItsReasonAtTheInitiator(
            String first, String second, String reason, CapturedOutput output) {
        for (String service : List.of("stock", "account")) {
            assertThatThrownBy(() -> inTransaction(() -> {
                        run(service, "a", first);
                        run(service, "b", second);
                    }))
                    .isInstanceOf(HttpServerErrorException.class)
                    .hasMessageNotContaining(reason)
                    .hasStackTraceContaining(reason);

            assertThat(output).containsPattern("WARN.*Service '" + service + "' reports.*" + Pattern.quote(reason));
            assertThat(valueOf("item")).isZero();
        }
    }

    @Test
    void statementThatWasPreparedBeforeACallWarnsUnderJta(CapturedOutput output) throws Exception {
        Cluster.inTransaction(SERVICES.get("account"), () -> jdbc("account")
                .execute("SELECT n FROM item", (PreparedStatement reused) -> {
                    call("account", "stock", "a", () -> jdbc("stock").execute(TAKE));
                    return reused.execute();
                }));

        assertThat(output).containsPattern("WARN.*in service 'account'.*Both use table 'item'.*" + POSSIBLY_DEPENDENT);
    }

    /** Released versions checked a statement only when it was created. */
    @Test
    void plainStatementThatWasCreatedBeforeACallOnlyWarnsUnderJta(CapturedOutput output) throws Exception {
        Cluster.inTransaction(SERVICES.get("account"), () -> jdbc("account").execute((Statement reused) -> {
            call("account", "stock", "b", () -> jdbc("stock").execute(FILL));
            return reused.execute("UPDATE cart SET n = 5 WHERE id = 2");
        }));

        assertThat(valueOf("cart")).isOne();
        assertThat(output).containsPattern("WARN.*in service 'account'.*Both use table 'cart'.*" + POSSIBLY_DEPENDENT);
    }

    @Test
    void anyRejectionReachesTheInitiatorThroughAChain() {
        TransactionTemplate serializable = transactions();
        serializable.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);

        assertThatThrownBy(() -> inTransaction(() -> call(
                        "order",
                        "account",
                        "a",
                        () -> call("account", "stock", "a", () -> {
                            jdbc("stock").execute(TAKE);
                            serializable.executeWithoutResult(
                                    status -> jdbc("stock").execute(FILL));
                        }))))
                .hasStackTraceContaining("Service 'account' reports: Service 'stock' reports")
                .hasStackTraceContaining("isolation");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void businessRefusalInASecondCallIsNoWarning(String service, CapturedOutput output) {
        assertThatThrownBy(() -> inTransaction(() -> {
                    run(service, "a", TAKE);
                    call("order", service, "a", () -> new TransactionTemplate(
                                    SERVICES.get(service).getBean(PlatformTransactionManager.class))
                            .executeWithoutResult(status -> {
                                jdbc(service).execute(FILL);
                                throw new ResponseStatusException(HttpStatus.CONFLICT, "sold out");
                            }));
                }))
                .isInstanceOf(HttpClientErrorException.Conflict.class)
                .hasNoSuppressedExceptions();

        assertThat(output).doesNotContain("row lock", "reports for branch");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void secondCallWaitsAsLongAsConfigured(String service) throws Exception {
        String query = DatabaseServer.isPostgres()
                ? "SELECT CAST(setting AS INT) / 1000 FROM pg_settings WHERE name = 'lock_timeout'"
                : "SELECT @@innodb_lock_wait_timeout";
        AtomicReference<Integer> seconds = new AtomicReference<>();

        inTransaction(() -> {
            run(service, "a", TAKE);
            call("order", service, "a", () -> {
                jdbc(service).execute(FILL);
                seconds.set(jdbc(service).queryForObject(query, Integer.class));
            });
        });

        assertThat(seconds.get()).isBetween(5, 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exception", "marked", "unflushed", "savepoint", "statement"})
    void commitWithoutTheWorkOfACallIsRejected(String handler) {
        Runnable swallowing = () -> call(
                "order",
                "account",
                "a",
                () -> call("account", "stock", handler, () -> {
                    var unused = catchThrowable(() -> fail(handler));
                }));

        assertThatThrownBy(() -> inTransaction(swallowing))
                .hasMessageContainingAll(UNDONE, "work of POST /" + handler + " in service 'stock'");

        assertThat(valueOf("item")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void commitWithoutTheWorkOfAnIndependentTransactionIsRejected(String service) {
        TransactionTemplate independent =
                new TransactionTemplate(SERVICES.get(service).getBean(PlatformTransactionManager.class));
        independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        assertThatThrownBy(() -> inTransaction(() -> call(
                        "order",
                        service,
                        "independent",
                        () -> independent.executeWithoutResult(status -> {
                            jdbc(service).execute(TAKE);
                            status.setRollbackOnly();
                        }))))
                .hasMessageContainingAll(UNDONE, "work of POST /independent in service '" + service + "'");
    }

    @Test
    void commitWithoutTheWorkOfACallIsRejectedUnderJta() {
        assertThatThrownBy(() -> inTransaction(() -> call(
                        "order", "account", "savepoint", () -> jdbc("account").execute((Connection connection) -> {
                            Savepoint before = connection.setSavepoint();
                            jdbc("account").execute(TAKE);
                            connection.rollback(before);
                            return before;
                        }))))
                .hasMessageContainingAll(UNDONE, "work of POST /savepoint in service 'account'");

        assertThat(valueOf("item")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void independentTransactionThatCommitsAtItsSecondAttemptDoesNotWarn(String service, CapturedOutput output)
            throws Exception {
        TransactionTemplate independent =
                new TransactionTemplate(SERVICES.get(service).getBean(PlatformTransactionManager.class));
        independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        inTransaction(() -> call("order", service, "b", () -> {
            independent.executeWithoutResult(TransactionStatus::setRollbackOnly);
            independent.executeWithoutResult(status -> jdbc(service).execute(TAKE));
        }));

        assertThat(valueOf("item")).isOne();
        assertThat(output).doesNotContain(UNDONE);
    }

    @Test
    void writeThatFollowsARollbackToASavepointDoesNotWarnUnderJta(CapturedOutput output) throws Exception {
        inTransaction(() -> call("order", "account", "b", () -> jdbc("account").execute((Connection connection) -> {
            Savepoint before = connection.setSavepoint();
            jdbc("account").execute(FILL);
            connection.rollback(before);
            return jdbc("account").update(TAKE);
        })));

        assertThat(valueOf("item")).isOne();
        assertThat(output).doesNotContain(UNDONE);
    }

    @Test
    void lookupAndSuccessfulRetryDoNotWarn(CapturedOutput output) throws Exception {
        inTransaction(() -> {
            run("stock", "b", "SELECT n FROM item");
            call("order", "stock", "a", () -> {
                fail("marked");
                jdbc("stock").execute(TAKE);
                fail("marked");
            });
        });

        assertThat(valueOf("item")).isOne();
        assertThat(output).doesNotContain(UNDONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"similarity", "currval"})
    void storedFunctionWithAFamiliarNameIsRejected(String function) {
        assertThatThrownBy(() -> inTransaction(() -> {
                    run("stock", "a", TAKE);
                    run("stock", "b", "SELECT %s(1, 2)".formatted(function));
                }))
                .isInstanceOf(HttpServerErrorException.class);
    }

    /** JPA and MyBatis batches send a change later than the application makes it. */
    @Test
    void callbackThatCopiesARowWithAnUnflushedChangeIsRejected() {
        assertThatThrownBy(() -> inTransaction(() -> jdbc("order").execute(TAKE, (PreparedStatement batch) -> {
                    batch.addBatch();
                    call(
                            "order",
                            "stock",
                            "a",
                            () -> call("stock", "order", "b", () -> jdbc("order")
                                    .execute("UPDATE cart SET n = (SELECT n FROM item)")));
                    return batch.executeBatch();
                })))
                .hasStackTraceContaining(CallProblem.DEPENDENT.tag());
    }

    /** JPA inserts an entity with an IDENTITY key at once, and sends other changes at the flush. */
    @Test
    void callbackThatOnlyReadsAfterAPartialFlushIsRejected() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    jdbc("order").execute(FILL);
                    jdbc("order").execute(TAKE, (PreparedStatement batch) -> {
                        batch.addBatch();
                        callBack("SELECT n FROM item");
                        return batch.executeBatch();
                    });
                }))
                .hasStackTraceContaining("missed this change");
    }

    @Test
    void callbackThatOnlyReadsAnotherTableCommits() throws Exception {
        inTransaction(() -> {
            jdbc("order").execute(FILL);
            callBack("SELECT n FROM parent");
            callBack("SELECT n FROM parent");
            jdbc("order").batchUpdate(FILL, FILL);
            jdbc("order").execute("CALL take()");
        });

        assertThat(valueOf("item")).isOne();
    }

    @Test
    void unflushedChangeThatALenientServiceHasReadOnlyWarns(CapturedOutput output) throws Exception {
        inTransaction(() -> {
            jdbc("order").execute(FILL);
            run(LENIENT, "a", "SELECT n FROM item");
            jdbc("order").batchUpdate(TAKE, TAKE);
        });

        assertThat(valueOf("item")).isEqualTo(2);
        assertThat(output).containsPattern("WARN.*missed this change");
    }

    @ParameterizedTest
    @CsvSource({"NOT_SUPPORTED, item", "REQUIRES_NEW, parent"})
    void independentReadOfAnEarlierWriteWarns(Propagation propagation, String table, CapturedOutput output)
            throws Exception {
        inTransaction(() -> {
            run("stock", "a", "UPDATE %s SET n = n + 1".formatted(table));
            call("order", "stock", "b", () -> copyIndependently("stock", propagation, table));
        });

        assertThat(output).containsPattern("WARN.*POST /b.*Both use table '" + table + "'.*" + POSSIBLY_DEPENDENT);
    }

    @Test
    void readAfterACallThatOnlyUsedTheDriversApiWarnsUnderJta(CapturedOutput output) throws Exception {
        Class<?> driverType = Class.forName(
                DatabaseServer.isPostgres()
                        ? "org.postgresql.PGConnection"
                        : cluster.url("shop").contains("mariadb:")
                                ? "org.mariadb.jdbc.Connection"
                                : "com.mysql.cj.jdbc.JdbcConnection");

        inTransaction(() -> {
            call("order", "account", "a", () -> jdbc("account")
                    .execute((Connection connection) -> ((Connection) connection.unwrap(driverType))
                            .createStatement()
                            .execute(TAKE)));
            run("account", "b", "SELECT n FROM item");
        });

        assertThat(output).containsPattern("WARN.*POST /b.*used the driver's API.*" + POSSIBLY_DEPENDENT);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    exception | REQUIRES_NEW  | SELECT n, reverse('a') FROM item
    marked    | NOT_SUPPORTED | SELECT total()
    unflushed | REQUIRES_NEW  | UPDATE cart SET n = (SELECT n FROM item WHERE id = 1)
    savepoint | NOT_SUPPORTED | INSERT INTO line SELECT id FROM item WHERE id = 1 AND n < 0
    """)
    void independentStatementThatDependsOnAnEarlierWriteWarns(
            String handler, Propagation propagation, String sql, CapturedOutput output) throws Exception {
        inTransaction(() -> {
            run("stock", "a", "INSERT INTO item VALUES (2, 0, 0)", "DELETE FROM item WHERE id = 2");
            call("order", "stock", handler, () -> independently("stock", propagation)
                    .executeWithoutResult(status -> jdbc("stock").execute(sql)));
        });

        assertThat(output).containsPattern("WARN.*POST /" + handler + ".*" + POSSIBLY_DEPENDENT);
    }

    @Test
    void independentInsertIntoAWrittenTableDoesNotWarn(CapturedOutput output) throws Exception {
        inTransaction(() -> {
            run("stock", "a", "INSERT INTO parent VALUES (7, 0, 0)", "DELETE FROM parent WHERE id = 7");
            call("order", "stock", "statement", () -> independently("stock", Propagation.REQUIRES_NEW)
                    .executeWithoutResult(status -> jdbc("stock").execute("INSERT INTO parent VALUES (8, 0, 0)")));
        });
        jdbc("stock").execute("DELETE FROM parent WHERE id = 8");

        assertThat(output).doesNotContain(CallProblem.DEPENDENT.tag(), CallProblem.POSSIBLY_DEPENDENT.tag());
    }

    @Test
    void readsOfOtherTablesAndAfterTheCommitDoNotWarn(CapturedOutput output) throws Exception {
        AtomicReference<Integer> seen = new AtomicReference<>();
        TransactionSynchronization listener = new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                seen.set(jdbc("order").queryForObject("SELECT n FROM item", Integer.class));
            }
        };

        inTransaction(() -> {
            run("stock", "a", TAKE);
            call("order", "stock", "b", () -> copyIndependently("stock", Propagation.REQUIRES_NEW, "audited"));
            TransactionSynchronizationManager.registerSynchronization(listener);
        });

        assertThat(seen).hasValue(1);
        assertThat(output).doesNotContain(CallProblem.DEPENDENT.tag(), CallProblem.POSSIBLY_DEPENDENT.tag());
    }

    @Test
    void childOfAnUncommittedParentIsRejectedWithAReason() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    run("stock", "a", "INSERT INTO cart VALUES (2, 0, 0)");
                    run("stock", "b", "INSERT INTO line VALUES (2)");
                }))
                .satisfies(failure -> assertThat(failure.getSuppressed()).isNotEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void writeThroughTheConnectionOfAStatementIsNoticed(String service) {
        assertThatThrownBy(() -> inTransaction(() -> {
                    call("order", service, "a", () -> jdbc(service).execute(FILL, (PreparedStatement first) -> {
                        try (PreparedStatement second = first.getConnection().prepareStatement(TAKE)) {
                            return first.executeUpdate() + second.executeUpdate();
                        }
                    }));
                    run(service, "b", "SELECT n FROM item");
                }))
                .isInstanceOf(HttpServerErrorException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void writeThroughTheConnectionOfAResultSetIsNoticed(String service) {
        RowCallbackHandler taking = row -> {
            try (PreparedStatement take = row.getStatement().getConnection().prepareStatement(TAKE)) {
                take.executeUpdate();
            }
        };

        assertThatThrownBy(() -> inTransaction(() -> {
                    call("order", service, "a", () -> {
                        jdbc(service).execute(FILL);
                        jdbc(service).query("SELECT n FROM audited", taking);
                    });
                    run(service, "b", "SELECT n FROM item");
                }))
                .isInstanceOf(HttpServerErrorException.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    SELECT reverse('a') FROM audited                          | SELECT n FROM audited
    SELECT 1 FROM item JOIN parent USING (id) FOR UPDATE      | SELECT n FROM cart
    WITH c AS (SELECT n FROM item) SELECT reverse('a') FROM c | SELECT n FROM cart
    DELETE FROM cart WHERE id = 2                             | SELECT 1 FROM line
    INSERT INTO parent VALUES (2, 0, 0)                       | SELECT 1 FROM child
    UPDATE parent SET n = 1                                   | SELECT 1 FROM child
    DELETE FROM journal                                       | SELECT 1 FROM label
    INSERT INTO audited VALUES (2, 0, 0)                      | SELECT n FROM cart
    SELECT n FROM cart                                        | DELETE FROM counted
    select i.n from item i where i.id=1 for update            | select c.n from cart c where c.id in (1,2) limit 1
    """)
    void independentStatementsCommit(String first, String second) throws Exception {
        inTransaction(() -> {
            run("stock", "a", TAKE, first);
            run("stock", "b", second);
        });

        assertThat(valueOf("item")).isOne();
    }

    @ParameterizedTest
    @CsvSource({"stock, account", "account, order", "order, stock"})
    void insertsIntoOneTableCommit(String first, String second) throws Exception {
        inTransaction(() -> {
            run(first, "a", "INSERT INTO journal VALUES (2)");
            run(second, "b", "INSERT INTO journal VALUES (3)");
        });

        cluster.awaitNothingPrepared();
        assertThat(cluster.jdbc("shop")
                        .sql("SELECT id FROM journal")
                        .query(Integer.class)
                        .list())
                .containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void delayedInsertIsRejectedIfACallHasReadTheTableThatItInsertedInto() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    run("order", "", TAKE);
                    run("stock", "a", "INSERT INTO journal VALUES (2)", "SELECT id FROM journal");
                    jdbc("order").batchUpdate("INSERT INTO journal VALUES (?)", List.<Object[]>of(new Object[] {3}));
                }))
                .hasStackTraceContaining("may also have missed this change");
    }

    /** PostgreSQL does not find the parent. MySQL waits for its lock. */
    @Test
    void childOfAnUncommittedParentFails() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    run("stock", "a", TAKE, "INSERT INTO parent VALUES (2, 0, 0)");
                    if (DatabaseServer.isPostgres()) {
                        run("stock", "b", "INSERT INTO child VALUES (2)");
                    } else {
                        run("stock", "b", "SET innodb_lock_wait_timeout = 1", "INSERT INTO child VALUES (2)");
                    }
                }))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(valueOf("item")).isZero();
    }

    @Test
    void queryWithAFunctionDoesNotHideASwallowedRollback() {
        assertThatThrownBy(() -> inTransaction(() -> call("order", "stock", "b", () -> {
                    jdbc("stock").execute("SELECT reverse('a')");
                    fail("marked");
                })))
                .hasMessageContaining(UNDONE);
    }

    @Test
    void catalogQueryNeverPrecedesAUseOfTheRowCount() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    run("stock", "a", "UPDATE parent SET n = n + 1");
                    run("stock", "b", TAKE, "UPDATE cart SET n = ROW_COUNT()");
                }))
                .hasStackTraceContaining("a statement with ROW_COUNT");
    }

    /** With REPEATABLE READ, the first plain query takes the snapshot, so applications lock before they read. */
    @ParameterizedTest
    @CsvSource({"stock, a", "stock, b", "account, a", "account, b"})
    void queryAfterALockSeesTheLatestCommit(String service, String handler) throws Exception {
        cluster.jdbc("shop").sql("UPDATE parent SET n = 0").update();
        AtomicReference<Integer> seen = new AtomicReference<>();

        inTransaction(() -> {
            run(service, "a", TAKE);
            call("order", service, handler, () -> new TransactionTemplate(
                            SERVICES.get(service).getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(status -> {
                        jdbc(service).execute("SELECT n FROM cart FOR UPDATE");
                        cluster.jdbc("shop").sql("UPDATE parent SET n = 7").update();
                        seen.set(jdbc(service).queryForObject("SELECT n FROM parent", Integer.class));
                    }));
        });

        assertThat(seen).hasValue(7);
    }

    @ParameterizedTest
    @CsvSource({"stock, item", "stock, cart", "account, item", "account, cart"})
    void everyStatementOfABatchCounts(String service, String table) {
        assertThatThrownBy(() -> inTransaction(() -> {
                    call("order", service, "a", () -> jdbc(service).batchUpdate(TAKE + " -- first", FILL));
                    run(service, "b", "SELECT n FROM " + table);
                }))
                .hasStackTraceContaining(CallProblem.DEPENDENT.tag());
    }

    @ParameterizedTest
    @CsvSource({"stock, account, true", "stock, account, false", "account, stock, true", "account, stock, false"})
    void historyNamesTheIndirectlyCalledHandlerThatRefused(String middle, String last, boolean writes) {
        assertThatThrownBy(() -> inTransaction(() -> call(
                        "order",
                        middle,
                        "a",
                        () -> call(middle, last, "b", () -> {
                            jdbc(last).execute(writes ? TAKE : "SELECT n FROM item");
                            throw new ResponseStatusException(HttpStatus.CONFLICT, "Sold out");
                        }))))
                .isInstanceOf(HttpServerErrorException.class);

        Failure failure = latestOutcome("order").failure();
        assertThat(List.of(failure.service(), failure.handler())).containsExactly(last, "POST /b");
        assertThat(failure.cause())
                .startsWith("ResponseStatusException: Sold out")
                .doesNotContain("voted", "The log of that service", "{", ".java:");
    }

    @Test
    void historyKeepsTheMessageOfOtherExceptionsInTheirService() {
        assertThatThrownBy(() -> inTransaction(() -> call("order", "stock", "a", () -> {
                    jdbc("stock").execute(TAKE);
                    throw new IllegalArgumentException("private data");
                })))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(latestOutcome("order").failure().cause())
                .startsWith("IllegalArgumentException;")
                .doesNotContain("private data");
        assertThat(latestOutcome("stock").failure().cause()).contains("private data");
        assertThat(latestOutcome("stock").id()).isEqualTo(latestOutcome("order").id());
    }

    @Test
    void historyDoesNotBlameALookupWhoseErrorWasHandled() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    var unused = catchThrowable(() -> call("order", "stock", "a", () -> {
                        throw new ResponseStatusException(HttpStatus.NOT_FOUND);
                    }));
                    run("account", "a", TAKE);
                    throw new IllegalStateException("Over the limit");
                }))
                .hasMessage("Over the limit");

        assertThat(latestOutcome("order").failure().service()).isEqualTo("order");
    }

    @Test
    void serviceLogsAnExceptionThatItsCallerOnlySeesAsAClass(CapturedOutput output) {
        assertThatThrownBy(() -> inTransaction(() -> call("order", "stock", "a", () -> {
                    throw new IllegalStateException("No price list");
                })))
                .hasMessageContaining("500");

        assertThat(output).containsPattern("failed without changes in branch .*No price list");
    }

    @Test
    void serviceLogsAnExceptionThatFollowsTheCauseOfItsVote(CapturedOutput output) {
        assertThatThrownBy(() -> inTransaction(() -> call("order", "stock", "a", () -> {
                    SERVICES.get("stock")
                            .getBean(TransactionCoordinator.class)
                            .current()
                            .orElseThrow()
                            .setRollbackOnly(new IllegalStateException("Too late"));
                    throw new IllegalStateException("No connection");
                })))
                .hasMessageContaining("500");

        assertThat(output).containsPattern("votes to roll back .*Too late.*the handler threw .*No connection");
    }

    @Test
    void historyKeepsARefusalThatFollowsAHandledLookup() {
        assertThatThrownBy(() -> inTransaction(() -> call("order", "stock", "a", () -> {
                    var unused = catchThrowable(() -> call("stock", "account", "b", () -> {
                        throw new ResponseStatusException(HttpStatus.NOT_FOUND, "No discount");
                    }));
                    throw new ResponseStatusException(HttpStatus.CONFLICT, "Sold out");
                })))
                .hasMessageContaining("409");

        assertThat(latestOutcome("order").failure().cause())
                .contains("then stock failed with ResponseStatusException: Sold out");
    }

    @Test
    void historyOmitsAnOrdinaryRollbackUnderJta() {
        List<RecentOutcome> before = history("account");

        new TransactionTemplate(SERVICES.get("account").getBean(PlatformTransactionManager.class))
                .executeWithoutResult(status -> {
                    jdbc("account").execute(TAKE);
                    status.setRollbackOnly();
                });

        assertThat(history("account")).isEqualTo(before);
    }

    private static RecentOutcome latestOutcome(String service) {
        return history(service).get(0);
    }

    private static List<RecentOutcome> history(String service) {
        return SERVICES.get(service).getBean(TransactionEngines.class).history().newestFirst();
    }

    private static void fail(String how) {
        if (how.equals("statement")) {
            jdbc("stock").execute("INSERT INTO item VALUES (1, 1, 1)");
        }
        transactions().executeWithoutResult(status -> {
            Object savepoint = status.createSavepoint();
            if (!how.equals("unflushed")) {
                jdbc("stock").execute(TAKE);
            }
            switch (how) {
                case "marked" -> status.setRollbackOnly();
                case "savepoint" -> status.rollbackToSavepoint(savepoint);
                default -> throw new IllegalStateException("sold out");
            }
        });
    }

    private static void inTransaction(Runnable work) throws Exception {
        Cluster.inTransaction(SERVICES.get("order"), work);
    }

    /** The initiator runs its statements without a call. */
    private static void run(String service, String handler, String... statements) {
        Runnable work = () -> Stream.of(statements).forEach(jdbc(service)::execute);
        if (service.equals("order")) {
            work.run();
        } else {
            call("order", service, handler, work);
        }
    }

    private static TransactionTemplate independently(String service, Propagation propagation) {
        TransactionTemplate template =
                new TransactionTemplate(SERVICES.get(service).getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        return template;
    }

    private static void copyIndependently(String service, Propagation propagation, String table) {
        Integer seen = independently(service, propagation)
                .execute(status -> jdbc(service).queryForObject("SELECT n FROM " + table, Integer.class));
        jdbc(service).update("UPDATE cart SET n = ?", seen);
    }

    private static void callBack(String sql) {
        call("order", "stock", "a", () -> call("stock", "order", "b", () -> run("order", "", sql)));
    }

    private static void call(String from, String to, String handler, Runnable work) {
        NEXT.set(work);
        SERVICES.get(from)
                .getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri(Cluster.address(SERVICES.get(to)) + "/" + handler)
                .retrieve()
                .toBodilessEntity();
    }

    private static TransactionTemplate transactions() {
        return new TransactionTemplate(SERVICES.get("stock").getBean(PlatformTransactionManager.class));
    }

    private static JdbcTemplate jdbc(String service) {
        return SERVICES.get(service).getBean(JdbcTemplate.class);
    }

    private static int valueOf(String table) {
        cluster.awaitNothingPrepared();
        return cluster.jdbc("shop")
                .sql("SELECT n FROM " + table)
                .query(Integer.class)
                .single();
    }

    static class Locked {

        @DistributedLock(name = "table", key = "#table", waitTime = "1m")
        @Transactional
        public void run(String table, String sql) {
            jdbc("stock").execute(sql);
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(Locked.class)
    @RestController
    static class Service {

        @PostMapping({"/a", "/b", "/exception", "/marked", "/unflushed", "/savepoint", "/statement", "/independent"})
        void work() {
            NEXT.get().run();
        }
    }
}
