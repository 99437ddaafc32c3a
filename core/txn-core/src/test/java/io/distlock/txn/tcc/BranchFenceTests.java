package io.distlock.txn.tcc;

import static io.distlock.txn.tcc.FenceFixture.ARGUMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.txn.BranchId;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.tcc.BranchFence.Attempt;
import io.distlock.txn.tcc.BranchFence.Guard;
import io.distlock.txn.tcc.BranchFence.Returned;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the fences guarantee beyond {@link StateMatrixTests}: retries, races, guards, and methods that end their transaction. */
class BranchFenceTests {

    private static BranchDatabase database;

    private final FenceFixture fixture = new FenceFixture(database);
    private final BranchId branch = fixture.branch;
    private final BranchFence localTx = fixture.fence(Fence.LOCAL_TX);
    private final BranchFence intent = fixture.fence(Fence.INTENT);
    private final BranchFence.Ending confirm = fixture.method("confirm");
    private final BranchFence.Ending cancel = fixture.method("cancel");
    private final Attempt first = fixture.attempt(Guard.NONE, false);
    private final Attempt retry = fixture.attempt(Guard.NONE, true);

    @BeforeAll
    static void create() throws Exception {
        database = BranchDatabase.h2();
    }

    @ParameterizedTest
    @EnumSource
    void cancelReceivesWhatTheTryHasAddedToItsArguments(Fence kind) throws Exception {
        BranchFence fence = fixture.fence(kind);
        Returned returned = new Returned("receipt", "arguments and receipt");

        assertThat(fence.attempt(first, () -> returned, cancel)).isEqualTo(returned);
        fence.cancel(branch, true, fixture.calls::add);

        assertThat(fixture.calls).containsExactly("arguments and receipt");
    }

