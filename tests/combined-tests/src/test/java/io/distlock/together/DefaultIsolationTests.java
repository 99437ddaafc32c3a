package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

@ExtendWith(OutputCaptureExtension.class)
class DefaultIsolationTests {

    private final TransactionTemplate transaction =
            new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource(
                    "jdbc:h2:mem:;INIT=SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ")));

    @Test
    void defaultOfTheDatabaseIsReportedOnce(CapturedOutput output) {
        YamlApplication.with().withBean(Stock.class).run(context -> {
            sellInTransaction(context.getBean(Stock.class));
            sellInTransaction(context.getBean(Stock.class));
        });

        assertThat(output).containsOnlyOnce("REPEATABLE READ");
    }

    @Test
    void callCanBeRejectedAndBothRemediesPass() {
        YamlApplication.with("diagnostics.reject: lock.inside-snapshot")
                .withBean(Stock.class)
                .run(context -> {
                    Stock stock = context.getBean(Stock.class);

                    assertThatThrownBy(() -> sellInTransaction(stock)).hasMessageContaining("REPEATABLE READ");
                    stock.locked(() -> sellInTransaction(stock));
                    transaction.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
                    sellInTransaction(stock);
                });
    }

    @Test
    void distributedTransactionInsideALocalOneIsRejected() {
        YamlApplication.with().withBean(Stock.class).run(context -> assertThatThrownBy(
                        () -> transaction.executeWithoutResult(
                                status -> context.getBean(Stock.class).order()))
                .hasMessageContaining("distlock.diagnostics.warn=txn.inside-local-transaction"));
    }

    private void sellInTransaction(Stock stock) {
        transaction.executeWithoutResult(status -> stock.locked(() -> {}));
    }

    static class Stock {
        @DistributedLock("stock")
        public void locked(Runnable work) {
            work.run();
        }

        @DistributedTransaction
        public void order() {}
    }
}
