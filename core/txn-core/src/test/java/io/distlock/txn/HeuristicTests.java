package io.distlock.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class HeuristicTests {

    private static final TransactionId ID = new TransactionId("0123456789abcdef", "fedcba9876543210", 31);

    @Test
    void messageOfAHeuristicIsOneLineWhateverItsBranchSays() {
        Heuristic heuristic = new Heuristic(
                new BranchId(ID, "1", "stock"), HeuristicOutcome.HAZARD, "lost\n".repeat(200), Instant.EPOCH);

        assertThat(heuristic.message()).hasSize(512).doesNotContain("\n");
        assertThat(new Heuristic(heuristic.branch(), heuristic.outcome(), heuristic.message(), Instant.EPOCH))
                .as("read back from a log")
                .isEqualTo(heuristic);
    }
}