    @ParameterizedTest
    @EnumSource
    void guardPreventsTheTry(Fence kind) throws Exception {
        Attempt guarded = fixture.attempt(
                connection -> {
                    throw new SQLException("guarded");
                },
                false);

        assertThatThrownBy(() -> fixture.fence(kind).attempt(guarded, fixture::onTry, cancel))
                .hasMessage("guarded");

        assertThat(fixture.calls).isEmpty();
        assertThat(fixture.state()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void retryAfterACancelIsRejected(Fence kind) throws Exception {
        BranchFence fence = fixture.fence(kind);
        fence.cancel(branch, false, cancel);

        assertThatThrownBy(() -> fence.attempt(retry, fixture::onTry, cancel)).isInstanceOf(TryRefusedException.class);

        assertThat(fixture.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryRunsWhetherOrNotTheFailedTryHasRecordedItsIntent(boolean isRecorded) throws Exception {
        if (isRecorded) {
            fixture.put(BranchState.INTENT);
        }

        intent.attempt(retry, fixture::onTry, cancel);

        assertThat(fixture.calls).containsExactly("try");
        assertThat(fixture.state()).contains(BranchState.TRIED);
    }

    @ParameterizedTest
    @EnumSource
    void cancelOfASuccessfulTryFailsInADatabaseWithoutItsRow(Fence kind) throws Exception {
        assertThatIllegalStateException().isThrownBy(() -> fixture.fence(kind).cancel(branch, true, cancel));

        assertThat(fixture.state()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void cancelThatLosesTheRaceAgainstAConfirmDoesNotRun(Fence kind) throws Exception {
        BranchFence fence = fixture.fence(kind);
        fixture.put(BranchState.TRIED);
        fixture.beforeUpdate.add(() -> fence.confirm(branch, confirm));

        assertThatThrownBy(() -> fence.cancel(branch, true, cancel)).isInstanceOf(HeuristicException.class);

        assertThat(fixture.calls).containsExactly("confirm");
    }

    @ParameterizedTest
    @EnumSource
    void repeatedConfirmLocksTheRowToWaitForTheStandby(Fence kind) throws Exception {
        fixture.put(BranchState.CONFIRMED);
        fixture.product = "PostgreSQL";

        fixture.fence(kind).confirm(branch, confirm);

        assertThat(fixture.statements).anyMatch(sql -> sql.endsWith("FOR SHARE"));
    }

    @Test
    void confirmInTheProcessOfTheTryNeedsOnlyTheUpdateAndItsCheck() throws Exception {
        tryInThisProcess();
        fixture.statements.clear();

        localTx.confirm(branch, confirm);

        assertThat(fixture.calls).containsExactly("try", "confirm");
        assertThat(fixture.state()).contains(BranchState.CONFIRMED);
        assertThat(fixture.statements).hasSize(2);
    }

    @Test
    void concurrentConfirmsInLocalTransactionsRunOnce() throws Exception {
        tryInThisProcess();
        fixture.beforeUpdate.add(() -> localTx.confirm(branch, confirm));

        localTx.confirm(branch, confirm);

        assertThat(fixture.calls).containsExactly("try", "confirm");
        assertThat(fixture.state()).contains(BranchState.CONFIRMED);
    }

    @Test
    void confirmInTheProcessOfTheTryReportsAConcurrentCancel() throws Exception {
        tryInThisProcess();
        fixture.beforeUpdate.add(() -> localTx.cancel(branch, true, cancel));

        assertThatThrownBy(() -> localTx.confirm(branch, confirm)).isInstanceOf(HeuristicException.class);

        assertThat(fixture.calls).containsExactly("try", "cancel");
    }

    @ParameterizedTest
    @EnumSource
    void tryDoesNotStoreUnchangedArgumentsAgain(Fence kind) throws Exception {
        fixture.fence(kind).attempt(first, fixture::onTry, cancel);

        assertThat(fixture.state()).contains(BranchState.TRIED);
        assertThat(fixture.statements).isNotEmpty().noneMatch(sql -> sql.contains("SET arguments"));
    }

    @Test
    void tryWhoseChangedArgumentsFindNoRowIsRolledBack() throws Exception {
        fixture.beforeUpdate.add(() -> {
            try (Statement statement = fixture.transactions.connection().createStatement()) {
                statement.executeUpdate("DELETE FROM distlock_txn_branch");
            }
        });

        assertThatIllegalStateException()
                .isThrownBy(() -> localTx.attempt(first, () -> new Returned("receipt", "changed"), cancel))
                .withMessageContaining("another branch table");

        assertThat(fixture.state()).isEmpty();
    }

    @Test
    void tryThatEndsAfterTheDeadlineIsRolledBack() throws Exception {
        Attempt late = new Attempt(branch, ARGUMENTS, () -> Duration.ZERO, Guard.NONE, false);

        assertThatThrownBy(() -> localTx.attempt(late, fixture::onTry, cancel)).isInstanceOf(TryRefusedException.class);

        assertThat(fixture.state()).isEmpty();
    }

    @Test
    void tryThatRollsBackItsLocalTransactionFails() {
        assertThatIllegalStateException()
                .isThrownBy(() -> localTx.attempt(
                        first,
                        () -> {
                            fixture.transactions.connection().rollback();
                            return fixture.onTry();
                        },
                        cancel))
                .withMessageContaining("ended the local transaction");
    }

    @Test
    void confirmThatRollsBackItsLocalTransactionFails() throws Exception {
        fixture.put(BranchState.TRIED);

        assertThatIllegalStateException()
                .isThrownBy(() -> localTx.confirm(
                        branch, arguments -> fixture.transactions.connection().rollback()))
                .withMessageContaining("ended the local transaction");

        assertThat(fixture.state()).contains(BranchState.TRIED);
    }

    private void tryInThisProcess() throws Exception {
        fixture.triedHere.begins(branch);
        localTx.attempt(first, fixture::onTry, cancel);
        fixture.triedHere.isPrepared(branch, ARGUMENTS);
    }
}
