package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The compensating steps of a released version: the current version undoes them in order with their results, and writes the same. */
@ParameterizedClass
@MethodSource("formats")
@Tag("database")
class ReleasedCompensationFormatIT {

    private static final String TABLE = "distlock_txn_branch";
    private static final String POINTS = "points.run";
    private static final String PAYMENTS = "payments.run";

    private static final BranchId FIRST = step(1, 1, POINTS);
    private static final BranchId SECOND = step(1, 2, PAYMENTS);
    private static final BranchId CONFIRMED = step(2, 1, POINTS);
    private static final BranchId CANCELLED = step(3, 1, PAYMENTS);
    private static final BranchId CRASHED_IN_TRY = step(4, 1, PAYMENTS);
    private static final BranchId CRASHED_IN_CANCEL = step(5, 1, PAYMENTS);

    private static DatabaseServer server;

    @Parameter(0)
    int format;

    @Parameter(1)
    String platform;

    private final FakeCoordinator coordinator = new FakeCoordinator();
    private final List<String> undone = new ArrayList<>();
    private Runnable duringPayment = () -> {};
    private DataSource database;
    private StoredRecords released;

    static Stream<Arguments> formats() {
        return DatabaseServer.platforms().stream().map(platform -> Arguments.of(1, platform));
    }

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void loadReleased() throws Exception {
        database = platform.equals("h2")
                ? DatabaseUrl.dataSource("jdbc:h2:mem:released-steps;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=30000")
                : server.dataSource();
        released = StoredRecords.released(format, "compensations-" + platform, this::write);
        SqlRecords.run(database, "DROP TABLE IF EXISTS " + TABLE);
        SqlRecords.load(database, released);
        SqlRecords.run(database, script()); // as an upgraded application does
        undone.clear();
    }

    @Test
    void currentVersionWritesTheSame() {
        assertThat(write().form()).isEqualTo(released.form());
    }

    @Test
    void stepsHaveTheirStatus() throws Exception {
        assertThat(participant(points()).status(CONFIRMED)).isEqualTo(BranchStatus.COMMITTED);
        assertThat(participant(payments()).status(CANCELLED)).isEqualTo(BranchStatus.ROLLED_BACK);
        assertThat(participant(payments()).inDoubt(100))
                .extracting(InDoubtBranch::branch)
                .containsExactlyInAnyOrder(SECOND, CRASHED_IN_TRY, CRASHED_IN_CANCEL);
    }

    @Test
    void stepsAreUndoneInReverseOrderWithTheirResults() throws Exception {
        assertThatExceptionOfType(CompensationDeferredException.class)
                .isThrownBy(() -> participant(points()).rollback(FIRST));

        participant(payments()).rollback(SECOND);
        participant(points()).rollback(FIRST);

        assertThat(undone).containsExactly("refund 1.2 ü: receipt for 1.2 ü", "revoke 1.1 ü: receipt for 1.1 ü");
    }

    @Test
    void interruptedStepsAreUndoneAfterTheCallTimeout() throws Exception {
        SqlRecords.run(database, "DELETE FROM " + TABLE);
        SqlRecords.run(database, String.join(";", aged(CRASHED_IN_TRY), aged(CRASHED_IN_CANCEL)));

        participant(payments()).rollback(CRASHED_IN_TRY);
        participant(payments()).rollback(CRASHED_IN_CANCEL);

        assertThat(undone).containsExactly("refund 4.1 ü: no receipt", "refund 5.1 ü: receipt for 5.1 ü");
    }

    /** The released row, with its timestamps and its claim in 2001. */
    private String aged(BranchId step) {
        return released.about(step.transaction().toString())
                .lines()
                .get(0)
                .replaceAll("'[0-9]{4}(?=-[0-9]{2}-[0-9]{2} )", "'2001")
                .replaceAll(" [0-9]{13}\"", " 1000000000000\"");
    }

    private StoredRecords write() {
        try {
            SqlRecords.run(database, "DROP TABLE IF EXISTS %s; %s".formatted(TABLE, script()));
            TccBean points = points();
            TccBean payments = payments();
            run(points, FIRST);
            run(payments, SECOND);
            run(points, CONFIRMED);
            participant(points).commit(CONFIRMED);
            run(payments, CANCELLED);
            participant(payments).rollback(CANCELLED);
            StoredRecords ended = read();

            List<String> interrupted = new ArrayList<>();
            run(payments, CRASHED_IN_CANCEL);
            duringPayment = () -> interrupted.addAll(rowsOf(CRASHED_IN_CANCEL));
            participant(payments).rollback(CRASHED_IN_CANCEL);
            duringPayment = () -> interrupted.addAll(rowsOf(CRASHED_IN_TRY));
            run(payments, CRASHED_IN_TRY);
            duringPayment = () -> {};
            return ended.with(interrupted);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private List<String> rowsOf(BranchId step) {
        return read().about(step.transaction().toString()).lines();
    }

    private StoredRecords read() {
        return SqlRecords.of(script(), database, TABLE);
    }

    private String script() {
        return SqlScript.read(TccBean.class, "/io/distlock/txn/branch-%s.sql".formatted(platform));
    }

    private void run(TccBean bean, BranchId step) {
        try (Scope scope = coordinator.bind(FakeTransaction.of(step))) {
            var unused = bean.proxy(Step.class, coordinator)
                    .run("%d.%s ü".formatted(step.transaction().sequence(), step.branch()));
        }
    }

    private TccBean points() {
        return TccBean.of(new Points(), new JdbcLocalTransactions(database));
    }

    private TccBean payments() {
        return TccBean.of(new Payments(), new JdbcLocalTransactions(database));
    }

    private static TransactionParticipant participant(TccBean bean) {
        return bean.participants().get(0);
    }

    private static BranchId step(long sequence, int branch, String participant) {
        return new BranchId(
                new TransactionId("00000000000000a1", "00000000000000b1", sequence),
                Integer.toString(branch),
                participant);
    }

    interface Step {

        Receipt run(String order);
    }

    record Receipt(String text) {}

    @TccParticipant("points")
    final class Points implements Step {

        @Override
        @Try(compensating = true)
        public Receipt run(String order) {
            return new Receipt("receipt for " + order);
        }

        @Cancel
        public void revoke(String order, Optional<Receipt> receipt) {
            undone.add("revoke %s: %s".formatted(order, receipt.orElseThrow().text()));
        }
    }

    @TccParticipant(name = "payments", fence = Fence.INTENT)
    final class Payments implements Step {

        @Override
        @Try(compensating = true)
        public Receipt run(String order) {
            duringPayment.run();
            return new Receipt("receipt for " + order);
        }

        @Cancel
        public void refund(String order, Optional<Receipt> receipt) {
            duringPayment.run();
            undone.add(
                    "refund %s: %s".formatted(order, receipt.map(Receipt::text).orElse("no receipt")));
        }
    }
}
