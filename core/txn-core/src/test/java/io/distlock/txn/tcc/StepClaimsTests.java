package io.distlock.txn.tcc;

import static io.distlock.txn.tcc.FenceFixture.ARGUMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.txn.BranchId;
import io.distlock.txn.tcc.BranchFence.Returned;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Two instances share one step. A call from inside another call stands for a concurrent one. */
class StepClaimsTests {

    private static BranchDatabase database;

    private final FenceFixture fixture = new FenceFixture(database);
    private final BranchId branch = fixture.branch;
    private final StepClaims here = new StepClaims(fixture.steps, Duration.ofDays(1));
    private final StepClaims elsewhere = new StepClaims(fixture.steps, Duration.ofDays(1));
    private final StepClaims afterTimeout = new StepClaims(fixture.steps, Duration.ofDays(-1));
    private final BranchFence.Ending cancel = fixture.method("cancel");

    @BeforeAll
    static void create() throws Exception {
        database = BranchDatabase.h2();
    }

    @Test
    void missingRowIsNoCompletedCompensation() {
        assertThatIllegalStateException()
                .isThrownBy(() -> here.runCancel(branch, cancel))
                .withMessageContaining("not known to this database");
    }

    @Test
    void rollbackIsDeferredUntilTheTryInThisInstanceHasEnded() throws Exception {
        fixture.put(BranchState.INTENT);

        Returned returned = here.runTry(branch, () -> {
            assertDeferred(() -> rollback(here, true));
            return fixture.onTry();
        });
        rollback(here, true);

        assertThat(returned.result()).isEqualTo("result");
        assertThat(fixture.calls).containsExactly("try", "rollback");
    }

    @Test
    void rollbackIsDeferredUntilTheTryInAnotherInstanceHasTimedOut() throws Exception {
        fixture.put(BranchState.INTENT);

        assertDeferred(() -> rollback(elsewhere, false));
        rollback(afterTimeout, false);

        assertThat(fixture.calls).containsExactly("rollback");
    }

    @Test
    void anyInstanceMayRollBackAfterTheTryHasSucceeded() throws Exception {
        fixture.put(BranchState.TRIED);

        rollback(elsewhere, false);

        assertThat(fixture.calls).containsExactly("rollback");
    }

    @Test
    void runningCancelDefersAnotherUntilItsClaimExpires() throws Exception {
        fixture.put(BranchState.CANCELLING);

        here.runCancel(branch, arguments -> {
            assertDeferred(() -> elsewhere.runCancel(branch, cancel));
            afterTimeout.runCancel(branch, fixture.calls::add);
        });

        assertThat(fixture.calls).containsExactly(ARGUMENTS);
    }

    @Test
    void onlyOneOfTwoConcurrentClaimsSucceeds() throws Exception {
        fixture.put(BranchState.CANCELLING);
        fixture.beforeUpdate.add(() -> elsewhere.runCancel(branch, cancel));

        assertDeferred(() -> here.runCancel(branch, cancel));

        assertThat(fixture.calls).containsExactly("cancel");
    }

    @Test
    void failedCancelReleasesItsClaim() throws Exception {
        fixture.put(BranchState.CANCELLING);

        assertThatThrownBy(() -> here.runCancel(branch, arguments -> {
                    throw new IllegalStateException("unavailable");
                }))
                .hasMessage("unavailable");
        elsewhere.runCancel(branch, cancel);

        assertThat(fixture.calls).containsExactly("cancel");
    }

    @Test
    void claimDoesNotDeferTheSecondCancelAfterALateTry() throws Exception {
        fixture.put(BranchState.CANCELLING);
        here.runCancel(branch, cancel);
        fixture.inTransaction(connection -> {
            fixture.rows.move(connection, branch, BranchState.CANCELLING, BranchState.RECANCEL);
            return null;
        });

        elsewhere.runCancel(branch, cancel);

        assertThat(fixture.calls).containsExactly("cancel", "cancel");
    }

    @Test
    void cancelledStepIsNotCancelledAgain() throws Exception {
        fixture.put(BranchState.CANCELLED);

        here.runCancel(branch, cancel);

        assertThat(fixture.calls).isEmpty();
    }

    private void rollback(StepClaims instance, boolean triedHere) throws Exception {
        instance.runRollback(branch, triedHere, () -> fixture.calls.add("rollback"));
    }

    private static void assertDeferred(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(CompensationDeferredException.class);
    }
}
