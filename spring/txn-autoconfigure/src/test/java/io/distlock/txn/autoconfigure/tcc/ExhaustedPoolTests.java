package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;

class ExhaustedPoolTests {

    private static final TransactionId TRANSACTION = new TransactionId("00000000000000c0", "00000000000000c1", 1);
    private static final int CONNECTIONS = 3;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceTransactionManagerAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionTccAutoConfiguration.class))
            .withBean(HikariDataSource.class, ExhaustedPoolTests::pool)
            .withBean(Bonus.class)
            .withBean(TransactionParticipant.class, Stock::new)
            .withPropertyValues(
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true",
                    "distlock.txn.participants.threads=2",
                    "distlock.txn.participants.timeout=" + TestTimeout.NEVER);

    @Test
    void callsThatWaitForThePoolDoNotDelayAnotherStore() {
        runner.run(context -> {
            BranchCalls calls =
                    context.getBean(TransactionEngines.class).engine("").calls();
            BranchId stock = new BranchId(TRANSACTION, "1.7.1", "stock");
            List<Connection> held = new ArrayList<>();
            List<CompletionStage<?>> waiting = new ArrayList<>();
            try {
                for (int i = 0; i < CONNECTIONS; i++) {
                    held.add(context.getBean(HikariDataSource.class).getConnection());
                }
                for (int i = 0; i < CONNECTIONS; i++) {
                    waiting.add(calls.below("bonus.reserve", TRANSACTION, "1"));
                    waiting.add(calls.rollback(new BranchId(TRANSACTION, "2." + i, "bonus.reserve")));
                }

                assertThat(calls.below("stock", TRANSACTION, "1")).succeedsWithin(TestTimeout.LIMIT);
                assertThat(calls.inDoubt("stock", 1)).succeedsWithin(TestTimeout.LIMIT);
                assertThat(calls.commit(stock)).succeedsWithin(TestTimeout.LIMIT);
            } finally {
                for (Connection connection : held) {
                    connection.close();
                }
            }
            waiting.forEach(call -> assertThat(call).succeedsWithin(TestTimeout.LIMIT));
        });
    }

    private static HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        pool.setMaximumPoolSize(CONNECTIONS);
        pool.setConnectionTimeout(TestTimeout.NEVER.toMillis());
        return pool;
    }

    @TccParticipant("bonus")
    static class Bonus {

        @Try
        public void reserve() {}

        @Confirm
        public void confirm() {}

        @Cancel
        public void cancel() {}
    }

    /** Needs no connection of the pool, like an XA resource in phase two. */
    private static final class Stock implements TransactionParticipant {

        @Override
        public String name() {
            return "stock";
        }

        @Override
        public Vote prepare(BranchId branch) {
            return Vote.PREPARED;
        }

        @Override
        public void commit(BranchId branch) {}

        @Override
        public void rollback(BranchId branch) {}

        @Override
        public BranchStatus status(BranchId branch) {
            return BranchStatus.UNKNOWN;
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return List.of();
        }
    }
}
