package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Rejection;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.Outcome;
import io.distlock.txn.xa.joined.JoinedRig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TransactionProblemsTests {

    private static final Problem REJECTED = TccProblem.ARGUMENT_CHANGED;

    @RegisterExtension
    final JoinedRig rig = new JoinedRig();

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    @BeforeEach
    void reject() {
        rig.problems().reportTo(Problems.withDefaults());
    }

    @Test
    void rejectionAtTheCommitIsLoggedAndRecordedOnce() {
        rig.problems().reportAtCommit(REJECTED, "stock", "1");
        rig.problems().reportAtCommit(REJECTED, "stock", "1");

        assertThat(rig.transaction().rollbackCause().orElseThrow().getSuppressed())
                .hasOnlyElementsOfType(Rejection.class);
        assertThat(rig.transaction().commit()).isInstanceOf(Outcome.RolledBack.class);
        assertThat(logged.of(REJECTED)).hasSize(1);
    }

    @Test
    void problemAfterTheVotesOnlyWarns() {
        assertThat(rig.transaction().commit()).isInstanceOf(Outcome.Committed.class);

        rig.problems().reportAtCommit(REJECTED, "stock", "1");

        assertThat(rig.transaction().rollbackCause()).isEmpty();
        assertThat(logged.of(REJECTED)).hasSize(1);
    }
}
