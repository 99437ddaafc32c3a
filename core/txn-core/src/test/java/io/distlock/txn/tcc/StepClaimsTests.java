package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.txn.BranchId;
import org.junit.jupiter.api.Test;

class StepClaimsTests {

    @Test
    void missingRowIsNoCompletedCompensation() throws Exception {
        TccOptions options = TccOptions.defaults();
        RowSteps steps = new RowSteps(
                new JdbcLocalTransactions(BranchDatabase.h2().dataSource()),
                new BranchRows(options.statementTimeout()));
        StepClaims claims = new StepClaims(steps, options.callTimeout());
        BranchId step = new FakeTransaction().enlist("card.charge");

        assertThatIllegalStateException()
                .isThrownBy(() -> claims.runCancel(step, arguments -> {}))
                .withMessageContaining("not known to this database");
    }
}
