package io.distlock.lock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.InvalidLockKeyException;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.VersionManager;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.engine.PlainLockManager;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Locks beside what an application, or its test, brings along. */
class BeansOfTheApplicationTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockAdviceAutoConfiguration.class))
            .withPropertyValues("distlock.store=memory")
            .withBean(Stock.class);

    @Test
    void managersHaveTheirUsualNames() {
        runner.run(context -> assertThat(context)
                .hasBean("lockManager")
                .hasBean("versionManager")
                .hasSingleBean(LockManager.class)
                .hasSingleBean(VersionManager.class));
    }

    @Test
    void otherBeansMayHaveTheseNames() {
        runner.withBean("lockManager", Stock.class)
                .withBean("versionManager", Stock.class)
                .run(context -> {
                    assertThat(context).hasSingleBean(LockManager.class).hasSingleBean(VersionManager.class);
                    assertThat(context.getBean("lockManager", Stock.class).take("sku"))
                            .isEqualTo("sku");
                });
    }

    @Test
    void methodsRunBesideAMockThatWasTaughtNothing() {
        LockManager mock = mock(LockManager.class);
        withManager(mock).run(context -> {
            Stock stock = context.getBean(Stock.class);

            assertThat(stock.take("sku")).isEqualTo("sku");
            assertThat(stock.takeLater("sku"))
                    .succeedsWithin(1, TimeUnit.MINUTES)
                    .isEqualTo("sku");
            verify(mock).acquire(any());
        });
    }

    @Test
    void whatAMockWasTaughtHolds() {
        LockManager mock = mock(LockManager.class);
        when(mock.acquire(any())).thenThrow(new LockNotAcquiredException("taught"));
        withManager(mock).run(context -> assertThatThrownBy(
                        () -> context.getBean(Stock.class).take("sku"))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessage("taught"));
    }

    @Test
    void managerWithoutAnswerIsNoReasonToRun() {
        withManager(new SilentLockManager()).run(context -> assertThatThrownBy(
                        () -> context.getBean(Stock.class).take("sku"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("returned no result"));
    }

    private ApplicationContextRunner withManager(LockManager manager) {
        return runner.withBean(LockManager.class, () -> manager);
    }

    @Test
    void badKeyOfARequestHasAnExceptionOfItsOwn() {
        runner.run(context -> {
            Stock stock = context.getBean(Stock.class);

            for (String key : new String[] {null, "", "x".repeat(10_001), "\ud800"}) {
                assertThatThrownBy(() -> stock.take(key)).isInstanceOf(InvalidLockKeyException.class);
            }
        });
    }

    /** As a mistake of an application in production. */
    @SuppressWarnings("NullAway")
    private static final class SilentLockManager implements PlainLockManager {

        @Override
        public Optional<LockHandle> tryAcquire(LockRequest request) {
            return null;
        }

        @Override
        public boolean isLocked(LockKey key) {
            return false;
        }

        @Override
        public LockHandle acquire(LockRequest request) {
            return null;
        }

        @Override
        public CompletionStage<LockHandle> acquireAsync(LockRequest request) {
            return null;
        }
    }

    static class Stock {

        @DistributedLock(name = "stock", key = "#sku")
        public String take(String sku) {
            return sku;
        }

        @DistributedLock(name = "stock", key = "#sku")
        public CompletableFuture<String> takeLater(String sku) {
            return CompletableFuture.completedFuture(sku);
        }
    }
}
