package io.distlock.lock.autoconfigure.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.FakeLockManager;
import io.distlock.lock.autoconfigure.FakeLockStore;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.spring.health.ChecksContributor;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class DistlockHealthContributorAutoConfigurationTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistlockAutoConfiguration.class, DistlockHealthContributorAutoConfiguration.class))
            .withUserConfiguration(OwnStore.class);

    @Test
    void defaultStoreIsUnknownUntilALockIsAskedFor() {
        runner.run(context -> {
            ChecksContributor contributor = context.getBean(ChecksContributor.class);

            assertThat(health(contributor).getStatus()).isEqualTo(Status.UNKNOWN);
            assertThat(context.getBean(LockEngines.class).started()).isEmpty();

            context.getBean(LockManager.class).acquire(LockRequest.of("job")).close();

            assertThat(health(contributor).getStatus()).isSameAs(Status.UP);
        });
    }

    @Test
    void storeThatTheApplicationCannotUseHasNoHealth() {
        runner.withBean(LockManager.class, () -> new FakeLockManager())
                .run(context -> assertThat(context.getBean(ChecksContributor.class).stream())
                        .isEmpty());
    }

    @Test
    void storeOfAnAnnotationHasHealthFromTheStartOn() {
        runner.withConfiguration(AutoConfigurations.of(DistlockAdviceAutoConfiguration.class))
                .withBean(Job.class)
                .run(context -> {
                    assertThat(context.getBean(LockEngines.class).started()).isEmpty();
                    context.getBean(FakeLockStore.class).breakDown();

                    Health health = health(context.getBean(ChecksContributor.class));

                    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                });
    }

    @Test
    void usedStoreIsUpWithDetails() {
        runner.run(context -> {
            ChecksContributor contributor = context.getBean(ChecksContributor.class);
            try (LockHandle lock = context.getBean(LockManager.class).acquire(LockRequest.of("job"))) {
                Health health = health(contributor);

                assertThat(health.getStatus()).isEqualTo(Status.UP);
                assertThat(health.getDetails())
                        .containsEntry("store", "memory")
                        .containsEntry("held", 1L)
                        .containsEntry("waiters", 0);
            }
        });
    }

    @Test
    void storeThatDoesNotAnswerIsDown() {
        runner.run(context -> {
            context.getBean(LockManager.class).acquire(LockRequest.of("job")).close();
            context.getBean(FakeLockStore.class).breakDown();

            Health health = health(context.getBean(ChecksContributor.class));

            assertThat(health.getStatus()).isEqualTo(Status.DOWN);
            assertThat(health.getDetails().get("error").toString()).contains("the fake is broken");
        });
    }

    @Test
    void lastFailureOfARenewalIsShown() {
        runner.run(context -> {
            context.getBean(LockManager.class).acquire(LockRequest.of("job")).close();
            context.getBean(RenewalLog.class)
                    .listener("vault")
                    .orElseThrow()
                    .onRenewalFailed(LockKey.of("job"), new IllegalStateException("late"));

            assertThat(health(context.getBean(ChecksContributor.class)).getDetails())
                    .containsEntry("lastRenewalFailureLock", "job")
                    .containsKey("lastRenewalFailure");
        });
    }

    @Test
    void switchTurnsItOff() {
        runner.withPropertyValues("management.health.distlock.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(ChecksContributor.class));
    }

    @Test
    void contributorOfTheApplicationWins() {
        runner.withBean(
                        "distlockHealthIndicator",
                        HealthIndicator.class,
                        () -> () -> Health.up().build())
                .run(context -> assertThat(context).doesNotHaveBean(ChecksContributor.class));
    }

    @Test
    void withoutHealthTheRestWorks() {
        runner.withClassLoader(new FilteredClassLoader(HealthContributor.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("distlockHealthContributor"));
    }

    private static Health health(ChecksContributor contributor) {
        return ((HealthIndicator) contributor.getContributor("vault")).health();
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnStore {
        @Bean
        FakeLockStore vault() {
            return new FakeLockStore();
        }
    }

    static class Job {
        @DistributedLock("job")
        public void run() {}
    }
}
