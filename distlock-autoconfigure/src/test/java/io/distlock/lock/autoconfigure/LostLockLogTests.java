package io.distlock.lock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.engine.EngineRuntime;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.engine.LockEngineOptions;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.spi.ForwardingLockStore;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** What the log says of a lock that is about to be lost, and then is. */
@ExtendWith(OutputCaptureExtension.class)
class LostLockLogTests {

    private static final Duration LEASE = Duration.ofMillis(300);
    private static final LockRequest NIGHTLY = LockRequest.of("nightly").withLeaseTime(LEASE);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong clockNanos = new AtomicLong();

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(DistlockAutoConfiguration.class));

    @AfterEach
    void stopTimer() {
        timer.shutdownNow();
    }

    /** The manual clock prevents the lease from expiring before a renewal has failed. */
    @Test
    void firstFailureIsAWarningAndTheLossSaysWhy(CapturedOutput output) {
        runner.withPropertyValues("distlock.store=memory").run(context -> {
            LockEngineOptions options = LockEngineOptions.defaults()
                    .withListener(context.getBean(LockLostEventPublisher.class)
                            .listener("full")
                            .orElseThrow());
            EngineRuntime runtime =
                    new EngineRuntime(timer, clockNanos::get, InstantSource.system(), Runnable::run, new Random(1));
            FullStore store = new FullStore();
            try (LockEngine engine = LockEngine.start(store, options, runtime)) {
                LockHandle held = engine.acquire(NIGHTLY);

                clockNanos.set(LEASE.toNanos() / 2);
                awaitOutput(output, "was not renewed");
                timer.submit(() -> {}).get(); // the retry is scheduled before the clock advances
                clockNanos.set(LEASE.toNanos() * 4 / 5);
                Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> store.renewals.get() > 1);
                clockNanos.set(LEASE.toNanos());
                awaitOutput(output, "Lock 'nightly' of store 'full'");

                assertThat(held.isValid()).isFalse();
            }
            assertThat(output).containsOnlyOnce("was not renewed");
            assertThat(output)
                    .containsPattern(
                            "WARN.*Lock 'nightly' was not renewed by store 'memory'; it remains valid until 20\\d\\d-.*: OOM")
                    .containsPattern(
                            "WARN.*Lock 'nightly' of store 'full' .* was lost after \\d+ ms: .*not be renewed: OOM");
        });
    }

    @Test
    void autoConfiguredEngineLogsTheLossWithTheNameOfItsStore(CapturedOutput output) {
        runner.withBean("full", LockStore.class, FullStore::new).run(context -> {
            LockHandle held = context.getBean(LockManager.class).acquire(NIGHTLY.withWaitTime(TestTimeout.LIMIT));

            awaitOutput(output, "Lock 'nightly' of store 'full'");

            assertThat(held.isValid()).isFalse();
        });
    }

    private static void awaitOutput(CapturedOutput output, String text) {
        Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> output.getOut().contains(text));
    }

    private static final class FullStore extends ForwardingLockStore {

        private final AtomicInteger renewals = new AtomicInteger();

        FullStore() {
            super(MemoryLockStore.create());
        }

        @Override
        public CompletionStage<List<RenewalResult>> renew(List<Renewal> batch) {
            renewals.incrementAndGet();
            return CompletableFuture.failedFuture(new LockStoreException("OOM command not allowed"));
        }
    }
}
