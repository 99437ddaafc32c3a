package io.distlock.neighbours.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.baomidou.dynamic.datasource.tx.LocalTxUtil;
import com.mysql.cj.jdbc.JdbcConnection;
import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.spring.ConfigurationException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.core.BaseConnection;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/**
 * Runs ordinary Spring code four times: without distlock, with it, inside a distributed transaction that commits, and inside one that
 * rolls back. The first run defines what the others must do, apart from what a case {@linkplain Case#differs declares}.
 */
@Tag("database")
class DifferentialIT {

    private static final List<String> ONE_DATABASE = List.of(Stacks.MAIN);
    private static final List<String> TWO_DATABASES = List.of(Stacks.MAIN, Stacks.SECOND);

    private static Databases databases;

    @BeforeAll
    static void startDatabases() {
        databases = new Databases();
    }

    @AfterAll
    static void stopDatabases() {
        databases.close();
    }

    @Nested
    class HikariAndJpa extends Contract {

        HikariAndJpa() {
            super(Stacks.BootWithJpa.class, ONE_DATABASE);
        }

        @TestFactory
        Stream<DynamicTest> libraries() {
            return compare(Stream.of(
                    JdbcCases.withoutTransaction(), JdbcCases.metadata(), JpaCases.all(), LibraryCases.hikari()));
        }

        @TestFactory
        Stream<DynamicTest> openInView() {
            return compare(Stream.of(JpaCases.all(), JdbcCases.propagations()), JpaCases::inView);
        }

        @Test
        @ExtendWith(OutputCaptureExtension.class)
        void earlyCommitIsReported(CapturedOutput output) {
            Consumer<Work> commitThroughDriver = w -> w.connection(connection -> {
                Connection driver = driverConnection(connection);
                try (Statement statement = driver.createStatement()) {
                    statement.execute("INSERT INTO note (name, body) VALUES ('a', 'new')");
                    driver.commit();
                    statement.execute("INSERT INTO note (name, body) VALUES ('b', 'new')");
                }
            });

            Outcome committed =
                    joined.run(w -> w.bean(Services.class).distributed(() -> commitThroughDriver.accept(w)));
            Outcome rolledBack = joined.run(w -> w.bean(Services.class).distributed(() -> {
                commitThroughDriver.accept(w);
                w.decline();
            }));

            assertThat(committed)
                    .isEqualTo(new Outcome(List.of("a=new"), List.of("UnexpectedRollbackException"), List.of()));
            assertThat(rolledBack.rows()).containsExactly("a=new");
            joined.run(w -> w.bean(Services.class).distributed(() -> {
                w.insert("a");
                w.decline();
            }));

            assertThat(output.getAll().lines())
                    .filteredOn(line -> line.contains(JoinedProblem.COMMITTED_EARLY.tag()))
                    .hasSize(1);
        }

        private Connection driverConnection(Connection handle) throws SQLException {
            for (Class<? extends Connection> type :
                    List.of(BaseConnection.class, JdbcConnection.class, org.mariadb.jdbc.Connection.class)) {
                if (handle.isWrapperFor(type)) {
                    return handle.unwrap(type);
                }
            }
            throw new AssertionError("Unknown driver");
        }
    }

    @Nested
    class DruidAndOwnManager extends Contract {

        DruidAndOwnManager() {
            super(Stacks.DruidWithOwnManager.class, ONE_DATABASE);
        }

        @TestFactory
        Stream<DynamicTest> libraries() {
            return compare(Stream.of(JdbcCases.withoutTransaction(), LibraryCases.druid(), LibraryCases.batch()));
        }
    }

    @Nested
    class P6spyWithoutAutoCommit extends Contract {

        P6spyWithoutAutoCommit() {
            super(Stacks.WrappedWithoutAutoCommit.class, ONE_DATABASE);
        }

        @TestFactory
        Stream<DynamicTest> statementWithoutTransaction() {
            // The pool rolls it back, but the distributed method is a transaction.
            return compare(Stream.of(
                    List.of(Case.of("insert", w -> w.insert("a")).differs(plain -> plain.withRows("a=new")))));
        }
    }

    @Nested
    class LazyRouter extends Contract {

        LazyRouter() {
            super(Stacks.LazyRouter.class, TWO_DATABASES);
        }

        @TestFactory
        Stream<DynamicTest> routes() {
            return compare(Stream.of(JdbcCases.withoutTransaction(), JdbcCases.routes()));
        }

        @TestFactory
        Stream<DynamicTest> sessionSettings() {
            return compare(Stream.of(JdbcCases.schemas(), JdbcCases.localSettings(), JdbcCases.enforcedReadOnly()));
        }

