package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** The TCC steps of an idempotent method must not commit without its record, also without a list of services or JTA. */
@Tag("slow")
class IdempotentStepsTests {

    private final ServiceDatabase database =
            new ServiceDatabase("h2", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final ApplicationContextRunner runner = database.instance()
            .withPropertyValues("distlock.txn.idempotency.enabled=true", "distlock.txn.http.enabled=false")
            .withUserConfiguration(Stock.class, Orders.class);

    @BeforeEach
    void createTable() {
        database.jdbc().execute("CREATE TABLE reserved (id VARCHAR(50))");
    }

    @Test
    void checkedExceptionThatRollsBackTheRecordCancelsTheStep() {
        runner.run(context -> {
            assertThat(catchThrowable(() -> context.getBean(Orders.class).decline("a")))
                    .isNotNull();

            assertNothingCommitted();
        });
    }

    @Test
    void rollbackToASavepointAfterAStepRollsEverythingBack() {
        runner.run(context -> {
            Orders orders = context.getBean(Orders.class);

            Throwable failure = catchThrowable(() -> orders.inTransaction(() ->
                    assertThat(catchThrowable(() -> orders.failNested("a"))).hasMessage("declined")));

            assertThat(failure).isInstanceOf(UnexpectedRollbackException.class);
            assertNothingCommitted();
        });
    }

    private void assertNothingCommitted() {
        assertThat(database.jdbc().queryForList("SELECT * FROM distlock_txn_request"))
                .isEmpty();
        assertThat(database.jdbc().queryForList("SELECT * FROM reserved")).isEmpty();
    }

    @TccParticipant(name = "stock")
    static class Stock {

        private final JdbcTemplate jdbc;

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try(compensating = true)
        public void reserve(String id) {
            jdbc.update("INSERT INTO reserved VALUES (?)", id);
        }

        @Cancel
        public void release(String id) {
            jdbc.update("DELETE FROM reserved WHERE id = ?", id);
        }
    }

    static class Orders {

        private final Stock stock;

        Orders(Stock stock) {
            this.stock = stock;
        }

        @DistributedTransaction
        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @Idempotent(key = "#id")
        @DistributedTransaction
        @Transactional(rollbackFor = Exception.class)
        public void decline(String id) throws IOException {
            stock.reserve(id);
            throw new IOException("declined");
        }

        @Idempotent(key = "#id")
        @Transactional(propagation = Propagation.NESTED)
        public void failNested(String id) {
            stock.reserve(id);
            throw new IllegalStateException("declined");
        }
    }
}
