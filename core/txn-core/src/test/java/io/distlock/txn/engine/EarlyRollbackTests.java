package io.distlock.txn.engine;

import static io.distlock.txn.engine.ServiceRig.SERVICE;
import static io.distlock.txn.engine.ServiceRig.STEP;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Outcome;
import io.distlock.txn.spi.HeuristicException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A transaction rolls back the SQL of called services before it ends. */
@ExtendWith(SilentLog.class)
class EarlyRollbackTests {

    private final ServiceRig rig = new ServiceRig();
    private final EngineTransaction transaction = rig.begin();
    private final BranchId sql = prepareSql();

    @Test
    void otherBranchesWaitForTheEnd() {
        BranchId mixed = prepare(SERVICE);
        BranchId step = prepare(STEP);

        transaction.rollBackSqlEarly();
        assertThat(rig.rollbacks).containsExactly(sql);

        assertThat(rollBack()).isCompletedWithValueMatching(Outcome.RolledBack.class::isInstance);
        assertThat(rig.rollbacks).containsExactly(sql, mixed, step);
    }

    @Test
    void transactionStaysOpenForFurtherWork() {
        transaction.rollBackSqlEarly();
        BranchId later = prepareSql();
        transaction.rollBackSqlEarly();

        assertThat(rig.rollbacks).containsExactly(sql, later);
        assertThat(transaction.rollbackCause()).isEmpty();
        assertThat(transaction.pendingBranches()).isEqualTo(2);
        assertThat(transaction.completion()).isNotDone();
    }

    @Test
    void commitRollsBack() {
        BranchId step = prepare(STEP);
        transaction.rollBackSqlEarly();

        CompletionStage<Outcome> outcome = transaction.commitAsync(Runnable::run);

        assertThat(outcome).isCompletedWithValueMatching(Outcome.RolledBack.class::isInstance);
        assertThat(rig.commits).isEmpty();
        assertThat(rig.rollbacks).containsExactly(sql, step);
    }

    @Test
    void committingTransactionSendsNoRollback() {
        rig.onCommit = branch -> new CompletableFuture<>();
        assertThat(transaction.commitAsync(Runnable::run))
                .isCompletedWithValueMatching(Outcome.Committed.class::isInstance);

        transaction.rollBackSqlEarly();

        assertThat(rig.rollbacks).isEmpty();
    }

    @Test
    void completionWaitsForTheResponse() {
        CompletableFuture<Void> response = new CompletableFuture<>();
        rig.onRollback = branch -> response;
        transaction.rollBackSqlEarly();

        CompletionStage<Outcome> completion = rollBack();
        assertThat(completion).isNotDone();
        response.complete(null);

        assertThat(completion).isCompletedWithValueMatching(Outcome.RolledBack.class::isInstance);
        assertThat(rig.rollbacks).containsExactly(sql);
    }

    @Test
    void rollbackThatHangsDuringThePauseDoesNotDelayTheCompletion() {
        rig.onRollback = branch -> new CompletableFuture<>();
        transaction.rollBackSqlEarly();
        rig.runSeconds(1);
        rig.onRollback = branch -> ServiceRig.acknowledged();

        assertThat(rollBack()).isCompletedWithValueMatching(Outcome.RolledBack.class::isInstance);
        assertThat(rig.rollbacks).containsExactly(sql, sql);
    }

    @Test
    void slowHeuristicResponseIsReported() {
        CompletableFuture<Void> response = new CompletableFuture<>();
        rig.onRollback = branch -> response;
        transaction.rollBackSqlEarly();
        rig.runSeconds(1);
        rig.onRollback = branch -> new CompletableFuture<>();

        CompletionStage<Outcome> completion = rollBack();
        response.completeExceptionally(new HeuristicException(HeuristicOutcome.COMMITTED, "by an operator"));

        assertThat(completion).isCompletedWithValueMatching(Outcome.Mixed.class::isInstance);
    }

    @Test
    void heuristicResponseIsReported() {
        rig.onRollback = branch ->
                CompletableFuture.failedFuture(new HeuristicException(HeuristicOutcome.COMMITTED, "by an operator"));
        transaction.rollBackSqlEarly();
        rig.runSeconds(1);
        rig.onRollback = branch -> ServiceRig.acknowledged();

        assertThat(rollBack()).isCompletedWithValueMatching(Outcome.Mixed.class::isInstance);
    }

    @Test
    void failedRollbackIsRetried() {
        rig.onRollback = branch -> ServiceRig.refused();
        transaction.rollBackSqlEarly();
        rig.onRollback = branch -> ServiceRig.acknowledged();

        CompletionStage<Outcome> completion = rollBack();
        rig.runSeconds(1);

        assertThat(completion).isCompletedWithValueMatching(Outcome.RolledBack.class::isInstance);
        assertThat(rig.rollbacks).containsExactly(sql, sql);
    }

    private BranchId prepareSql() {
        BranchId branch = prepare(SERVICE);
        transaction.coverOnlySql(List.of(branch));
        return branch;
    }

    private BranchId prepare(String participant) {
        BranchId branch = transaction.enlist(participant);
        transaction.prepared(branch);
        return branch;
    }

    private CompletionStage<Outcome> rollBack() {
        return transaction.rollbackAsync(Runnable::run).thenCompose(announced -> transaction.completion());
    }
}
