package io.distlock.txn.engine;

import static io.distlock.txn.engine.ServiceRig.SERVICE;
import static io.distlock.txn.engine.ServiceRig.STEP;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a retry learns about the branches of its earlier transaction. */
@ExtendWith(SilentLog.class)
class SilentBranchTests {

    private final ServiceRig rig = new ServiceRig();
    private final EngineTransaction transaction = rig.begin();

    @Test
    void preparedBranchIsNotSilent() {
        transaction.prepared(transaction.enlist(SERVICE));

        assertThat(transaction.hasSilentBranch()).isFalse();
    }

    @Test
    void failedCallIsSilentUntilItHasRolledBack() {
        CompletableFuture<Void> response = new CompletableFuture<>();
        rig.onRollback = branch -> response;
        transaction.failed(transaction.enlistCall(SERVICE), new ConnectException());
        var unused = transaction.rollbackAsync(Runnable::run);
        assertThat(transaction.hasSilentBranch()).isTrue();

        response.complete(null);

        assertThat(transaction.hasSilentBranch()).isFalse();
    }

    @Test
    void branchThatAcknowledgesNoRollbackStaysSilentAfterTheCompletion() {
        rig.onRollback = branch -> ServiceRig.refused();
        transaction.prepared(transaction.enlist(STEP));

        var unused = transaction.rollbackAsync(Runnable::run);
        rig.runSeconds(60);

        assertThat(transaction.completion()).isDone();
        assertThat(transaction.hasSilentBranch()).isTrue();
    }
}
