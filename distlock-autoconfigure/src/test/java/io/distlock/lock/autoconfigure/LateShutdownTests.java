package io.distlock.lock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.jdbc.DistlockJdbcAutoConfiguration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Executors that finish their tasks when they are destroyed. Spring destroys one that is the first bean last. */
@Tag("slow")
class LateShutdownTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistlockAutoConfiguration.class,
                    DistlockJdbcAutoConfiguration.class,
                    DistlockAdviceAutoConfiguration.class))
            .withPropertyValues("distlock.store=memory", "distlock.wait-time=1m");

    @Test
    void queuedTaskAcquiresItsLock() {
        ThreadPoolTaskExecutor executor = executorAwaitingTermination();

        assertLocksAtShutdown(
                runner.withBean(ThreadPoolTaskExecutor.class, () -> executor),
                executor,
                () -> executor.getThreadPoolExecutor().isShutdown());
    }

    /** The pending trigger must be cancelled before the scheduler awaits termination. */
    @Test
    void scheduledJobAcquiresItsLock() {
        AtomicReference<ThreadPoolTaskScheduler> scheduler = new AtomicReference<>();

        assertLocksAtShutdown(
                runner.withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                        .withUserConfiguration(PendingTrigger.class)
                        .withPropertyValues(
                                "spring.task.scheduling.shutdown.await-termination=true",
                                "spring.task.scheduling.shutdown.await-termination-period="
                                        + TestTimeout.LIMIT.toMillis())
                        .withBean(ThreadPoolTaskSchedulerCustomizer.class, () -> scheduler::set),
                job -> scheduler.get().execute(job),
                () -> scheduler.get().getScheduledExecutor().isShutdown());
        assertThat(scheduler.get().getScheduledExecutor().isTerminated()).isTrue();
    }

    /** The type of executor that Spring Boot uses for virtual threads. */
    @Test
    void taskOnItsOwnThreadAcquiresItsLock() {
        AtomicBoolean closing = new AtomicBoolean();
        @SuppressWarnings("serial")
        SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor() {
            @Override
            public void close() {
                closing.set(true);
                super.close();
            }
        };
        executor.setTaskTerminationTimeout(TestTimeout.LIMIT.toMillis());

        assertLocksAtShutdown(runner.withBean(SimpleAsyncTaskExecutor.class, () -> executor), executor, closing::get);
    }

    @Test
    void dataSourceOfTheStoreOutlivesTheExecutor() {
        ThreadPoolTaskExecutor executor = executorAwaitingTermination();
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:lateshutdown");

        assertLocksAtShutdown(
                runner.withBean(ThreadPoolTaskExecutor.class, () -> executor)
                        .withBean(
                                "locks",
                                HikariDataSource.class,
                                () -> pool,
                                definition -> definition.setAutowireCandidate(false))
                        .withPropertyValues("distlock.store=jdbc", "distlock.jdbc.data-source=locks"),
                executor,
                () -> executor.getThreadPoolExecutor().isShutdown());
        assertThat(pool.isClosed()).isTrue();
    }

    @Test
    void otherBeansKeepTheirOrderOfDestruction() throws Exception {
        ThreadPoolTaskExecutor executor = executorAwaitingTermination();
        List<Boolean> executorWasShutDown = new CopyOnWriteArrayList<>();
        DisposableBean earlier = mock();
        DisposableBean later = mock();
        for (DisposableBean bean : List.of(earlier, later)) {
            doAnswer(call -> executorWasShutDown.add(
                            executor.getThreadPoolExecutor().isShutdown()))
                    .when(bean)
                    .destroy();
        }

        runner.withBean("earlier", DisposableBean.class, () -> earlier)
                .withBean(ThreadPoolTaskExecutor.class, () -> executor)
                .withBean("later", DisposableBean.class, () -> later)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(executorWasShutDown).containsExactly(false, true);
    }

    /** The task makes the application's first locked call, so the store's engine starts during the shutdown. */
    static void assertLocksAtShutdown(
            ApplicationContextRunner application, Executor executor, BooleanSupplier isBeingDestroyed) {
        application.withBean(Job.class).run(context -> {
            Job job = context.getBean(Job.class);
            LockManager locks = context.getBean(LockManager.class);
            CompletableFuture<Void> started = new CompletableFuture<>();
            CompletableFuture<String> result = CompletableFuture.supplyAsync(
                    () -> {
                        started.complete(null);
                        await().atMost(TestTimeout.LIMIT).until(isBeingDestroyed::getAsBoolean);
                        return job.process("first") + " " + job.process("second");
                    },
                    executor);
            assertThat(started).succeedsWithin(TestTimeout.LIMIT);

            context.close();

            assertThat(result).isCompletedWithValue("first second");
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> locks.acquire(LockRequest.of("row")))
                    .withMessageContainingAll("ContextClosedEvent", "SmartLifecycle");
        });
    }

    static ThreadPoolTaskExecutor executorAwaitingTermination() {
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setWaitForTasksToCompleteOnShutdown(true);
        executor.setAwaitTerminationMillis(TestTimeout.LIMIT.toMillis());
        return executor;
    }

    @EnableScheduling
    static class PendingTrigger {

        @Scheduled(initialDelayString = "1d")
        void tomorrow() {}
    }

    static class Job {

        @DistributedLock(name = "row", key = "#row")
        public String process(String row) {
            return row;
        }
    }
}
