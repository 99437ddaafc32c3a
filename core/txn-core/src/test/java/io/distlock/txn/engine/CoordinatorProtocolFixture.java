package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.CoordinatorProtocol.Action;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Announce;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Commit;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Finish;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Rollback;
import io.distlock.txn.spi.CommitResult.Decided;
import io.distlock.txn.spi.DecisionRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** One transaction's protocol, and the steps that bring it into each state. A test sends events, and compares the returned actions. */
abstract class CoordinatorProtocolFixture {

    static final TransactionId ID = TransactionId.parse("63cbe1e459320dd7-044c3cd7f43c661c-1");
    static final BranchId STOCK = new BranchId(ID, "1", "stock");
    static final BranchId BILLING = new BranchId(ID, "2", "billing");
    static final List<BranchId> BOTH = List.of(STOCK, BILLING);
    static final DecisionRecord COMMIT = DecisionRecord.commit(ID, BOTH, "coordinator", Instant.EPOCH);
    static final DecisionRecord ABORT = DecisionRecord.abort(ID, "recovery", Instant.EPOCH);

    private static final int ROLLBACK_ATTEMPTS = 2;

    final IOException failure = new IOException("Connection reset");
    CoordinatorProtocol protocol = new CoordinatorProtocol(ID, true, ROLLBACK_ATTEMPTS);

    /** Starts again with a transaction that may commit although a branch has failed. */
    void givenFailuresAreTolerated() {
        protocol = new CoordinatorProtocol(ID, false, ROLLBACK_ATTEMPTS);
    }

    void givenEnlisted(BranchId... branches) {
        for (BranchId branch : branches) {
            protocol.enlist(branch, false);
        }
    }

    void givenPrepared(BranchId... branches) {
        for (BranchId branch : branches) {
            protocol.enlist(branch, false);
            protocol.prepared(branch);
        }
    }

    void givenFailed(BranchId branch) {
        givenEnlisted(branch);
        protocol.failed(branch, failure);
    }

    void givenPreparing() {
        givenEnlisted(STOCK, BILLING);
        protocol.commit();
    }

    void givenDeciding() {
        givenPrepared(STOCK, BILLING);
        protocol.commit();
    }

    void givenCommitting() {
        givenDeciding();
        protocol.recordCommitAnswered(new Decided(COMMIT));
    }

    void givenRollingBack() {
        givenPrepared(STOCK, BILLING);
        protocol.rollback();
    }

    void givenCommittingInOnePhase() {
        protocol.enlist(STOCK, true);
        protocol.commit();
    }

    void assertCommitsBoth(List<Action> actions) {
        assertThat(actions)
                .containsExactly(new Commit(STOCK, 1), new Commit(BILLING, 1), new Announce(committed(STOCK, BILLING)));
    }

    void assertRollsBack(List<Action> actions, BranchId... branches) {
        List<Action> expected = new ArrayList<>();
        for (BranchId branch : branches) {
            expected.add(new Rollback(branch, 1));
        }
        expected.add(new Announce(rolledBack()));
        assertThat(actions).isEqualTo(expected);
    }

    void assertEndsAs(List<Action> actions, Outcome outcome) {
        assertThat(actions).containsExactly(new Announce(outcome), new Finish(outcome));
    }

    static Outcome committed(BranchId... pending) {
        return new Outcome.Committed(ID, List.of(pending));
    }

    Outcome rolledBack() {
        return new Outcome.RolledBack(ID, protocol.rollbackCause());
    }

    Throwable rollbackCause() {
        return protocol.rollbackCause().orElseThrow();
    }
}
