package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionId;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.DatabaseRouting;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import io.distlock.txn.tcc.LocalTransactions;
import io.distlock.txn.tcc.TccBean;
import io.distlock.txn.tcc.TccOptions;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Phase-two commands on TCC rows, during a rolling deployment that adds the participant {@code bonus}. */
class BranchOrdersTests {

    private static final TransactionId TRANSACTION = new TransactionId("00000000000000c0", "00000000000000c1", 1);

    private final Services services = new Services();
    private final List<String> ended = new CopyOnWriteArrayList<>();
    private final Database database = new Database();
    private final TccBean stock = TccBean.of(new Stock(ended), database);
    private final TccBean bonus = TccBean.of(new Bonus(ended), database);

    /** How many branches the vote covers. */
    private int count = 1;

    @AfterEach
    void close() {
        services.close();
    }

    @ParameterizedTest
    @CsvSource({
        "COMMIT, 1.7, COMMITTED, confirm",
        "ROLLBACK, 1.7, ROLLED_BACK, cancel",
        "ROLLBACK, 1, ROLLED_BACK, cancel"
    })
    void commandIsUnfinishedUntilTheUnknownParticipantHasEnded(
            Kind kind, String branch, BranchOutcome outcome, String step) {
        database.insert("1.7.1", "stock.reserve", "TRIED");
        database.insert("1.7.2", "bonus.reserve", "TRIED");
        count = 2;

        assertThat(send(kind, branch, stock)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(send(Kind.STATUS, "1.7", stock)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(ended).containsExactly(step + " stock");

        assertThat(send(kind, branch, stock, bonus)).isEqualTo(outcome);
        assertThat(send(kind, branch, stock)).isEqualTo(outcome);
        assertThat(send(Kind.STATUS, "1.7", stock)).isEqualTo(outcome);
        assertThat(ended).containsExactly(step + " stock", step + " bonus");
    }

    @ParameterizedTest
    @CsvSource({
        "COMMIT, CONFIRMED, COMMITTED", "COMMIT, CANCELLED, ROLLED_BACK", "ROLLBACK, INTENT, UNFINISHED",
        "ROLLBACK, CANCELLING, UNFINISHED", "ROLLBACK, RECANCEL, UNFINISHED", "ROLLBACK, REFUSED, ROLLED_BACK"
    })
    void rowOfAnUnknownParticipantDeterminesTheOutcome(Kind kind, String state, BranchOutcome outcome) {
        database.insert("1.7.1", "bonus.reserve", state);

        assertThat(send(kind, "1.7", stock)).isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, COMMITTED", "ROLLBACK, ROLLED_BACK"})
    void rowsOfOtherDeliveriesAndDownstreamServicesDoNotDelayTheCommand(Kind kind, BranchOutcome outcome) {
        database.insert("1.7.1", "stock.reserve", "TRIED");
        database.insert("1.8.1", "bonus.reserve", "TRIED");
        database.insert("1.7.2.9.1", "payment.charge", "TRIED");

        assertThat(send(kind, "1.7", stock)).isEqualTo(outcome);
    }

    @Test
    void participantsOfOneDatabaseShareOneQuery() {
        assertThat(send(Kind.STATUS, "1.7", stock, bonus)).isEqualTo(BranchOutcome.UNKNOWN);

        assertThat(database.transactions).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, confirm, COMMITTED", "ROLLBACK, cancel, ROLLED_BACK"})
    void storeThatWaitsForAnotherStoresBranchDoesNotDelayIt(Kind kind, String step, BranchOutcome outcome) {
        database.insert("1.7.1", "stock.reserve", "TRIED");
        Database second = new Database();
        LocalTransactions exhaustedPool = new LocalTransactions() {
            @Override
            public <T extends @Nullable Object> T inTransaction(LocalWork<T> work) throws Exception {
                Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> ended.contains(step + " stock"));
                return second.inTransaction(work);
            }
        };

        assertThat(send(kind, "1.7", stock, TccBean.of(new Bonus(ended), exhaustedPool)))
                .isEqualTo(outcome);
    }

    @Test
    void everyDatabaseIsRead() {
        Database second = new Database();
        database.insert("1.7.1", "stock.reserve", "TRIED");
        second.insert("1.7.2", "bonus.reserve", "TRIED");
        count = 2;

        assertThat(send(Kind.COMMIT, "1.7", stock, TccBean.of(new Bonus(ended), second)))
                .isEqualTo(BranchOutcome.COMMITTED);

        assertThat(ended).containsExactlyInAnyOrder("confirm stock", "confirm bonus");
    }

    @Test
    void routedParticipantReportsUnknownRows() {
        DatabaseRouting routing = new DatabaseRouting() {
            @Override
            public String current() {
                return "north";
            }

            @Override
            public List<String> all() {
                return List.of("north");
            }

            @Override
            public <T> T within(String key, Callable<T> work) throws Exception {
                return work.call();
            }
        };
        TccBean routed = TccBean.of(Stock.class, () -> new Stock(ended), database, TccOptions.defaults(), routing);
        database.insert("1.7.1", "bonus.reserve", "TRIED");

        assertThat(send(Kind.COMMIT, "1.7", routed)).isEqualTo(BranchOutcome.UNFINISHED);
    }

    private BranchOutcome send(Kind kind, String branch, TccBean... beans) {
        BranchOrders instance = new BranchOrders(
                services.calls(Stream.of(beans)
                        .flatMap(bean -> bean.participants().stream())
                        .toArray(TransactionParticipant[]::new)),
                new IncomingCalls(RemoteOptions.of("inventory")),
                () -> 0);
        return Services.await(instance.carryOut(
                new BranchCommand(kind, TRANSACTION, branch, "inventory", Instant.EPOCH, Services.nonce(kind, count))));
    }

    private static final class Database implements LocalTransactions {

        final AtomicInteger transactions = new AtomicInteger();
        private final JdbcDataSource dataSource = new JdbcDataSource();

        Database() {
            dataSource.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
            execute("RUNSCRIPT FROM 'classpath:/io/distlock/txn/branch-h2.sql'");
        }

        @Override
        public <T extends @Nullable Object> T inTransaction(LocalWork<T> work) throws Exception {
            transactions.incrementAndGet();
            return new JdbcLocalTransactions(dataSource).inTransaction(work);
        }

        void insert(String branch, String participant, String state) {
            execute(
                    "INSERT INTO distlock_txn_branch VALUES ('%s', '%s', '%s', '%s', '{\"version\":1,\"arguments\":[]}', now(), now(), 0)"
                            .formatted(TRANSACTION, branch, participant, state));
        }

        private void execute(String sql) {
            try (Connection connection = dataSource.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute(sql);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @TccParticipant("stock")
    record Stock(List<String> ended) {

        @Try
        public void reserve() {}

        @Confirm
        public void confirm() {
            ended.add("confirm stock");
        }

        @Cancel
        public void cancel() {
            ended.add("cancel stock");
        }
    }

    @TccParticipant("bonus")
    record Bonus(List<String> ended) {

        @Try
        public void reserve() {}

        @Confirm
        public void confirm() {
            ended.add("confirm bonus");
        }

        @Cancel
        public void cancel() {
            ended.add("cancel bonus");
        }
    }
}
