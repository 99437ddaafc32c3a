package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.postgresql.xa.PGXADataSource;

/** What a participant sees of branches that another process prepared. */
class PostgresListingIT {

    private static PostgresServer postgres;

    @BeforeAll
    static void start() throws SQLException {
        postgres = PostgresServer.start();
        XaDatabase.execute(postgres.dataSource(), "CREATE TABLE entry (id int)");
        XaDatabase.execute(postgres.dataSource(), "CREATE ROLE successor LOGIN");
        postgres.createDatabase("other");
    }

    @AfterAll
    static void stop() {
        postgres.close();
    }

    @Test
    void branchOfAnotherRoleIsListedAndNotAcknowledged() throws Exception {
        BranchId branch = prepare(1);

        try (XaParticipant successor = participant("successor", "postgres")) {
            assertThat(successor.below(branch.transaction(), "1.7").branches()).containsExactly(branch);
            assertThatThrownBy(() -> successor.commit(branch)).hasStackTraceContaining("permission denied");
            assertThat(successor.status(branch)).isEqualTo(BranchStatus.PREPARED);
        }
    }

    @Test
    void ageOfABranchSurvivesARestart() throws Exception {
        BranchId branch = prepare(2);

        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
            try (XaParticipant restarted = participant("postgres", "postgres")) {
                assertThat(restarted.inDoubt(10))
                        .filteredOn(doubt -> doubt.branch().equals(branch))
                        .extracting(InDoubtBranch::age)
                        .singleElement()
                        .matches(age -> age.toMillis() >= 200);
            }
        });
    }

    @Test
    void lateRollbackOfACommittedBranchIsNoEvidenceOfARollback() throws Exception {
        BranchId branch = prepare(3);

        try (XaParticipant first = participant("postgres", "postgres");
                XaParticipant second = participant("postgres", "postgres")) {
            first.commit(branch);
            second.rollback(branch);

            assertThat(second.status(branch)).isEqualTo(BranchStatus.UNKNOWN);
            assertThat(second.below(branch.transaction(), "1.7").branches()).isEmpty();
            assertThat(first.below(branch.transaction(), "1.7").branches()).containsExactly(branch);
        }
    }

    @Test
    void identityDependsOnTheDatabaseAndNotOnTheRole() throws Exception {
        try (XaParticipant first = participant("postgres", "postgres");
                XaParticipant otherRole = participant("successor", "postgres");
                XaParticipant otherDatabase = participant("postgres", "other")) {
            first.probe();
            otherRole.probe();
            otherDatabase.probe();

            assertThat(first.storeIdentity())
                    .hasValueSatisfying(identity -> assertThat(identity).matches("stock@-?\\d+/postgres"))
                    .isEqualTo(otherRole.storeIdentity())
                    .isNotEqualTo(otherDatabase.storeIdentity());
        }
    }

    /** A revoked function changes the identity within a session, as a pooler does when it moves to another server. */
    @Test
    void absenceOfABranchComesWithTheCurrentIdentity() throws Exception {
        postgres.createDatabase("moving");
        try (XaParticipant participant = participant("successor", "moving")) {
            participant.probe();
            XaDatabase.execute(
                    DatabaseUrl.dataSource(postgres.jdbcUrl("moving")),
                    "REVOKE EXECUTE ON FUNCTION pg_control_system() FROM PUBLIC");

            assertThat(participant.below(PreparedCall.CALL.transaction(), "1.7").branches())
                    .isEmpty();

            assertThat(participant.storeIdentity()).contains("stock@moving");
        }
    }

    @Test
    void arbitraryNameIsIgnoredOrIsNoBranchOfOurs() {
        SplittableRandom random = new SplittableRandom(1);
        String alphabet = "_=1-AZ/+ \u00e9";
        for (int i = 0; i < 10_000; i++) {
            String name = BranchXid.FORMAT_ID
                    + random.ints(random.nextInt(12), 0, alphabet.length())
                            .mapToObj(index -> alphabet.substring(index, index + 1))
                            .collect(Collectors.joining());

            assertThat(PostgresListing.parse(name, Duration.ZERO).flatMap(BranchXid::read))
                    .as(name)
                    .isEmpty();
        }
    }

    private static BranchId prepare(long sequence) throws SQLException, XAException {
        BranchId branch =
                new BranchId(new TransactionId("00000000000000a1", "00000000000000b2", sequence), "1.7.1", "stock");
        XAConnection connection = postgres.xaDataSource().getXAConnection();
        try (Statement statement = connection.getConnection().createStatement()) {
            XAResource resource = connection.getXAResource();
            resource.start(BranchXid.of(branch), XAResource.TMNOFLAGS);
            statement.execute("INSERT INTO entry VALUES (1)");
            resource.end(BranchXid.of(branch), XAResource.TMSUCCESS);
            resource.prepare(BranchXid.of(branch));
        } finally {
            connection.close();
        }
        return branch;
    }

    private static XaParticipant participant(String role, String database) {
        PGXADataSource dataSource = new PGXADataSource();
        dataSource.setUrl(postgres.jdbcUrl(database));
        dataSource.setUser(role);
        return new XaParticipant("stock", XaSource.of(dataSource), XaOptions.defaults(), System::nanoTime);
    }
}
