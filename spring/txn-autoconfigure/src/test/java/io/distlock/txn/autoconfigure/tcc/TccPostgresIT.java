package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccBean;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ScriptUtils;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** PostgreSQL creates tables within transactions, so that one is there for others when its creator commits. */
class TccPostgresIT {

    @AutoClose
    private final PostgresServer postgres = PostgresServer.start();

    @Test
    void tableThatAnotherInstanceCreatesAtTheSameTimeIsUsed() throws Exception {
        try (Connection rival = postgres.dataSource().getConnection()) {
            rival.setAutoCommit(false);
            ScriptUtils.executeSqlScript(rival, new ClassPathResource("io/distlock/txn/branch-postgresql.sql"));
            CompletableFuture<Void> started = CompletableFuture.runAsync(() -> new ApplicationContextRunner()
                    .withConfiguration(TccDatabaseIT.CONFIGURATION)
                    .withBean(DataSource.class, postgres::dataSource)
                    .withBean(Stock.class)
                    .withPropertyValues("distlock.initialize-schema=always")
                    .run(context -> assertThat(context).hasNotFailed()));
            await().atMost(TestTimeout.LIMIT).until(() -> postgres.waitingSessions() > 0);
            rival.commit();
            started.get(TestTimeout.SECONDS, TimeUnit.SECONDS);
        }
    }

    @Test
    void primaryThatIsReadOnlyByDefaultListsItsBranches() throws Exception {
        try (Connection admin = postgres.dataSource().getConnection()) {
            ScriptUtils.executeSqlScript(admin, new ClassPathResource("io/distlock/txn/branch-postgresql.sql"));
        }
        PGSimpleDataSource readOnly = (PGSimpleDataSource) postgres.dataSource();
        readOnly.setOptions("-c default_transaction_read_only=on");
        Problems problems = Problems.withDefaults();
        SpringLocalTransactions transactions = new SpringLocalTransactions(
                "manager",
                new JdbcTransactionManager(readOnly),
                readOnly,
                HomeDatabase.of("manager", readOnly, List::of, problems),
                problems);
        TransactionParticipant stock =
                TccBean.of(new Stock(), transactions).participants().get(0);
        TransactionId order = new TransactionId("00000000000000c0", "00000000000000c1", 1);

        assertThat(stock.inDoubt(10)).isEmpty();
        assertThat(stock.inDoubt(order.log(), Optional.empty(), 10)).isEmpty();
        assertThat(stock.below(order, "1").branches()).isEmpty();
        assertThat(stock.status(new BranchId(order, "1", stock.name()))).isEqualTo(BranchStatus.UNKNOWN);
    }

    @TccParticipant("stock")
    static class Stock {

        @Try
        public void reserve() {}

        @Confirm
        public void ship() {}

        @Cancel
        public void release() {}
    }
}
