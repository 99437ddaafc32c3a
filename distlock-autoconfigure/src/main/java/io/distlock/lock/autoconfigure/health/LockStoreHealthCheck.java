package io.distlock.lock.autoconfigure.health;

import io.distlock.concurrent.Waits;
import io.distlock.lock.engine.LocalLock;
import io.distlock.lock.engine.LockEngine;
import io.distlock.spring.health.HealthCheck;
import io.distlock.spring.health.HealthReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Pings one store, and reports the locks that this process holds in it.
 *
 * @param engines supplies the store's engine, starting it if necessary
 */
record LockStoreHealthCheck(String store, Supplier<LockEngine> engines, RenewalLog renewals, HealthTimes times)
        implements HealthCheck {

    private static final int ANSWER_SECONDS_MAX = 5;

    @Override
    public String failureMessage() {
        return "Lock store '%s' is unavailable".formatted(store);
    }

    @Override
    public void run(HealthReport report) throws Exception {
        LockEngine engine = engines.get();
        List<LocalLock> locks = engine.locks();
        report.withDetail("store", engine.store().name())
                .withDetail(
                        "held",
                        locks.stream().filter(lock -> lock.holder().isPresent()).count())
                .withDetail(
                        "waiters", locks.stream().mapToInt(LocalLock::waiters).sum());
        renewals.lastRenewal(store).ifPresent(at -> report.withDetail("lastRenewal", times.toDetail(at)));
        renewals.lastFailure(store)
                .ifPresent(failure -> report.withDetail("lastRenewalFailure", times.toDetail(failure.at()))
                        .withDetail("lastRenewalFailureLock", failure.key().id())
                        .withDetail("lastRenewalFailureMessage", failure.message()));
        answer(engine.store().ping());
        report.up();
        List<String> warnings = warnings(engine);
        if (!warnings.isEmpty()) {
            report.withDetail("warnings", warnings);
        }
    }

    /** What is wrong with the set-up of the servers; none if they do not tell, as locks work all the same. */
    private static List<String> warnings(LockEngine engine) throws InterruptedException {
        try {
            return answer(engine.store().warnings());
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            return List.of();
        }
    }

    private static <T> T answer(CompletionStage<T> asked) throws Exception {
        try {
            return Waits.get(asked, Duration.ofSeconds(ANSWER_SECONDS_MAX));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw e;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }
}