        /** PostgreSQL rolls a TRUNCATE back, whereas MySQL would commit the branch. */
        @Test
        void truncateInAnXaBranchRollsBackOrNamesTheRemedy() {
            Outcome outcome = joined.run(w -> w.bean(Services.class).distributed(() -> {
                try {
                    Work.routed(Stacks.SECOND, () -> w.jdbc().execute("TRUNCATE TABLE note"));
                } catch (UncategorizedSQLException e) {
                    assertThat(e)
                            .hasMessageContainingAll(
                                    JoinedProblem.STATEMENT_REJECTED.tag(), "Run it with REQUIRES_NEW");
                }
                Work.routed(Stacks.SECOND, () -> w.insert("a"));
                w.decline();
            }));

            assertThat(outcome).isEqualTo(new Outcome(List.of(), List.of("Declined"), List.of()));
        }

        @Test
        void schemaReachesNeitherTheDecisionNorThePool() {
            Outcome outcome = joined.run(w -> w.bean(Services.class).distributed(() -> {
                Work.routed(Stacks.SECOND, () -> w.insert("a"));
                w.insert("b");
                w.connection(connection -> {
                    if (!DatabaseServer.isPooled()) { // the schema would stay on a session that other clients share
                        JdbcCases.selectSchema(connection, "information_schema");
                    }
                    connection.createStatement().close();
                });
            }));

            assertThat(outcome).isEqualTo(new Outcome(List.of("b=new", "a=new in west"), List.of(), List.of()));
        }

        /** The pool does not see XA statements, so it does not see them fail. */
        @Test
        void brokenConnectionOfABranchLeavesThePool() {
            Outcome outcome = joined.run(w -> {
                w.attempt(() -> w.bean(Services.class).distributed(() -> {
                    w.insert("a");
                    Work.routed(Stacks.SECOND, () -> {
                        w.insert("b");
                        w.connection(connection -> connection
                                .unwrap(RecordingDriver.Physical.class)
                                .connection()
                                .close());
                    });
                }));
                Work.routed(Stacks.SECOND, w::readNames);
            });

            assertThat(outcome)
                    .isEqualTo(new Outcome(List.of(), List.of("UnexpectedRollbackException", "[seed]"), List.of()));
        }
    }

    @Nested
    class DynamicDataSource extends Contract {

        DynamicDataSource() {
            super(Stacks.DynamicDataSource.class, TWO_DATABASES);
        }

        @TestFactory
        Stream<DynamicTest> routes() {
            return compare(Stream.of(JdbcCases.routes()));
        }

        @Test
        void transactionOfTheRouterIsRejected() {
            Outcome outcome = joined.run(w -> w.bean(Services.class).distributed(() -> {
                String xid = LocalTxUtil.startTransaction();
                assertThatThrownBy(() -> w.insert("a"))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContaining(JoinedProblem.DS_TRANSACTIONAL.tag());
                assertThatCode(() -> LocalTxUtil.rollback(xid)).doesNotThrowAnyException();
            }));

            assertThat(outcome).isEqualTo(new Outcome(List.of(), List.of("UnexpectedRollbackException"), List.of()));
        }

        /** The first database has the log, so only the second one prepares its branches. */
        @TestFactory
        Stream<DynamicTest> secondDatabase() {
            return compare(
                    Stream.of(
                            JdbcCases.savepoints(),
                            JdbcCases.settings(),
                            JdbcCases.readOnlyWrite(),
                            JdbcCases.isolation(),
                            JdbcCases.withoutTransaction()),
                    (work, code) -> Work.routed(Stacks.SECOND, code));
        }
    }

