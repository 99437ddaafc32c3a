package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.spi.BranchStatus;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The address of a participant's database moves, and the former server stays up. */
@Tag("database")
class SessionRenewalIT {

    private static DatabaseServer former;
    private static DatabaseServer next;

    private final TcpProxy address = TcpProxy.start(former.host(), former.port());
    private final String url = former.jdbcUrl(address);
    private final AtomicLong nanos = new AtomicLong();

    @BeforeAll
    static void startServers() {
        former = DatabaseServer.start();
        next = DatabaseServer.start();
    }

    @AfterAll
    static void stopServers() {
        former.close();
        next.close();
    }

    @AfterEach
    void closeAddress() {
        address.close();
    }

    @Test
    void commitReachesABranchThatTheKeptSessionMisses() throws Exception {
        try (XaParticipant voter = PreparedCall.participant(url)) {
            voter.probe();
            BranchId branch = prepareOnNextServer(voter);

            voter.commit(branch);

            assertThat(next.preparedTransactions()).isZero();
        }
    }

    @Test
    void commandFindsABranchThatAnotherInstancePrepared() throws Exception {
        try (XaParticipant voter = PreparedCall.participant(url);
                XaParticipant other = PreparedCall.participant(url)) {
            other.probe();
            BranchId branch = prepareOnNextServer(voter);

            assertThat(other.below(branch.transaction(), PreparedCall.CALL.branch())
                            .branches())
                    .containsExactly(branch);
            other.commit(branch);

            assertThat(next.preparedTransactions()).isZero();
        }
    }

    @Test
    void recoveryFindsABranchThatThisInstancePrepared() throws Exception {
        try (XaParticipant voter = PreparedCall.participant(url)) {
            voter.probe();
            BranchId branch = prepareOnNextServer(voter);

            assertThat(voter.inDoubt(10)).hasSize(1);
            voter.rollback(branch);

            assertThat(next.preparedTransactions()).isZero();
        }
    }

    @Test
    void sharedPoolDoesNotGetItsConnectionToTheFormerServerBack() throws Exception {
        try (Pool pool = new Pool();
                XaParticipant voter = pool.participant()) {
            voter.probe();
            BranchId branch = prepareOnNextServer(voter);

            assertThat(voter.status(branch)).isEqualTo(BranchStatus.PREPARED);
            voter.commit(branch);

            await().atMost(TestTimeout.LIMIT).until(() -> pool.first.isClosed());
        }
    }

    @Test
    void normalMissesShareOneSearch() throws Exception {
        try (Pool pool = new Pool();
                XaParticipant participant = pool.participant()) {
            for (int i = 0; i < 10; i++) {
                miss(participant);
            }

            assertThat(pool.requests).isEqualTo(2);
            assertThat(participant.ownSessions()).isOne();
        }
    }

    @Test
    void skippedSearchesAreMadeOnceAndKeepTheSessionsOfTheSameServer() throws Exception {
        try (Pool pool = new Pool();
                XaParticipant participant = pool.participant()) {
            for (int i = 0; i < 10; i++) {
                miss(participant);
            }
            BranchId branch = prepareOn(former, participant);

            assertThat(participant.inDoubt(10)).hasSize(1);
            assertThat(participant.inDoubt(10)).hasSize(1);
            participant.rollback(branch);

            assertThat(pool.requests).isEqualTo(3);
        }
    }

    @Test
    void sessionIsKeptIfTheServerAcceptsNoFurtherLogin() throws Exception {
        try (Pool pool = new Pool();
                XaParticipant participant = pool.participant()) {
            participant.probe();
            pool.rejectsLogins = true;
            nanos.addAndGet(pool.lifetime().toNanos());

            assertThat(participant.inDoubt(10)).isEmpty();
            miss(participant);

            pool.rejectsLogins = false;
            participant.commit(prepareOnNextServer(participant));
            assertThat(next.preparedTransactions()).isZero();
        }
    }

    @Test
    void expiredSessionIsKeptUntilThePoolHasCapacity() throws Exception {
        try (Pool pool = new Pool();
                XaParticipant participant = pool.participant()) {
            participant.probe();
            nanos.addAndGet(pool.lifetime().toNanos());

            pool.isExhausted = true;
            assertThat(participant.inDoubt(10)).isEmpty();
            participant.rollback(new BranchId(PreparedCall.CALL.transaction(), "9.1", "stock"));
            miss(participant);
            assertThat(pool.requests).isOne();

            pool.isExhausted = false;
            assertThat(participant.inDoubt(10)).isEmpty();

            assertThat(pool.requests).isEqualTo(3);
            assertThat(participant.ownSessions()).isOne();
        }
    }

    @Test
    void branchThatARollbackCouldNotSearchForIsFoundByTheNextPassOfRecovery() throws Exception {
        RenewableSource source =
                () -> XaSource.of(DatabaseUrl.xaDataSource(url)).open();
        try (XaParticipant voter = new XaParticipant("stock", source, XaOptions.defaults(), nanos::get)) {
            voter.rollback(new BranchId(PreparedCall.CALL.transaction(), "9.1", "stock")); // uses up the search
            BranchId branch = prepareOnNextServer(voter);

            voter.rollback(branch);
            assertThat(next.preparedTransactions()).isOne();

            assertThat(voter.inDoubt(10)).hasSize(1);
            voter.rollback(branch);

            assertThat(next.preparedTransactions()).isZero();
        }
    }

    private static void miss(XaParticipant participant) throws Exception {
        assertThat(participant.below(PreparedCall.CALL.transaction(), "9").branches())
                .isEmpty();
    }

    private BranchId prepareOnNextServer(XaParticipant voter) throws Exception {
        address.redirect(next.host(), next.port());
        return prepareOn(next, voter);
    }

    private BranchId prepareOn(DatabaseServer server, XaParticipant voter) throws Exception {
        try (Connection connection = server.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS entry (id int)");
        }
        return PreparedCall.prepare(voter, url, "INSERT INTO entry VALUES (1)");
    }

    /** A pool of the application from which no connections can be derived. */
    private final class Pool implements RenewableSource, AutoCloseable {

        final HikariDataSource connections = new HikariDataSource();
        final Connection first;
        int requests;
        boolean isExhausted;
        boolean rejectsLogins;

        Pool() throws SQLException {
            connections.setDataSource(DatabaseUrl.dataSource(url));
            connections.setMinimumIdle(0);
            connections.setMaximumPoolSize(1);
            try (Connection pooled = connections.getConnection()) {
                first = pooled.unwrap(Connection.class);
            }
        }

        XaParticipant participant() {
            return new XaParticipant("stock", this, XaOptions.defaults(), nanos::get);
        }

        @Override
        public Session open() throws Exception {
            connections.setMaximumPoolSize(++requests); // no spare connection to the former server
            if (rejectsLogins) {
                throw new SQLException("too many clients");
            }
            return JoinedPool.sessionsOf(connections::getConnection).open();
        }

        @Override
        public Duration lifetime() {
            return Duration.ofSeconds(10); // below the idle timeout
        }

        @Override
        public boolean hasCapacity() {
            return !isExhausted;
        }

        @Override
        public boolean isShared() {
            return true;
        }

        @Override
        public void close() {
            connections.close();
        }
    }
}
