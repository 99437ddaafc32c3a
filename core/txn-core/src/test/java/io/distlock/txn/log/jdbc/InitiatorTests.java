package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.Records.await;

import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** An initiator with work of its own, in whose transaction decisions ride. */
abstract class InitiatorTests {

    private static final AtomicLong NUMBER = new AtomicLong();

    /** Long enough that nobody ends, and no renewal is counted, while a test looks; and quick to tell that somebody waits. */
    static final JdbcDecisionLogOptions PATIENT = JdbcDecisionLogOptions.defaults()
            .withLease(Duration.ofMinutes(10))
            .withTimeouts(Duration.ofSeconds(20), Duration.ofMillis(300))
            .withRideTimeout(Duration.ofMinutes(2));

    static final DataSource DATA_SOURCE = SharedDatabase.node().dataSource();

    final long work = NUMBER.incrementAndGet();
    final CountingDataSource counting = new CountingDataSource();
    JdbcDecisionLog coordinator;
    JdbcDecisionLog recoverer;
    Connection initiator;
    Incarnation incarnation;
    DecisionRecord commit;

    @BeforeAll
    static void createTableOfTheInitiator() throws SQLException {
        try (Connection connection = DATA_SOURCE.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS work (id BIGINT PRIMARY KEY)");
        }
    }

    @BeforeEach
    void begin() throws SQLException {
        open(PATIENT, new StatementSource(PATIENT));
    }

    @AfterEach
    void end() throws SQLException {
        initiator.close();
        coordinator.close();
        recoverer.close();
    }

    void open(JdbcDecisionLogOptions options, StatementSource statements) throws SQLException {
        DataSource counted = counting.around(DATA_SOURCE);
        coordinator = new JdbcDecisionLog(
                new LogPlacement(counted, counted, ""),
                "coordinator",
                options,
                JdbcRuntime.system(options),
                statements);
        recoverer = JdbcDecisionLog.create(DATA_SOURCE, "recoverer", options);
        incarnation = await(coordinator.incarnation());
        commit = Records.commit(Records.transaction(incarnation, 1));
        initiator = DATA_SOURCE.getConnection();
        initiator.setAutoCommit(false);
        try (Statement statement = initiator.createStatement()) {
            statement.executeUpdate("INSERT INTO work VALUES (" + work + ")");
        }
    }

    void commitInInitiator() {
        try {
            coordinator.commitIn(initiator, commit);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isWorkDone() throws SQLException {
        try (Connection connection = DATA_SOURCE.getConnection()) {
            return SharedDatabase.query(connection, "SELECT COUNT(*) FROM work WHERE id = " + work)
                    .equals("1");
        }
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
