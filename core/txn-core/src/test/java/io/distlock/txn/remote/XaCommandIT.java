package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseNode;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.PostgresNode;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.xa.XaOptions;
import io.distlock.txn.xa.XaParticipant;
import io.distlock.txn.xa.XaSource;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command reaches an instance with several stores that did not take the call. */
@Tag("database")
class XaCommandIT {

    private static final TransactionId ORDER = new TransactionId("00000000000000c0", "00000000000000c1", 1);

    private static DatabaseNode server;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final XaParticipant stock =
            new XaParticipant("stock", XaSource.of(server.xaDataSource()), XaOptions.defaults(), System::nanoTime);
    private final ParticipantCalls calls =
            new ParticipantCalls(List.of(stock, new FakeParticipant("bonus")), threads, timer, TestTimeout.NEVER);
    private final BranchOrders orders =
            new BranchOrders(calls, new IncomingCalls(RemoteOptions.of("inventory")), () -> 0);
    private String delivery;

    @BeforeAll
    static void start() throws SQLException {
        server = DatabaseServer.isPostgres() ? PostgresNode.start() : DatabaseNode.start();
        execute("CREATE TABLE entry (id int)");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void vote() throws Exception {
        stock.probe();
        delivery = BranchNumber.withStores(
                "1.7", Fingerprint.ofSum(Stores.of(calls).all()));
    }

    @AfterEach
    void close() throws SQLException {
        threads.shutdownNow();
        timer.shutdownNow();
        stock.close();
        execute("DROP TABLE IF EXISTS distlock_txn_branch");
    }

    @Test
    void preparedDuplicateDoesNotHideAForcedRollback() throws Exception {
        stock.forcedOutcomes().record(new BranchId(ORDER, delivery + ".1", "stock"), Decision.ABORT, true);
        BranchId duplicate = new BranchId(ORDER, "1.8.1", "stock");
        prepare(duplicate);

        BranchOutcome outcome = commit();

        // MariaDB rejects the rollback until it has closed the connection.
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().untilAsserted(() -> stock.rollback(duplicate));
        assertThat(outcome).isEqualTo(BranchOutcome.ROLLED_BACK);
    }

    /** A replica can lag, so that it lacks a branch that is prepared on the primary. */
    @Test
    void instanceOnAReplicaAcknowledgesOnlyAfterThePromotion() throws Exception {
        demote();
        BranchOutcome onReplica;
        try {
            await().atMost(TestTimeout.LIMIT).ignoreExceptions().untilAsserted(stock::probe); // reconnects
            onReplica = commit();
        } finally {
            execute(DatabaseServer.isPostgres() ? "SELECT pg_promote()" : "SET GLOBAL read_only = OFF");
        }

        assertThat(onReplica).isEqualTo(BranchOutcome.ELSEWHERE);
        assertThat(commit()).as("without the branch").isEqualTo(BranchOutcome.UNCONFIRMED);
        prepare(new BranchId(ORDER, delivery + ".1", "stock"));
        await().atMost(TestTimeout.LIMIT).until(() -> commit() == BranchOutcome.COMMITTED);
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, COMMITTED", "ROLLBACK, ROLLED_BACK"})
    void commandOpensNoSessionInTheOtherPools(Kind kind, BranchOutcome expected) throws Exception {
        AtomicInteger sessions = new AtomicInteger();
        XaSource unavailable = () -> {
            sessions.incrementAndGet();
            throw new SQLException("This tenant's database is down");
        };
        List<XaParticipant> pools = Stream.concat(
                        Stream.of(stock),
                        IntStream.range(1, 200)
                                .mapToObj(i -> new XaParticipant(
                                        "tenant" + i, unavailable, XaOptions.defaults(), System::nanoTime)))
                .toList();
        ParticipantCalls tenants = new ParticipantCalls(pools, threads, timer, TestTimeout.NEVER);
        String nonce = CallContext.markedAsAcceptingCounts("A".repeat(22));
        CallContext call = new CallContext(ORDER, "2", "inventory", Instant.EPOCH, Duration.ofSeconds(1), nonce);
        String number = new VoteNumbers(call, "2.7", Stores.of(tenants)).of("stock");
        prepare(new BranchId(ORDER, number + ".1", "stock"));
        BranchOrders instance = new BranchOrders(tenants, new IncomingCalls(RemoteOptions.of("inventory")), () -> 0);

        // MariaDB rejects the command until it has closed the connection.
        await().atMost(TestTimeout.LIMIT)
                .until(() -> Services.await(instance.carryOut(new BranchCommand(
                                kind, ORDER, number, "inventory", Instant.EPOCH, Services.nonce(kind, 1))))
                        == expected);

        assertThat(stock.inDoubt(10)).isEmpty();
        assertThat(sessions).hasValue(0);
    }

    private BranchOutcome commit() throws Exception {
        return Services.await(orders.carryOut(new BranchCommand(
                Kind.COMMIT, ORDER, delivery, "inventory", Instant.EPOCH, Services.nonce(Kind.COMMIT, 1))));
    }

    private static void demote() throws SQLException {
        if (!DatabaseServer.isPostgres()) {
            execute("SET GLOBAL read_only = ON");
            return;
        }
        execute(
                "DO $$ BEGIN EXECUTE format('COPY (SELECT 1) TO %L', current_setting('data_directory') || '/standby.signal'); END $$");
        server.stop();
        server.restart();
    }

    private static void prepare(BranchId branch) throws Exception {
        XAConnection session = server.xaDataSource().getXAConnection();
        try (Statement insert = session.getConnection().createStatement()) {
            Xid xid = new StoredXid(branch);
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            insert.execute("INSERT INTO entry VALUES (1)");
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid);
        } finally {
            session.close();
        }
    }

    private static void execute(String sql) throws SQLException {
        try (Connection connection = server.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private record StoredXid(BranchId branch) implements Xid {

        @Override
        public int getFormatId() {
            return 0x6473_6c6b;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return branch.transaction().toString().getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public byte[] getBranchQualifier() {
            return (branch.branch() + "/" + branch.participant()).getBytes(StandardCharsets.US_ASCII);
        }
    }
}
