package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.TransactionId;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how long a transaction waits for a row lock. No database detects a deadlock across services, and with equal limits both
 * transactions would time out. Immutable.
 *
 * @param max the value of {@code distlock.txn.lock-wait}
 */
public record LockWaitLimit(@Nullable Duration max) {

    /** Between half and all of the maximum. The ID is the seed, so a transaction has the same limit in every service. */
    public Optional<Duration> of(TransactionId transaction) {
        if (max == null) {
            return Optional.empty();
        }
        long millis = max.toMillis();
        SplittableRandom random = new SplittableRandom(transaction.toString().hashCode());
        return Optional.of(Duration.ofMillis(random.nextLong((millis + 1) / 2, millis + 1)));
    }
}