    /** What holds for every stack. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Contract {

        private final Class<?> stack;
        private final List<String> routes;

        private Application plain;
        Application joined;

        Contract(Class<?> stack, List<String> routes) {
            this.stack = stack;
            this.routes = routes;
        }

        @BeforeAll
        void start() {
            plain = new Application(stack, false, databases, routes);
            joined = new Application(stack, true, databases, routes);
        }

        @AfterAll
        void stop() {
            try (Application first = plain;
                    Application second = joined) {
                assertThat(databases.preparedTransactions()).isZero();
            }
        }

        @TestFactory
        Stream<DynamicTest> catalogue() {
            return compare(Stream.of(
                    JdbcCases.propagations(),
                    JdbcCases.savepoints(),
                    JdbcCases.settings(),
                    JdbcCases.readOnlyWrite(),
                    JdbcCases.isolation(),
                    JdbcCases.listeners(),
                    JdbcCases.clients(),
                    LibraryCases.myBatis()));
        }

        @Test
        void bothAnnotationsCommitAsOne() {
            Outcome outcome = joined.run(w -> w.bean(Services.class).both(() -> {
                w.synchronize("a");
                w.insert("a");
            }));

            assertThat(outcome)
                    .isEqualTo(new Outcome(
                            List.of("a=new"), List.of(), List.of("a before commit", "a after commit", "a committed")));
        }

        @Test
        void setRollbackOnlyUnderBothAnnotationsRollsBackWithoutAnException() {
            Outcome outcome = joined.run(w -> w.bean(Services.class).both(() -> {
                w.synchronize("a");
                w.insert("a");
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }));

            assertThat(outcome).isEqualTo(new Outcome(List.of(), List.of(), List.of("a rolled back")));
        }

        @Test
        void distributedTransactionInsideALocalOneIsRejected() {
            Outcome outcome = joined.run(w -> w.required(() -> {
                w.insert("a");
                w.bean(Services.class).distributed(() -> w.insert("b"));
            }));

            assertThat(outcome).isEqualTo(new Outcome(List.of(), List.of("ConfigurationException"), List.of()));
        }

        @Test
        void newDistributedTransactionOutlastsTheLocalOneAroundIt() {
            Outcome outcome = joined.run(w -> w.required(() -> {
                w.insert("a");
                w.bean(Services.class).newDistributed(() -> {
                    w.insert("b");
                    w.required(() -> w.insert("c"));
                });
                w.insert("d");
                w.decline();
            }));

            assertThat(outcome).isEqualTo(new Outcome(List.of("b=new", "c=new"), List.of("Declined"), List.of()));
        }

        @Test
        void distributedTransactionInsideAReadOnlyOneWrites() {
            Outcome outcome = joined.run(w -> w.with(template -> template.setReadOnly(true), status -> {
                w.readNames();
                w.bean(Services.class).both(() -> w.insert("a"));
            }));

            assertThat(outcome).isEqualTo(new Outcome(List.of("a=new"), List.of("[seed]"), List.of()));
        }

        @Test
        void nestedDistributedMethodsOutlastTheOuterTransaction() {
            Consumer<Work> nested = w -> {
                Services services = w.bean(Services.class);
                w.insert("a");
                services.newDistributed(() -> w.insert("b"));
                w.attempt(() -> services.newDistributed(() -> {
                    w.required(() -> w.insert("c"));
                    w.decline();
                }));
                services.notDistributed(() -> w.required(() -> w.insert("d")));
                services.distributed(() -> w.insert("e"));
            };

            for (BiConsumer<Services, Runnable> outer :
                    List.<BiConsumer<Services, Runnable>>of(Services::distributed, Services::both)) {
                Outcome committed = joined.run(w -> outer.accept(w.bean(Services.class), () -> nested.accept(w)));
                Outcome rolledBack = joined.run(w -> outer.accept(w.bean(Services.class), () -> {
                    nested.accept(w);
                    w.decline();
                }));

                assertThat(committed.rows()).containsExactly("a=new", "b=new", "d=new", "e=new");
                assertThat(committed.results()).containsExactly("Declined");
                assertThat(rolledBack.rows()).containsExactly("b=new", "d=new");
                assertThat(rolledBack.results()).containsExactly("Declined", "Declined");
            }
        }

        Stream<DynamicTest> compare(Stream<List<Case>> cases) {
            return compare(cases, (work, code) -> code.run());
        }

        /** @param around what encloses each run, including its distributed transaction */
        Stream<DynamicTest> compare(Stream<List<Case>> cases, BiConsumer<Work, Runnable> around) {
            return cases.flatMap(List::stream).map(one -> dynamicTest(one.name(), () -> compareRuns(one, around)));
        }

        private void compareRuns(Case one, BiConsumer<Work, Runnable> around) {
            Consumer<Work> alone =
                    w -> around.accept(w, () -> w.attempt(() -> one.code().accept(w)));
            Outcome expected = plain.run(alone);
            assertThat(joined.run(alone)).as("with distlock").isEqualTo(expected);
            assertThat(joined.driverCalls()).as("driver calls").isEqualTo(plain.driverCalls());

            Outcome committed = joined.run(w -> around.accept(w, () -> distributed(w, one, () -> {})));
            assertThat(committed).as("committed").isEqualTo(one.inDistributed().apply(expected));

            Outcome rolledBack = joined.run(w -> around.accept(w, () -> distributed(w, one, w::decline)));
            assertThat(rolledBack.results()).as("rolled back").endsWith("distributed: Declined");
            assertThat(rolledBack.rows()).as("rolled back").isEqualTo(independent(expected.rows()));
            assertThat(rolledBack.callbacks())
                    .as("rolled back")
                    .containsExactlyInAnyOrderElementsOf(afterRollback(expected.callbacks()));
        }

        /** The method catches the exception of the case, so that only the end decides the outcome. */
        private static void distributed(Work work, Case one, Runnable end) {
            try {
                work.bean(Services.class).distributed(() -> {
                    work.attempt(() -> one.code().accept(work));
                    end.run();
                });
            } catch (RuntimeException e) {
                work.result("distributed: " + e.getClass().getSimpleName());
            }
        }

        private static List<String> independent(List<String> rows) {
            return rows.stream().filter(row -> row.startsWith("independent")).toList();
        }

        private static List<String> afterRollback(List<String> callbacks) {
            return callbacks.stream()
                    .map(name -> name.startsWith("independent")
                            ? name
                            : name.replace("listener after commit", "listener rolled back")
                                    .replace("committed", "rolled back"))
                    .filter(name -> name.startsWith("independent") || !name.contains("after commit"))
                    .toList();
        }
    }
}
