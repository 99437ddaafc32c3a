package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps that are running, or have not started, when another instance rolls their transaction back. */
@Tag("database")
class LateStepIT {

    private static DatabaseServer server;

    private final HikariDataSource pool = new HikariDataSource();
    private final TransactionId transaction = new FakeTransaction().id();
    private final List<String> journal = new CopyOnWriteArrayList<>();
    private volatile Runnable duringNextStep = () -> {};

    LateStepIT() {
        pool.setDataSource(server.dataSource());
        pool.setMinimumIdle(0);
    }

    @BeforeAll
    static void start() throws Exception {
        server = DatabaseServer.start();
        BranchDatabase.create(server.dataSource(), server.platform());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void close() {
        pool.close();
    }

    @ParameterizedTest
    @CsvSource({
        "LOCAL_TX, 1.7.2, TRANSACTION_READ_COMMITTED",
        "LOCAL_TX, 2.4.1, TRANSACTION_READ_COMMITTED",
        "LOCAL_TX, 2.4.1, TRANSACTION_REPEATABLE_READ",
        "LOCAL_TX, 2.4.1, TRANSACTION_SERIALIZABLE",
        "INTENT,   2.4.1, TRANSACTION_REPEATABLE_READ"
    })
    void compensationIsDeferredWhileALaterStepRuns(Fence first, String second, String isolation) throws Exception {
        pool.setTransactionIsolation(isolation);
        run(first, "1.7.1", "pick");
        duringNextStep =
                () -> assertThat(CompletableFuture.runAsync(() -> assertThatThrownBy(() -> rollBack(first, "1.7.1"))
                                .isInstanceOf(CompensationDeferredException.class)))
                        .succeedsWithin(TestTimeout.LIMIT);

        run(Fence.LOCAL_TX, second, "load");
        rollBack(Fence.LOCAL_TX, second);
        rollBack(first, "1.7.1");

        assertThat(journal).containsExactly("pick", "load", "undo load", "undo pick");
    }

    @ParameterizedTest
    @EnumSource(Fence.class)
    void stepDoesNotStartAfterTheCompensationOfAnEarlierStepOfItsCall(Fence fence) throws Exception {
        run(fence, "1.7.1", "pick");
        rollBack(fence, "1.7.1");

        assertThatThrownBy(() -> run(fence, "1.7.2", "load")).isInstanceOf(TryRefusedException.class);
        rollBack(fence, "1.7.2");

        assertThat(journal).containsExactly("pick", "undo pick");
    }

    @Test
    void stepDoesNotStartIfAnEarlierCallWasCompensatedDuringItsOwn() throws Exception {
        run(Fence.LOCAL_TX, "1.7.1", "pick");
        rollBack(Fence.LOCAL_TX, "1.7.1");

        assertThatThrownBy(() -> run(Fence.LOCAL_TX, "2.4.1", "load", TestTimeout.NEVER))
                .isInstanceOf(TryRefusedException.class);

        assertThat(journal).containsExactly("pick", "undo pick");
    }

    /** The caller can catch the failure of a call and continue. */
    @ParameterizedTest
    @ValueSource(strings = {"2.4.1", "2"})
    void stepRunsAfterACallThatFailed(String step) throws Exception {
        run(Fence.LOCAL_TX, "1.7.1", "pick");
        rollBack(Fence.LOCAL_TX, "1.7.1");

        run(Fence.LOCAL_TX, step, "fallback");

        assertThat(journal).endsWith("fallback");
    }

    @Test
    void secondDeliveryOfACallIgnoresTheFirst() throws Exception {
        run(Fence.LOCAL_TX, "1.7.1", "pick");
        rollBack(Fence.LOCAL_TX, "1.7.1");

        run(Fence.LOCAL_TX, "1.9.1", "pick again", TestTimeout.NEVER);

        assertThat(journal).endsWith("pick again");
    }

    @Test
    void concurrentStepsDoNotWaitForEachOther() {
        run(Fence.LOCAL_TX, "1", "pick");
        duringNextStep = () -> run(Fence.LOCAL_TX, "3", "label");

        run(Fence.LOCAL_TX, "2", "load");

        assertThat(journal).containsExactly("pick", "label", "load");
    }

    @Test
    void fingerprintOfStoresDoesNotHideThatAFallbackFollowsItsOwnCall() throws Exception {
        run(Fence.LOCAL_TX, "1.7.1.9.1", "pick");
        rollBack(Fence.LOCAL_TX, "1.7.1.9.1");

        run(Fence.LOCAL_TX, "1.7.0.7654321.2", "fallback", Duration.ofMinutes(1));

        assertThat(journal).endsWith("fallback");
    }

    @Test
    void fingerprintOfStoresDoesNotHideThatTheCallerWasCompensated() throws Exception {
        run(Fence.LOCAL_TX, "1.7.0.7654321.1", "pick");
        rollBack(Fence.LOCAL_TX, "1.7.0.7654321.1");

        assertThatThrownBy(() -> run(Fence.LOCAL_TX, "1.7.2.9.1", "load")).isInstanceOf(TryRefusedException.class);
    }

    private void run(Fence fence, String number, String name) {
        run(fence, number, name, Duration.ZERO);
    }

    /** @param sinceArrival how long the call has been running */
    private void run(Fence fence, String number, String name, Duration sinceArrival) {
        FakeTransaction call = FakeTransaction.of(new BranchId(transaction, number, "parcel.move"));
        call.remaining = Duration.ofSeconds(1);
        call.timeout = call.remaining.plus(sinceArrival);
        FakeCoordinator coordinator = new FakeCoordinator();
        try (Scope scope = coordinator.bind(call)) {
            newInstance(fence).proxy(Parcel.class, coordinator).move(name);
        }
    }

    private void rollBack(Fence fence, String number) throws Exception {
        var participant = newInstance(fence).participants().get(0);
        participant.rollback(new BranchId(transaction, number, participant.name()));
    }

    private TccBean newInstance(Fence fence) {
        return TccBean.of(
                fence == Fence.LOCAL_TX ? new LocalParcel() : new ExternalParcel(), new JdbcLocalTransactions(pool));
    }

    interface Parcel {
        void move(String name);
    }

    @TccParticipant("parcel")
    class LocalParcel implements Parcel {

        @Override
        @Try(compensating = true)
        public void move(String name) {
            Runnable action = duringNextStep;
            duringNextStep = () -> {};
            action.run();
            journal.add(name);
        }

        @Cancel
        public void undo(String name) {
            journal.add("undo " + name);
        }
    }

    @TccParticipant(name = "carrier", fence = Fence.INTENT)
    final class ExternalParcel extends LocalParcel {}
}
