package io.distlock.lock.autoconfigure.handle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.memory.MemoryLockStore;
import jakarta.servlet.Filter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ScheduledTasksObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A lost handle that is never closed fails the request or run that has acquired it, and no later one on its thread. */
class DistlockHandleAutoConfigurationTests {

    private static final String[] PROPERTIES = {"distlock.store=store", "distlock.lease-time=1h"};
    private static final AutoConfigurations LOCKS = AutoConfigurations.of(
            DistlockAutoConfiguration.class,
            DistlockAdviceAutoConfiguration.class,
            DistlockTransactionAutoConfiguration.class,
            DistlockHandleAutoConfiguration.class);

    @Test
    void handleEndsWithItsRequest() {
        new WebApplicationContextRunner()
                .withConfiguration(LOCKS)
                .withPropertyValues(PROPERTIES)
                .withUserConfiguration(Infrastructure.class, Throttle.class)
                .run(context -> {
                    Throttle throttle = context.getBean(Throttle.class);
                    MockMvc mvc = MockMvcBuilders.standaloneSetup(throttle)
                            .addFilters(context.getBean(Filter.class))
                            .build();

                    mvc.perform(get("/"));
                    mvc.perform(get("/"));
                    try (LockHandle outer = throttle.lostHandle()) {
                        mvc.perform(get("/"));
                        mvc.perform(get("/"));
                    }

                    assertThat(throttle.commits).containsExactly(false, true, false, false);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handleEndsWithItsScheduledRun(boolean isObserved) {
        new ApplicationContextRunner()
                .withConfiguration(LOCKS)
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withConfiguration(
                        isObserved
                                ? AutoConfigurations.of(
                                        ObservationAutoConfiguration.class,
                                        ScheduledTasksObservationAutoConfiguration.class)
                                : AutoConfigurations.of())
                .withPropertyValues(PROPERTIES)
                .withUserConfiguration(Scheduling.class, Infrastructure.class, Throttle.class)
                .run(context -> {
                    Throttle throttle = context.getBean(Throttle.class);

                    await().atMost(TestTimeout.LIMIT).until(() -> throttle.commits.size() > 1);

                    assertThat(List.copyOf(throttle.commits)).startsWith(false, true);
                    assertThat(context).hasBean("taskScheduler").doesNotHaveBean(OpenHandlesFilter.class);
                });
    }

    @RestController
    static class Throttle {

        final List<Boolean> commits = new CopyOnWriteArrayList<>();

        private final LockManager locks;
        private final MemoryLockStore store;
        private final TransactionTemplate transaction;

        Throttle(LockManager locks, MemoryLockStore store, JdbcTransactionManager transactions) {
            this.locks = locks;
            this.store = store;
            this.transaction = new TransactionTemplate(transactions);
        }

        @GetMapping("/")
        @Scheduled(fixedDelay = 10)
        void work() {
            if (commits.isEmpty()) {
                lostHandle();
            }
            try {
                transaction.executeWithoutResult(status -> {});
                commits.add(true);
            } catch (LockLostException lost) {
                commits.add(false);
            }
        }

        LockHandle lostHandle() {
            LockHandle handle = locks.acquire(LockRequest.of("throttle"));
            store.forceRelease(handle.key(), handle.fencingToken());
            await().atMost(TestTimeout.LIMIT).pollDelay(Duration.ZERO).until(() -> !handle.isValid());
            return handle;
        }
    }

    @EnableScheduling
    static class Scheduling {}

    static class Infrastructure {

        @Bean
        MemoryLockStore store() {
            return MemoryLockStore.create();
        }

        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:tasks"));
        }
    }
}
