package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.txn.BranchId;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three databases on one server, whose participants are idle. The clock is virtual. */
@Tag("database")
class SharedListingsIT {

    private static final Duration PASS_INTERVAL = Duration.ofSeconds(3);

    private static DatabaseServer server;

    private final AtomicLong nanos = new AtomicLong();
    private final SharedListings listings = new SharedListings(nanos::get);
    private final Tenant first = new Tenant("first");
    private final Tenant second = new Tenant("second");
    private final Tenant third = new Tenant("third");
    private final List<Tenant> tenants = List.of(first, second, third);

    @BeforeAll
    static void start() throws Exception {
        server = DatabaseServer.start();
        for (String name : List.of("first", "second", "third")) {
            server.createDatabase(name);
            try (Connection connection =
                            DatabaseUrl.dataSource(server.jdbcUrl(name)).getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE entry (id int)");
            }
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void close() {
        tenants.forEach(tenant -> tenant.participant.close());
    }

    @Test
    void onlyOneDatabaseKeepsASession() throws Exception {
        passesFor(Duration.ofMinutes(4));

        assertThat(tenants)
                .extracting(tenant -> tenant.participant.ownSessions())
                .containsExactly(1, 0, 0);
        assertThat(tenants).extracting(tenant -> tenant.logins).containsExactly(1, 1, 1);
    }

    @Test
    void nextPassFindsABranchThatAnotherInstanceHasPrepared() throws Exception {
        passesFor(Duration.ofMinutes(1));

        BranchId branch = prepareElsewhere(third);

        assertThat(pass()).containsExactly(branch);
        assertThat(second.logins).isOne();
        third.participant.rollback(branch);
        passesFor(Duration.ofMinutes(1));
        assertThat(third.participant.ownSessions()).isZero();
    }

    @Test
    void anotherDatabaseTakesOverWhenTheWatchingOneFails() throws Exception {
        passesFor(Duration.ofMinutes(1));
        first.url = server.jdbcUrl("missing");
        first.sessions.get(0).close();
        BranchId branch = prepareElsewhere(third);

        nanos.addAndGet(PASS_INTERVAL.toNanos());
        assertThatException().isThrownBy(() -> first.participant.inDoubt(10));
        assertThat(second.participant.inDoubt(10)).isEmpty();
        assertThat(third.participant.inDoubt(10))
                .extracting(InDoubtBranch::branch)
                .containsExactly(branch);

        third.participant.rollback(branch);
    }

    @Test
    void branchDoesNotBeginWithoutASessionForPhaseTwo() throws Exception {
        passesFor(Duration.ofMinutes(1));
        String reachable = third.url;
        third.url = server.jdbcUrl("missing");

        for (int call = 0; call < 2; call++) {
            assertThatException()
                    .isThrownBy(
                            () -> PreparedCall.prepare(third.participant, reachable, "INSERT INTO entry VALUES (1)"))
                    .withMessageContaining("to complete the branch");
        }

        assertThat(server.preparedTransactions()).isZero();
    }

    @Test
    void slowPassNoticesADatabaseThatHasMoved() throws Exception {
        passesFor(Duration.ofMinutes(1));
        try (DatabaseServer other = DatabaseServer.start()) {
            third.url = other.jdbcUrl();

            passesFor(Duration.ofMinutes(10));

            assertThat(tenants)
                    .extracting(tenant -> tenant.participant.ownSessions())
                    .containsExactly(1, 0, 1);
        }
    }

    @Test
    void forcedCommitsAreSearchedOnlyAfterABranchWasInDoubt() throws Exception {
        ForcedOutcomes forced = third.participant.forcedOutcomes();
        assertThat(forced.unverifiedCommits()).isEmpty();
        passesFor(Duration.ofMinutes(1));
        assertThat(forced.unverifiedCommits()).isEmpty();
        assertThat(third.logins).isOne();

        BranchId branch = prepareElsewhere(third);
        assertThat(pass()).containsExactly(branch);
        assertThat(forced.unverifiedCommits()).isEmpty();
        try (XaParticipant elsewhere = third.onAnotherInstance()) {
            elsewhere.forcedOutcomes().record(branch, Decision.COMMIT, true);
            elsewhere.commit(branch);
        }

        assertThat(pass()).isEmpty();
        assertThat(forced.unverifiedCommits()).containsExactly(branch);
        assertThat(forced.unverifiedCommits()).containsExactly(branch);
    }

    private static BranchId prepareElsewhere(Tenant tenant) throws Exception {
        try (XaParticipant elsewhere = tenant.onAnotherInstance()) {
            return PreparedCall.prepare(elsewhere, tenant.url, "INSERT INTO entry VALUES (1)");
        }
    }

    private void passesFor(Duration time) throws Exception {
        for (long i = time.dividedBy(PASS_INTERVAL); i > 0; i--) {
            assertThat(pass()).isEmpty();
        }
    }

    private List<BranchId> pass() throws Exception {
        nanos.addAndGet(PASS_INTERVAL.toNanos());
        List<BranchId> found = new ArrayList<>();
        for (Tenant tenant : tenants) {
            tenant.participant.inDoubt(10).forEach(doubt -> found.add(doubt.branch()));
        }
        return found;
    }

    private final class Tenant {

        private final XaParticipant participant;
        private final List<XaSource.Session> sessions = new ArrayList<>();
        private String url;
        private int logins;

        Tenant(String name) {
            url = server.jdbcUrl(name);
            participant = new XaParticipant(name, this::open, XaOptions.defaults(), nanos::get);
            listings.add(participant, () -> {});
        }

        private XaSource.Session open() throws Exception {
            logins++;
            XaSource.Session session =
                    XaSource.of(DatabaseUrl.xaDataSource(url)).open();
            sessions.add(session);
            return session;
        }

        XaParticipant onAnotherInstance() {
            return new XaParticipant(
                    participant.name(), XaSource.of(DatabaseUrl.xaDataSource(url)), XaOptions.defaults(), nanos::get);
        }
    }
}
