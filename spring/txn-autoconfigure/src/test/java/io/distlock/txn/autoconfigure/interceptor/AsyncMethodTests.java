package io.distlock.txn.autoconfigure.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.RecordingParticipant;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

class AsyncMethodTests {

    private final RecordingParticipant stock = new RecordingParticipant("stock");
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class, DistributedTransactionAdviceAutoConfiguration.class))
            .withBean(RecordingParticipant.class, () -> stock)
            .withUserConfiguration(AsyncEnabled.class, Orders.class)
            .withPropertyValues("distlock.txn.log.memory.allowed=true");

    @Test
    void completedFutureCommits() {
        run(orders -> assertThat(orders.place(CompletableFuture.completedFuture("placed")))
                .succeedsWithin(TestTimeout.LIMIT)
                .isEqualTo("placed"));

        assertThat(stock.calls).containsExactly("prepare", "commit");
    }

    @Test
    void failedFutureRollsBackWithAnyException() {
        run(orders -> {
            assertFails(orders.place(CompletableFuture.failedFuture(new IllegalStateException("no"))), "no");
            assertFails(orders.place(CompletableFuture.failedFuture(new IOException("checked"))), "checked");
        });

        assertThat(stock.calls).containsExactly("rollback", "rollback");
    }

    @Test
    void closestRuleDecidesForAFailedFuture() {
        run(orders -> {
            assertFails(orders.withRules(CompletableFuture.failedFuture(new IOException("undone"))), "undone");
            assertFails(orders.withRules(CompletableFuture.failedFuture(new IllegalStateException("kept"))), "kept");
        });

        assertThat(stock.calls).containsExactly("rollback", "prepare", "commit");
    }

    @Test
    void cancelledFutureRollsBackDespiteRules() {
        CompletableFuture<String> cancelled = new CompletableFuture<>();
        cancelled.cancel(false);

        run(orders -> assertFails(orders.withRules(cancelled), "CancellationException"));

        assertThat(stock.calls).containsExactly("rollback");
    }

    @Test
    void incompleteFutureRollsBackDespiteRules() {
        run(orders ->
                assertFails(orders.withRules(new CompletableFuture<>()), TransactionProblem.INCOMPLETE_FUTURE.tag()));

        assertThat(stock.calls).containsExactly("rollback");
    }

    private void run(Consumer<Orders> test) {
        runner.run(context -> test.accept(context.getBean(Orders.class)));
    }

    private static void assertFails(Future<String> result, String message) {
        assertThat(result).failsWithin(TestTimeout.LIMIT).withThrowableThat().withMessageContaining(message);
    }

    @EnableAsync
    static class AsyncEnabled {}

    static class Orders {

        private final TransactionCoordinator coordinator;
        private final RecordingParticipant stock;

        Orders(TransactionCoordinator coordinator, RecordingParticipant stock) {
            this.coordinator = coordinator;
            this.stock = stock;
        }

        @Async
        @DistributedTransaction
        CompletableFuture<String> place(CompletableFuture<String> result) {
            stock.work(coordinator);
            return result;
        }

        @Async
        @DistributedTransaction(noRollbackFor = Exception.class, rollbackFor = IOException.class)
        Future<String> withRules(Future<String> result) {
            stock.work(coordinator);
            return result;
        }
    }
}
