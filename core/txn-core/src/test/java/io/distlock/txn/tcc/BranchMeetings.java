package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.TransactionParticipant;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Two calls that meet at the row of one branch on a real database, in every order: one is stopped inside its transaction until the other
 * waits for its lock. And connections that die inside a transaction.
 */
abstract class BranchMeetings {

    private static final Duration WAIT_MAX = TestTimeout.LIMIT;
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private final FakeCoordinator coordinator = new FakeCoordinator();
    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);
    private volatile String stopAt = "nowhere";
    private volatile String killAt = "nowhere";
    private volatile String failAt = "nowhere";
    private volatile String swallowAt = "nowhere";

    private volatile Runnable afterNextStep = () -> {};

    private BranchDatabase database;
    private JdbcLocalTransactions transactions;
    private BranchId branch;

    abstract DatabaseServer server();

    abstract BranchDatabase database();

    @BeforeEach
    void newBranch() {
        database = database();
        transactions = new JdbcLocalTransactions(database.dataSource());
        TransactionId transaction =
                new TransactionId("00000000000000c0", "00000000000000c1", SEQUENCE.incrementAndGet());
        branch = new BranchId(transaction, "1", LedgerInDatabase.PARTICIPANT);
    }

    @AfterEach
    void stopThreads() throws InterruptedException {
        goOn.countDown();
        threads.shutdownNow();
        assertThat(threads.awaitTermination(WAIT_MAX.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    @Test
    void cancelWaitsForARunningTryAndCancelsIt() throws Exception {
        Future<?> attempt = startAndStopAt("try", this::attempt);
        Future<?> cancel = startAndAwaitItsLock(this::rollback);

        goOn.countDown();
        end(attempt);
        end(cancel);

        assertThat(steps()).containsExactly("try", "cancel");
        assertThat(database.stateOf(branch)).contains(BranchState.CANCELLED);
    }

    @Test
    void cancelWaitsForATryThatFailsAndRefusesIt() throws Exception {
        failAt = "try";
        Future<?> attempt = startAndStopAt("try", this::attempt);
        Future<?> cancel = startAndAwaitItsLock(this::rollback);

        goOn.countDown();
        assertThatThrownBy(() -> end(attempt)).hasMessage("failed on purpose");
        end(cancel);

        assertThat(steps()).isEmpty();
        assertThat(database.stateOf(branch)).contains(BranchState.REFUSED);
    }

    @Test
    void tryWaitsForACancelThatIsRefusingIt() throws Exception {
        try (Connection cancelling = refusing()) {
            Future<?> attempt = startAndAwaitItsLock(this::attempt);

            cancelling.commit();

            assertThatThrownBy(() -> end(attempt)).isInstanceOf(TryRefusedException.class);
        }
        assertThat(steps()).isEmpty();
        assertThat(database.stateOf(branch)).contains(BranchState.REFUSED);
    }

    @Test
    void tryWaitsForACancelThatDies() throws Exception {
        try (Connection cancelling = refusing()) {
            Future<?> attempt = startAndAwaitItsLock(this::attempt);

            cancelling.rollback();

            end(attempt);
        }
        assertThat(steps()).containsExactly("try");
        assertThat(database.stateOf(branch)).contains(BranchState.TRIED);
    }

    @Test
    void secondConfirmWaitsAndCallsNothing() throws Exception {
        attempt();
        Future<?> first = startAndStopAt("confirm", this::commit);
        Future<?> second = startAndAwaitItsLock(this::commit);

        goOn.countDown();
        end(first);
        end(second);

        assertThat(steps()).containsExactly("try", "confirm");
    }

    @Test
    void secondCancelWaitsAndCallsNothing() throws Exception {
        attempt();
        Future<?> first = startAndStopAt("cancel", this::rollback);
        Future<?> second = startAndAwaitItsLock(this::rollback);

        goOn.countDown();
        end(first);
        end(second);

        assertThat(steps()).containsExactly("try", "cancel");
    }

    @Test
    void confirmThatMeetsACancelEndsAsHeuristic() throws Exception {
        attempt();
        Future<?> cancel = startAndStopAt("cancel", this::rollback);
        Future<?> confirm = startAndAwaitItsLock(this::commit);

        goOn.countDown();
        end(cancel);

        assertThatThrownBy(() -> end(confirm))
                .isInstanceOfSatisfying(
                        HeuristicException.class, e -> assertThat(e.outcome()).isEqualTo(HeuristicOutcome.ROLLED_BACK));
        assertThat(steps()).containsExactly("try", "cancel");
    }

    @Test
    void cancelDoesNotWaitForEver() throws Exception {
        Future<?> attempt = startAndStopAt("try", this::attempt);
        TransactionParticipant impatient =
                participant(TccOptions.defaults().withStatementTimeout(Duration.ofSeconds(1)));

        assertThatThrownBy(() -> impatient.rollback(branch)).isInstanceOf(LocalTransactionException.class);
        goOn.countDown();
        end(attempt);
        rollback();

        assertThat(steps()).containsExactly("try", "cancel");
    }

    @Test
    void tryWhoseConnectionDiesLeavesNothing() throws Exception {
        killAt = "try";

        assertThatThrownBy(this::attempt).isInstanceOf(LocalTransactionException.class);
        assertThat(participant().status(branch)).isEqualTo(BranchStatus.UNKNOWN);
        rollback();

        assertThat(steps()).isEmpty();
        assertThat(participant().status(branch)).isEqualTo(BranchStatus.ROLLED_BACK);
    }

    /** The commit of such a transaction makes nothing of the branch durable, and the driver says nothing. */
    @Test
    void tryThatSwallowsAnErrorOfTheDatabaseIsNotPrepared() throws Exception {
        swallowAt = "try";

        assertThatThrownBy(this::attempt)
                .isInstanceOfAny(LocalTransactionException.class, IllegalStateException.class)
                .hasMessageContaining(
                        server().platform().equals("postgresql")
                                ? TccProblem.IGNORED_SQL_ERROR.tag()
                                : "ended the local transaction");

        assertThat(steps()).isEmpty();
        assertThat(database.stateOf(branch)).isEmpty();
    }

    @Test
    void confirmThatSwallowsAnErrorOfTheDatabaseIsRepeated() throws Exception {
        attempt();
        swallowAt = "confirm";

        assertThatThrownBy(this::commit).isInstanceOfAny(LocalTransactionException.class, IllegalStateException.class);
        swallowAt = "nowhere";
        commit();

        assertThat(steps()).containsExactly("try", "confirm");
    }

    @Test
    void tryThatContinuesAfterItsOwnRollbackIsNotPrepared() throws Exception {
        afterNextStep = this::restartTransaction;

        assertThatThrownBy(this::attempt).isInstanceOf(IllegalStateException.class);

        assertThat(steps()).isEmpty();
        assertThat(database.stateOf(branch)).isEmpty();
    }

    @Test
    void confirmThatContinuesAfterItsOwnRollbackIsRepeated() throws Exception {
        attempt();
        afterNextStep = this::restartTransaction;

        assertThatThrownBy(this::commit).isInstanceOfAny(LocalTransactionException.class, IllegalStateException.class);
        commit();

        assertThat(steps()).containsExactly("try", "confirm");
    }

    @Test
    void tryThatSwallowsAnErrorAfterASavepointIsNotPrepared() throws Exception {
        afterNextStep = () -> {
            assertThatCode(() -> transactions.connection().setSavepoint()).doesNotThrowAnyException();
            swallowError();
        };

        assertThatThrownBy(this::attempt).isInstanceOfAny(LocalTransactionException.class, IllegalStateException.class);

        assertThat(database.stateOf(branch)).isEmpty();
    }

    @Test
    void confirmWhoseConnectionDiesIsRepeatedAndTakesEffectOnce() throws Exception {
        attempt();
        killAt = "confirm";

        assertThatThrownBy(this::commit).isInstanceOf(LocalTransactionException.class);
        assertThat(participant().status(branch)).isEqualTo(BranchStatus.PREPARED);
        commit();

        assertThat(steps()).containsExactly("try", "confirm");
    }

    @Test
    void confirmThatLostItsTransactionToARivalTakesEffectOnce() throws Exception {
        loseTransactionToRival("confirm", this::commit);
    }

    @Test
    void cancelThatLostItsTransactionToARivalTakesEffectOnce() throws Exception {
        loseTransactionToRival("cancel", this::rollback);
    }

    @Test
    void uncommittedConfirmOfARivalIsNotAcknowledged() throws Exception {
        attempt();
        try (Connection rival = database.dataSource().getConnection()) {
            rival.setAutoCommit(false);
            new BranchRows(WAIT_MAX).move(rival, branch, BranchState.TRIED, BranchState.CONFIRMED);
            Future<?> confirm = startAndAwaitItsLock(this::commit);

            rival.rollback();
            end(confirm);
        }
        assertThat(steps()).containsExactly("try", "confirm");
    }

    @Test
    void listingDoesNotWaitForARivalTry() throws Exception {
        Future<?> attempt = startAndStopAt("try", this::attempt);

        assertThatCode(() -> participant(TccOptions.defaults().withStatementTimeout(Duration.ofSeconds(9)))
                        .inDoubt(1000))
                .doesNotThrowAnyException();

        goOn.countDown();
        end(attempt);
    }

    @Test
    void confirmKeepsItsWorkAfterAnImplicitCommit() throws Exception {
        truncateAndContinue("confirm", this::commit);
    }

    @Test
    void cancelKeepsItsWorkAfterAnImplicitCommit() throws Exception {
        truncateAndContinue("cancel", this::rollback);
    }

    @Test
    void otherParticipantDoesNotSeeAnUncommittedConfirm() throws Exception {
        branch = new BranchId(branch.transaction(), "1.7.1", branch.participant());
        attempt();
        failAt = "confirm";
        Future<?> confirm = startAndStopAt("confirm", this::commit);
        Future<BranchesBelow> read = threads.submit(() -> transactions.inTransaction(
                connection -> new BranchRows(WAIT_MAX).below(connection, branch.transaction(), "1.7", "other")));
        Awaitility.await().atMost(WAIT_MAX).until(() -> read.isDone() || server().waitingSessions() > 0);

        goOn.countDown();
        assertThatThrownBy(() -> end(confirm)).hasMessage("failed on purpose");
        end(read);

        assertThat(read.get().others()).containsEntry(branch, BranchStatus.PREPARED);
    }

    /** TRUNCATE commits on MySQL and MariaDB. */
    private void truncateAndContinue(String step, Callable<?> call) throws Exception {
        database.execute("CREATE TABLE IF NOT EXISTS staging (id INT)");
        attempt();
        afterNextStep = () -> assertThatCode(() -> {
                    execute(transactions.connection(), "TRUNCATE TABLE staging");
                    execute(
                            transactions.connection(),
                            "INSERT INTO ledger (entry, step) VALUES ('%s', 'later')".formatted(branch));
                })
                .doesNotThrowAnyException();

        call.call();
        call.call();

        assertThat(steps()).containsExactly("try", step, "later");
    }

    /** Acts as a deadlock victim that retries its statements after a rival has ended the branch. */
    private void loseTransactionToRival(String step, Callable<?> call) throws Exception {
        attempt();
        afterNextStep = () -> {
            swallowError();
            assertThatCode(() -> end(threads.submit(call))).doesNotThrowAnyException();
            try {
                execute(
                        transactions.connection(),
                        "INSERT INTO ledger (entry, step) VALUES ('%s', '%s')".formatted(branch, step));
            } catch (SQLException e) {
                assertThat(server().platform()).isEqualTo("postgresql");
            }
        };

        assertThatThrownBy(call::call).isInstanceOf(LocalTransactionException.class);
        call.call();

        assertThat(steps()).containsExactly("try", step);
    }

    private Void attempt() {
        TccBean bean = bean(TccOptions.defaults());
        try (Scope scope = coordinator.bind(FakeTransaction.of(branch))) {
            bean.proxy(Ledger.class, coordinator).post(branch.toString());
        }
        return null;
    }

    private Void commit() throws Exception {
        participant().commit(branch);
        return null;
    }

    private Void rollback() throws Exception {
        participant().rollback(branch);
        return null;
    }

    private TransactionParticipant participant() {
        return participant(TccOptions.defaults());
    }

    private TransactionParticipant participant(TccOptions options) {
        return bean(options).participants().get(0);
    }

    private TccBean bean(TccOptions options) {
        LedgerInDatabase ledger = new LedgerInDatabase(transactions, this::after);
        // long enough for a machine that is busy with other things
        TccOptions patient = options.equals(TccOptions.defaults()) ? options.withStatementTimeout(WAIT_MAX) : options;
        return TccBean.of(LedgerInDatabase.class, () -> ledger, transactions, patient);
    }

    private Iterable<String> steps() throws SQLException {
        return database.stepsOf(branch.toString());
    }

    /** A cancel that has inserted its row and not yet committed. */
    private Connection refusing() throws Exception {
        Connection connection = database.dataSource().getConnection();
        connection.setAutoCommit(false);
        new BranchRows(WAIT_MAX).insert(connection, branch, new BranchRow(BranchState.REFUSED, ""));
        return connection;
    }

    private Future<?> startAndStopAt(String step, Callable<?> call) throws InterruptedException {
        stopAt = step;
        Future<?> started = threads.submit(call);
        assertThat(stopped.await(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return started;
    }

    private Future<?> startAndAwaitItsLock(Callable<?> call) {
        Future<?> started = threads.submit(call);
        Awaitility.await()
                .atMost(WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .until(() -> started.isDone() || server().waitingSessions() > 0);
        assertThat(started).isNotDone();
        return started;
    }

    private static void end(Future<?> call) throws Exception {
        try {
            call.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** What the ledger does at the end of a step, inside of its transaction. */
    private void after(String step) {
        Runnable once = afterNextStep;
        afterNextStep = () -> {};
        once.run();
        try {
            if (step.equals(stopAt)) {
                stopAt = "nowhere";
                stopped.countDown();
                assertThat(goOn.await(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)).isTrue();
            }
            if (step.equals(killAt)) {
                killAt = "nowhere";
                server().endSession(transactions.connection());
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        if (step.equals(swallowAt)) {
            swallowError();
        }
        if (step.equals(failAt)) {
            throw new IllegalStateException("failed on purpose");
        }
    }

    /** PostgreSQL gives the transaction up after any error; MySQL after a deadlock, and begins another one unasked. */
    private void swallowError() {
        Connection connection = transactions.connection();
        if (server().platform().equals("postgresql")) {
            assertThatThrownBy(() -> execute(connection, "no statement")).isInstanceOf(SQLException.class);
        } else {
            assertThatCode(() -> execute(connection, "ROLLBACK")).doesNotThrowAnyException();
        }
    }

    private void restartTransaction() {
        assertThatCode(() -> {
                    transactions.connection().rollback();
                    execute(transactions.connection(), "SELECT 1");
                })
                .doesNotThrowAnyException();
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
