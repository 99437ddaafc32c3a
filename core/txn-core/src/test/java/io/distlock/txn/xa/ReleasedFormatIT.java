package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.HeuristicException;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The forced outcomes and the store identity of a released version: the current version acts on them, and writes the same. */
@Tag("database")
class ReleasedFormatIT {

    private static final String DATABASE = "released";
    private static final String TABLE = "distlock_txn_branch";
    private static final String SYSTEM_IDENTIFIER = "(?<=@)-?[0-9]+(?=/)";

    private static final TransactionId ORDER = new TransactionId("00000000000000a1", "00000000000000b1", 1);
    private static final BranchId ROLLED_BACK = new BranchId(ORDER, "1.0471193.1", "stock");
    private static final BranchId COMMITTED = new BranchId(ORDER, "2.8800412.0.5530918.1", "stock");
    private static final BranchId VERIFIED = new BranchId(ORDER, "3", "stock");

    private static DatabaseServer server;

    private final DataSource database = DatabaseUrl.dataSource(server.jdbcUrl(DATABASE));
    private final XaParticipant stock = new XaParticipant(
            "stock",
            XaSource.of(DatabaseUrl.xaDataSource(server.jdbcUrl(DATABASE))),
            XaOptions.defaults(),
            System::nanoTime);
    private final ForcedOutcomes outcomes = stock.forcedOutcomes();

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
        server.createDatabase(DATABASE);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void close() {
        stock.close();
    }

    @Test
    void forcedOutcomesAreWrittenTheSame() {
        assertThat(writeOutcomes().form())
                .hasSize(3)
                .isEqualTo(releasedOutcomes().form());
    }

    @Test
    void releasedOutcomesAreReadWhole() throws Exception {
        loadReleasedOutcomes();

        assertThat(outcomes.branchesOf(ORDER)).containsExactlyInAnyOrder(ROLLED_BACK, COMMITTED, VERIFIED);
        assertThat(outcomes.find(ROLLED_BACK)).contains(Decision.ABORT);
        assertThat(outcomes.find(COMMITTED)).contains(Decision.COMMIT);
        assertThat(outcomes.find(VERIFIED)).contains(Decision.COMMIT);
        assertThat(outcomes.unverifiedCommits()).containsExactly(COMMITTED);
    }

    @Test
    void commitContradictsAReleasedRollback() {
        loadReleasedOutcomes();

        assertThatExceptionOfType(HeuristicException.class)
                .isThrownBy(() -> stock.commit(ROLLED_BACK))
                .extracting(HeuristicException::outcome)
                .isEqualTo(HeuristicOutcome.ROLLED_BACK);
    }

    @Test
    void commitVerifiesAReleasedCommit() throws Exception {
        loadReleasedOutcomes();
        assertThat(outcomes.isUnverified(COMMITTED)).isTrue();

        stock.commit(COMMITTED);

        assertThat(outcomes.isUnverified(COMMITTED)).isFalse();
    }

    /** The fingerprint in a branch number is a hash of this text. */
    @Test
    void storeIdentityIsTheSame() throws Exception {
        stock.probe();
        StoredRecords current =
                StoredRecords.of(Map.of(stock.name(), stock.storeIdentity().orElseThrow()));

        StoredRecords released = StoredRecords.released(1, "store-identity-" + server.platform(), () -> current);

        assertThat(current.form(SYSTEM_IDENTIFIER)).isEqualTo(released.form(SYSTEM_IDENTIFIER));
    }

    private StoredRecords releasedOutcomes() {
        return StoredRecords.released(1, "forced-outcomes-" + server.platform(), this::writeOutcomes);
    }

    private void loadReleasedOutcomes() {
        StoredRecords released = releasedOutcomes();
        SqlRecords.run(database, "DROP TABLE IF EXISTS " + TABLE);
        SqlRecords.load(database, released);
    }

    private StoredRecords writeOutcomes() {
        SqlRecords.run(database, "DROP TABLE IF EXISTS " + TABLE);
        try {
            outcomes.record(ROLLED_BACK, Decision.ABORT, true);
            outcomes.record(COMMITTED, Decision.COMMIT, true);
            outcomes.record(VERIFIED, Decision.COMMIT, true);
            outcomes.verified(VERIFIED);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        String script = "/io/distlock/txn/branch-%s.sql".formatted(server.platform());
        return SqlRecords.of(SqlScript.read(ForcedOutcomes.class, script), database, TABLE);
    }
}
