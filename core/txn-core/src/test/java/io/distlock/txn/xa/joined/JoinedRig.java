package io.distlock.txn.xa.joined;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.log.jdbc.JdbcDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.LocalBranch;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.XaOptions;
import io.distlock.txn.xa.XaParticipant;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One transaction on two pools of an H2 database with a table of notes. A test fails if it leaves a connection borrowed. */
public final class JoinedRig implements AfterEachCallback {

    private final String url = "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
    private final HikariDataSource connections = new HikariDataSource();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final JoinedPool pool = newPool("orders");
    private final JoinedPool otherPool = newPool("reports");
    private final TransactionEngine engine;
    private final Transaction transaction;

    final SettableContext context = new SettableContext();
    final JoinedWork work;

    private boolean hasEnded;

    public JoinedRig() {
        connections.setJdbcUrl(url + ";INIT=CREATE TABLE IF NOT EXISTS note (name VARCHAR(20) PRIMARY KEY)");
        connections.setMinimumIdle(0);
        engine = new TransactionEngine(EngineSetup.of(
                new MemoryDecisionLog(new MemoryDecisions(new SplittableRandom(1)), "test", InstantSource.system()),
                new ParticipantCalls(
                        List.of(pool.participant(), otherPool.participant()), threads, timer, TestTimeout.LIMIT),
                new EngineRuntime(timer, System::nanoTime, InstantSource.system(), new SplittableRandom(1)),
                EngineOptions.of("rig")));
        transaction = engine.begin(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT));
        work = new JoinedWork(transaction, context);
    }

    public Transaction transaction() {
        return transaction;
    }

    public TransactionProblems problems() {
        return TransactionProblems.of(transaction);
    }

    public JoinedPool pool() {
        return pool;
    }

    public JoinedPool otherPool() {
        return otherPool;
    }

    /** Changes the default of the pool, before its first use. */
    void disableAutoCommit() {
        connections.setAutoCommit(false);
    }

    Connection open() throws SQLException {
        return work.getConnection(pool);
    }

    /** Opens a handle with a local transaction. */
    Connection begin() throws SQLException {
        Connection handle = open();
        handle.setAutoCommit(false);
        return handle;
    }

    /** Inserts on a new handle, and closes it. */
    void write(String name) throws SQLException {
        try (Connection handle = open()) {
            insert(handle, name);
        }
    }

    Outcome commit() {
        hasEnded = true;
        work.beforeCompletion();
        work.ending();
        return transaction.commit();
    }

    void rollBack() {
        hasEnded = true;
        work.ending();
        if (transaction instanceof AdoptingTransaction adopting
                && adopting.settledOutcome().isEmpty()) {
            transaction.rollback();
        }
    }

    List<String> committed() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return notes(connection);
        }
    }

    int borrowed() {
        return connections.isRunning() ? connections.getHikariPoolMXBean().getActiveConnections() : 0;
    }

    static void insert(Connection connection, String name) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO note VALUES ('%s')".formatted(name));
        }
    }

    static List<String> notes(Connection connection) throws SQLException {
        return query(connection, "SELECT name FROM note ORDER BY name");
    }

    /** Identifies the database session with a plain read. */
    static String sessionOf(Connection connection) throws SQLException {
        return query(connection, "SELECT session_id FROM information_schema.sessions WHERE executing_statement > ''")
                .get(0);
    }

    @Override
    public void afterEach(ExtensionContext extension) {
        try (connections;
                engine) {
            if (!hasEnded) {
                rollBack();
            }
            Awaitility.await()
                    .pollDelay(Duration.ZERO)
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> borrowed() == 0);
        } finally {
            pool.participant().close();
            otherPool.participant().close();
            timer.shutdownNow();
            threads.shutdownNow();
        }
    }

    private static List<String> query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    private JoinedPool newPool(String name) {
        XaParticipant participant = new XaParticipant(
                name,
                JoinedPool.sessionsOf(() -> DriverManager.getConnection(url)),
                XaOptions.defaults().withReleasedAtPrepare(false),
                System::nanoTime);
        return new JoinedPool(participant, connections);
    }

    static final class SettableContext implements JoinedWork.Context {

        boolean joins = true;
        boolean beginsJoined;
        boolean leavesCommits;
        boolean isolates;

        @Override
        public boolean isJoining() {
            return joins;
        }

        @Override
        public boolean isBeginningJoined() {
            return beginsJoined;
        }

        @Override
        public boolean leavesCommitsToTransaction() {
            return leavesCommits;
        }

        @Override
        public void beforeStatement() {}

        @Override
        public Optional<JdbcDecisionLog> logIn(JoinedPool pool) {
            return Optional.empty();
        }

        @Override
        public void enlist(LocalBranch branch) {
            throw new UnsupportedOperationException("No pool has the log");
        }

        @Override
        public Duration independentLockWait() {
            return TestTimeout.LIMIT;
        }

        @Override
        public boolean isCalledByFramework() {
            return true;
        }

        @Override
        public boolean isCalledByIsolatedWork() {
            return isolates;
        }
    }
}
