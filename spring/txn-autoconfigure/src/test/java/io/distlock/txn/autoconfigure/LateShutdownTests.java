package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.jdbc.DistributedTransactionJdbcAutoConfiguration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** An executor that finishes its tasks when it is destroyed. It is the first bean, so Spring destroys it last. */
@Tag("slow")
class LateShutdownTests {

    private final ThreadPoolTaskExecutor executor = executorAwaitingTermination();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionJdbcAutoConfiguration.class))
            .withBean(ThreadPoolTaskExecutor.class, () -> executor)
            .withBean(Job.class);

    @Test
    void taskBeginsItsTransaction() {
        runner.run(context -> {
            Job job = context.getBean(Job.class);
            CompletableFuture<Void> result = executor.submitCompletable(() -> {
                await().atMost(TestTimeout.LIMIT).until(executor.getThreadPoolExecutor()::isShutdown);
                job.run(() -> {});
            });

            context.close();

            assertThat(result).isCompleted();
        });
    }

    @Test
    void openTransactionStillEndsBeforeTheApplicationsConnectionsStop() {
        Phase aboveEngines = new Phase(TransactionEngines.PHASE + 1);
        Phase connections = new Phase(0);
        runner.withBean("above", Phase.class, () -> aboveEngines)
                .withBean("connections", Phase.class, () -> connections)
                .run(context -> {
                    Job job = context.getBean(Job.class);
                    CompletableFuture<Void> begun = new CompletableFuture<>();
                    Thread closer = Thread.currentThread();
                    CompletableFuture<Void> result = executor.submitCompletable(() -> job.run(() -> {
                        begun.complete(null);
                        await().atMost(TestTimeout.LIMIT)
                                .until(() ->
                                        !aboveEngines.isRunning() && closer.getState() == Thread.State.TIMED_WAITING);
                        assertThat(connections.isRunning()).isTrue();
                    }));
                    assertThat(begun).succeedsWithin(TestTimeout.LIMIT);

                    context.close();

                    assertThat(result).isCompleted();
                });
    }

    private static ThreadPoolTaskExecutor executorAwaitingTermination() {
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setWaitForTasksToCompleteOnShutdown(true);
        executor.setAwaitTerminationMillis(TestTimeout.LIMIT.toMillis());
        return executor;
    }

    static class Job {

        @DistributedTransaction
        public void run(Runnable work) {
            work.run();
        }
    }

    private static final class Phase implements SmartLifecycle {

        private final int phase;
        private final AtomicBoolean running = new AtomicBoolean();

        Phase(int phase) {
            this.phase = phase;
        }

        @Override
        public void start() {
            running.set(true);
        }

        @Override
        public void stop() {
            running.set(false);
        }

        @Override
        public boolean isRunning() {
            return running.get();
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }
}
