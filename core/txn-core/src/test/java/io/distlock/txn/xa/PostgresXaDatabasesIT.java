package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.ProtocolProbe.Point;
import io.distlock.txn.log.LateDecisions;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.Vote;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.XAConnection;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** PostgreSQL, which lets a session go at prepare and tells of errors late, and H2, which does neither. */
class PostgresXaDatabasesIT extends XaDatabasesTests {

    /** Expires when a test skips this time. Shorter than the timeout of a call to a participant. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String SLEEPING = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";

    @Test
    void withoutTheInternalApiOfTheDriverWorkCommitsAndAnIgnoredErrorRollsBack() throws Exception {
        XAConnection physical = databases.server().xaDataSource().getXAConnection();
        try (Connection connection = physical.getConnection();
                Statement statement = connection.createStatement()) {
            NamedXaResource resource = new NamedXaResource(
                    orders.participant,
                    UnpooledXaDataSource.resource(physical, connection, new PortablePostgresWork(connection)));
            manager().begin();
            manager().getTransaction().enlistResource(resource);
            statement.execute("insert into entry (id) values (90)");
            billing.execute("insert into entry (id) values (90)");
            manager().commit();

            manager().begin();
            manager().getTransaction().enlistResource(resource);
            statement.execute("insert into entry (id) values (91)");
            assertThatExceptionOfType(SQLException.class).isThrownBy(() -> statement.execute("select no_such_column"));
            assertThatExceptionOfType(RollbackException.class).isThrownBy(manager()::commit);
        } finally {
            physical.close();
        }

        assertThat(orders.count("id in (90, 91)")).isEqualTo(1);
    }

    @Test
    void preparedWorkThatAnOperatorRolledBackIsAHazard() throws Exception {
        databases.at(Point.AFTER_DECISION, databases::rollBackWhatOrdersHavePrepared);
        manager().begin();
        databases.insertInBoth(4);

        assertThatExceptionOfType(HeuristicMixedException.class)
                .isThrownBy(() -> manager().commit())
                .withMessageContaining("HAZARD");

        assertThat(orders.count("id = 4")).isZero();
        assertThat(billing.count("id = 4")).isEqualTo(1);
    }

    @Test
    void workThatPostgresCannotPrepareRollsBackForTheReasonThatItGives() throws Exception {
        manager().begin();
        databases.insertInBoth(8);
        orders.execute("notify news");

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(() -> manager().commit())
                .withMessageContaining("XA_RBOTHER")
                .withMessageContaining("cannot PREPARE a transaction that has executed LISTEN, UNLISTEN, or NOTIFY");
    }

    /** In a thread that does something else meanwhile, in one whose statement does not end, and where the log is in the database. */
    @Test
    void overdueTransactionFreesItsRowsThoughItsThreadIsNotBack() throws Exception {
        for (boolean logInOrders : new boolean[] {false, true}) {
            if (logInOrders) {
                databases.startWithLogInOrders();
            }
            manager().setTransactionTimeout((int) TIMEOUT.toSeconds());
            for (boolean inStatement : new boolean[] {false, true}) {
                manager().begin();
                orders.execute("insert into entry (id) values (9)");
                CompletableFuture<Void> other = CompletableFuture.runAsync(() -> insertElsewhere(9));
                Awaitility.await()
                        .atMost(TestTimeout.LIMIT)
                        .until(() -> databases.server().waitingSessions() > 0);
                if (inStatement) {
                    CompletableFuture<Void> deadline = passDeadlineOnce(() -> databases.ask(SLEEPING) > 0);
                    assertThatExceptionOfType(SQLException.class)
                            .isThrownBy(() -> orders.execute("select pg_sleep(600)"));
                    deadline.get(TestTimeout.SECONDS, TimeUnit.SECONDS);
                } else {
                    databases.rig().skip(TIMEOUT);
                }

                other.get(TestTimeout.SECONDS, TimeUnit.SECONDS);

                assertThatExceptionOfType(SQLException.class)
                        .isThrownBy(() -> orders.execute("select 1"))
                        .withMessageContainingAll(
                                TransactionProblem.CONNECTION_CUT_OFF.tag(), "its timeout of 60000 ms");
                assertThatExceptionOfType(RollbackException.class)
                        .isThrownBy(() -> manager().commit())
                        .withMessageContaining("was not decided within its timeout");
                assertThat(orders.count("id = 9")).isEqualTo(1);
                orders.empty();
            }
        }
        manager().setTransactionTimeout(0);
    }

    private CompletableFuture<Void> passDeadlineOnce(Callable<Boolean> state) {
        return CompletableFuture.runAsync(() -> {
            Awaitility.await().atMost(TestTimeout.LIMIT).until(state);
            databases.rig().skip(TIMEOUT);
        });
    }

