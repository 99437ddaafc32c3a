package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

class StepPropagationTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(TccDatabaseIT.CONFIGURATION)
            .withBean(DataSource.class, () -> JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "sa", ""))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @Test
    void cancelWithItsOwnTransactionIsRejected() {
        runner.withBean(Fenced.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("Fenced.refund has the propagation REQUIRES_NEW")
                .hasStackTraceContaining(TccProblem.SEPARATE_TRANSACTION.tag()));
    }

    @Test
    void intentHasNoTransactionToLeave() {
        runner.withBean(Unfenced.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class Payments {

        @Try(compensating = true)
        @Transactional
        public void charge(int amount) {}

        @Cancel
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void refund(int amount) {}
    }

    @TccParticipant("fenced")
    static class Fenced extends Payments {}

    @TccParticipant(name = "unfenced", fence = Fence.INTENT)
    static class Unfenced extends Payments {}
}
