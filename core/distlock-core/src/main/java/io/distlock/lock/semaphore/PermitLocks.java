package io.distlock.lock.semaphore;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The locks of a semaphore: one for each permit, and the gate, which puts waiting calls in order. Their keys have an empty part, which no
 * key of a user has.
 */
final class PermitLocks {

    private static final String FAMILY = "semaphore";

    /** How long a dead process keeps the others waiting. If a living one loses the gate, only the order suffers. */
    private static final Duration GATE_LEASE_MAX = Duration.ofSeconds(3);

    private final LockKey semaphore;
    private final LockRequest template;
    private final int permits;

    PermitLocks(LockRequest template, int permits) {
        this.semaphore = template.key();
        this.template = template;
        this.permits = permits;
        permit(permits - 1, Duration.ZERO); // checks the length of the key
        gate(Duration.ZERO);
    }

    /** All numbers in random order. */
    int[] shuffled(SemaphoreRuntime runtime) {
        int[] numbers = new int[permits];
        for (int i = 1; i < permits; i++) {
            int place = runtime.random().nextInt(i + 1);
            numbers[i] = numbers[place];
            numbers[place] = i;
        }
        return numbers;
    }

    LockRequest permit(int number, Duration wait) {
        return new LockRequest(
                List.of(key(Integer.toString(number))),
                template.mode(),
                Optional.of(wait),
                template.leaseTime(),
                template.minHoldTime(),
                template.maxHoldTime(),
                Optional.empty(),
                Optional.empty());
    }

    LockRequest gate(Duration wait) {
        Duration lease = template.leaseTime()
                .filter(shorter -> shorter.compareTo(GATE_LEASE_MAX) < 0)
                .orElse(GATE_LEASE_MAX);
        return LockRequest.of(key("gate")).withWaitTime(wait).withLeaseTime(lease);
    }

    private LockKey key(String last) {
        return new LockKey(FAMILY, semaphore.id() + "::" + last);
    }
}