    private void insertElsewhere(int id) {
        try {
            XaDatabase.execute(databases.server().dataSource(), "insert into entry (id) values (%d)".formatted(id));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void constraintThatIsViolatedAtTheEndRollsBothBackAndIsTheCause() throws Exception {
        orders.execute("insert into entry values (10, 7)");
        manager().begin();
        orders.execute("insert into entry values (11, 7)");
        billing.execute("insert into entry (id) values (11)");

        RollbackException thrown =
                catchThrowableOfType(RollbackException.class, () -> manager().commit());

        assertThat(thrown).hasRootCauseInstanceOf(SQLException.class).hasStackTraceContaining("late");
        assertThat(orders.count("id = 11")).isZero();
        assertThat(billing.count("id = 11")).isZero();
    }

    @Test
    void constraintThatIsViolatedAtTheEndOfOneAloneIsTheCauseToo() throws Exception {
        orders.execute("insert into entry values (20, 8)");
        manager().begin();
        orders.execute("insert into entry values (21, 8)");

        RollbackException thrown =
                catchThrowableOfType(RollbackException.class, () -> manager().commit());

        assertThat(thrown).hasRootCauseInstanceOf(SQLException.class);
        assertThat(orders.count("id = 21")).isZero();
    }

    /** PostgreSQL gives the whole transaction up with the first error, and answers to prepare and to commit with ROLLBACK. */
    @Test
    void errorThatTheWorkHasSwallowedRollsBackOneAlone() throws Exception {
        manager().begin();
        databases.insertAndFailInOrders(25);

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(() -> manager().commit());
        assertThat(orders.count("id = 25")).isZero();
    }

    @Test
    void errorThatTheWorkHasSwallowedRollsBackBoth() throws Exception {
        manager().begin();
        databases.insertAndFailInOrders(26);
        billing.execute("insert into entry (id) values (26)");

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(() -> manager().commit());
        assertThat(orders.count("id = 26")).isZero();
        assertThat(billing.count("id = 26")).isZero();
    }

    @Test
    void errorThatTheWorkHasSwallowedRollsBackTheDatabaseOfTheLog() throws Exception {
        databases.startWithLogInOrders();
        manager().begin();
        databases.insertAndFailInOrders(27);

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(() -> manager().commit());
        assertThat(orders.count("id = 27")).isZero();
    }

    @Test
    void workThatEndsItsTransactionInTheDatabaseOfTheLogRollsTheOthersBack() throws Exception {
        databases.startWithLogInOrders();
        manager().begin();
        databases.insertInBoth(28);
        orders.execute("select $$a script that cannot be split$$; commit");
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> orders.execute("insert into entry (id) values (29)"))
                .withMessageContaining(TransactionProblem.ENDED_BY_APPLICATION.tag());

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(() -> manager().commit());
        assertThat(orders.count("id in (28, 29)"))
                .as("what it committed itself")
                .isEqualTo(1);
        assertThat(billing.count("id = 28")).isZero();
    }

    @Test
    void callThatGetsNoAnswerIsCutOffAtTheDeadline() throws Exception {
        TcpProxy proxy = databases.putProxyBeforeOrders();
        orders = databases.orders();
        manager().begin();
        databases.insertInBoth(35);
        manager().commit(); // so that connections stand

        manager().begin(TransactionOptions.of("hangs").withTimeout(TIMEOUT));
        databases.insertInBoth(36);
        Transaction transaction = manager().getTransaction().transaction();
        proxy.pause(TcpProxy.Direction.TO_CLIENT);
        CompletableFuture<Void> healing = passDeadlineOnce(() -> databases.prepared() > 0)
                .thenRunAsync(() -> {
                    Awaitility.await()
                            .atMost(TestTimeout.LIMIT)
                            .until(() -> transaction.rollbackCause().isPresent() && orders.connectionsInUse() == 0);
                    proxy.resume();
                });

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(() -> manager().commit());

        healing.get(TestTimeout.SECONDS, TimeUnit.SECONDS);
        Awaitility.await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(databases.prepared())
                .isZero());
        assertThat(orders.count("id = 36")).isZero();
        assertThat(billing.count("id = 36")).isZero();
    }

    @Test
    void databaseOfTheLogRollsBackWithTheOthers() throws Exception {
        databases.startWithLogInOrders();
        orders.execute("insert into entry values (50, 9)");
        manager().begin();
        orders.execute("insert into entry values (51, 9)");
        billing.execute("insert into entry (id) values (51)");

        RollbackException thrown =
                catchThrowableOfType(RollbackException.class, () -> manager().commit());

        assertThat(thrown).hasStackTraceContaining("late");
        assertThat(orders.count("id = 51")).isZero();
        assertThat(billing.count("id = 51")).isZero();
    }

    @Test
    void preparedBranchOfSomebodyGoneIsFoundAndAsksTheLog() throws Exception {
        manager().begin();
        orders.execute("insert into entry (id) values (60)");
        Transaction transaction = manager().getTransaction().transaction();
        assertThat(orders.participant.prepare(new BranchId(transaction.id(), "1", "orders")))
                .isEqualTo(Vote.PREPARED);
        assertThat(orders.connectionsInUse()).as("given back at prepare").isZero();
        XaRig gone = databases.rig();

        databases.startWithLogInMemory("another log", 1);
        assertThat(databases.rig().recover().foreignBranches()).isEqualTo(1);
        assertThat(orders.count("id = 60")).isZero();

        transaction.rollback();
        gone.close();
        assertThat(databases.prepared()).isZero();
    }

    @Test
    void connectionGoesBackWhileTheDecisionIsAwaited() throws Exception {
        LateDecisions late = new LateDecisions(
                new MemoryDecisionLog(new MemoryDecisions(new SplittableRandom(1)), "late", InstantSource.system()));
        databases.rig().close();
        databases.start(late.log());
        CompletableFuture<Void> transfer = CompletableFuture.runAsync(() -> {
            try {
                manager().begin();
                databases.insertInBoth(65);
                manager().commit();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });

        Awaitility.await()
                .atMost(TestTimeout.LIMIT)
                .until(() -> databases.prepared() > 0 && orders.connectionsInUse() == 0);
        assertThat(transfer).isNotDone();

        late.let();
        transfer.get(TestTimeout.SECONDS, TimeUnit.SECONDS);
        assertThat(orders.count("id = 65")).isEqualTo(1);
        assertThat(billing.count("id = 65")).isEqualTo(1);
    }
}
