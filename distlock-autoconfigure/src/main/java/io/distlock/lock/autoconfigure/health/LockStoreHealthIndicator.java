package io.distlock.lock.autoconfigure.health;

import io.distlock.concurrent.Waits;
import io.distlock.lock.engine.LocalLock;
import io.distlock.lock.engine.LockEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Asks one store for a sign of life, and shows what this process holds there. */
final class LockStoreHealthIndicator extends AbstractHealthIndicator {

    private static final int ANSWER_SECONDS_MAX = 5;

    private final String store;
    private final Supplier<LockEngine> engines;
    private final RenewalLog renewals;

    /** @param engines gives the engine of the store, and starts it if need be */
    LockStoreHealthIndicator(String store, Supplier<LockEngine> engines, RenewalLog renewals) {
        super("Lock store '%s' is unavailable".formatted(store));
        this.store = store;
        this.engines = engines;
        this.renewals = renewals;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) throws Exception {
        LockEngine engine = engines.get();
        List<LocalLock> locks = engine.locks();
        builder.withDetail("store", engine.store().name())
                .withDetail(
                        "held",
                        locks.stream().filter(lock -> lock.holder().isPresent()).count())
                .withDetail(
                        "waiters", locks.stream().mapToInt(LocalLock::waiters).sum());
        renewals.lastRenewal(store).ifPresent(at -> builder.withDetail("lastRenewal", at));
        renewals.lastFailure(store).ifPresent(failure -> builder.withDetail("lastRenewalFailure", failure.at())
                .withDetail("lastRenewalFailureLock", failure.key().id())
                .withDetail("lastRenewalFailureMessage", failure.message()));
        answer(engine.store().ping());
        builder.up();
        List<String> warnings = warnings(engine);
        if (!warnings.isEmpty()) {
            builder.withDetail("warnings", warnings);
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
