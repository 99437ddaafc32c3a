package io.distlock.txn.autoconfigure.incoming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@ExtendWith(OutputCaptureExtension.class)
class CallCompletionTests {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock");
    private final BranchWatcher watcher = new BranchWatcher(Duration.ZERO);
    private final BranchCalls participants = mock();

    @AfterEach
    void reset() {
        TransactionSynchronizationManager.clear();
        logger.setLevel(null);
        watcher.close();
    }

    @Test
    void outcomeThatAReadOnlyBranchDidNotRecordIsReported(CapturedOutput output) {
        assertThat(callbackAfter(Vote.READ_ONLY))
                .succeedsWithin(TestTimeout.LIMIT)
                .isEqualTo(TransactionSynchronization.STATUS_UNKNOWN);
        assertThat(output).contains(CallProblem.OUTCOME_OF_READ_ONLY_BRANCHES.tag());
    }

    @Test
    void participantThatDoesNotReportItsOutcomeIsReported(CapturedOutput output) {
        when(participants.status(any())).thenReturn(CompletableFuture.completedFuture(BranchStatus.UNKNOWN));
        when(participants.inDoubt(any(), anyInt())).thenReturn(CompletableFuture.completedFuture(List.of()));

        assertThat(callbackAfter(Vote.PREPARED))
                .succeedsWithin(TestTimeout.LIMIT)
                .isEqualTo(TransactionSynchronization.STATUS_UNKNOWN);
        assertThat(output).contains(CallProblem.PARTICIPANT_WITHOUT_STATUS.tag());
    }

    /** Returns the status that a callback gets in a call whose only branch has this vote. */
    private CompletableFuture<Integer> callbackAfter(Vote vote) {
        logger.setLevel(Level.WARN);
        when(participants.participants()).thenReturn(Set.of("messages"));
        when(participants.knows("messages")).thenReturn(true);
        when(participants.prepare(any())).thenReturn(CompletableFuture.completedFuture(vote));
        BranchId branch = new BranchId(new TransactionId("00000000000000a1", "00000000000000b1", 1), "1.7", "stock");
        SubordinateTransaction call = new SubordinateTransaction(
                branch, participant -> branch.branch(), TransactionOptions.of("call"), participants, () -> 0);
        CallCompletion completion = new CallCompletion(call, participants, Optional.empty());
        CompletableFuture<Integer> outcome = new CompletableFuture<>();
        TransactionSynchronizationManager.initSynchronization();
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                outcome.complete(status);
            }
        });
        call.enlist("messages");

        completion.beforeVote();
        call.finish().toCompletableFuture().join();
        completion.voted();
        completion.leave(watcher);
        return outcome;
    }
}
