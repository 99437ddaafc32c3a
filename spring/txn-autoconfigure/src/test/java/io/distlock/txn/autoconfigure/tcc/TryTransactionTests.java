package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.LocalTransactionException;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionOperations;

/** What a developer learns about the local transaction in which a try has worked. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class TryTransactionTests {

    private static final String WARNING = TccProblem.JOINED_WRITES.tag();

    private final ServiceDatabase database =
            new ServiceDatabase("h2", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final ApplicationContextRunner runner = database.instance()
            .withPropertyValues("distlock.txn.services=orders")
            .withUserConfiguration(Payments.class, Stock.class, Orders.class);

    @BeforeEach
    void createTable() {
        database.jdbc().execute("CREATE TABLE payment (id INT)");
    }

    @Test
    void intentTryWarnsOnlyIfItWritesInItsCallersTransaction(CapturedOutput output) {
        runner.run(context -> {
            Orders orders = context.getBean(Orders.class);
            Payments payments = context.getBean(Payments.class);

            orders.place(jdbc -> {
                jdbc.update("INSERT INTO payment VALUES (1)");
                payments.charge(false);
            });
            assertThat(output).doesNotContain(WARNING);

            orders.place(jdbc -> payments.charge(true));
            assertThat(output).contains(WARNING);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"xa.enabled=false", "services=orders", "xa.enabled=true"})
    void intentTryThatOnlyReadsIsNotReported(String mode, CapturedOutput output) {
        database.instance()
                .withPropertyValues("distlock.txn." + mode, "distlock.diagnostics.reject=tcc.*")
                .withUserConfiguration(Quotes.class, Orders.class)
                .run(context -> context.getBean(Orders.class).place(jdbc -> {
                    jdbc.update("INSERT INTO payment VALUES (1)");
                    context.getBean(Quotes.class).request();
                }));

        assertThat(database.jdbc().queryForList("SELECT id FROM payment", Integer.class))
                .containsExactly(1);
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void tryThatIsMarkedAsRollbackOnlyReportsARollback() {
        runner.run(context -> assertThatExceptionOfType(LocalTransactionException.class)
                .isThrownBy(() -> context.getBean(Orders.class)
                        .place(jdbc -> context.getBean(Stock.class).reserve()))
                .withMessageContaining("has rolled back"));
    }

    @TccParticipant(name = "payments", fence = Fence.INTENT)
    static class Payments {

        private final JdbcTemplate jdbc;

        Payments(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try(compensating = true)
        public void charge(boolean records) {
            if (records) {
                jdbc.update("INSERT INTO payment VALUES (2)");
            }
        }

        @Cancel
        public void refund(boolean records) {}
    }

    @TccParticipant(name = "quotes", fence = Fence.INTENT)
    static class Quotes {

        private final JdbcTemplate jdbc;

        Quotes(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try(compensating = true)
        @Transactional
        public void request() {
            jdbc.execute("SELECT id FROM payment");
            jdbc.execute("SELECT SIGN(id) FROM payment FOR UPDATE");
        }

        @Cancel
        public void withdraw() {}
    }

    @TccParticipant("stock")
    static class Stock {

        private final TransactionOperations transactions;

        Stock(TransactionOperations transactions) {
            this.transactions = transactions;
        }

        @Try(compensating = true)
        public void reserve() {
            transactions.executeWithoutResult(TransactionStatus::setRollbackOnly);
        }

        @Cancel
        public void release() {}
    }

    static class Orders {

        private final JdbcTemplate jdbc;

        Orders(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @DistributedTransaction
        @Transactional
        public void place(Consumer<JdbcTemplate> work) {
            work.accept(jdbc);
        }
    }
}
