package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.CoordinatorProtocol.Action;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoordinatorProtocolTests {

    private static final TransactionId ID = TransactionId.parse("63cbe1e459320dd7-044c3cd7f43c661c-1");
    private static final BranchId BRANCH = new BranchId(ID, "1", "stock");

    private final IOException down = new IOException("Connection refused");
    private final CoordinatorProtocol protocol = new CoordinatorProtocol(ID, true, 1);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unacknowledgedRollbackOutlivesTheTransactionWhetherOrNotTheBranchHasVoted(boolean hasVoted) {
        protocol.enlist(BRANCH, false);
        if (hasVoted) {
            protocol.prepared(BRANCH);
        } else {
            protocol.failed(BRANCH, down);
        }
        protocol.rollback();

        List<Action> atTheLimit = protocol.unacknowledged(BRANCH, down);

        assertThat(atTheLimit)
                .hasSize(2)
                .startsWith(new Action.RollbackLater(BRANCH))
                .anyMatch(Action.Finish.class::isInstance);
    }
}
