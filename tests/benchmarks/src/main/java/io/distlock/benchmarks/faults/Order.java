package io.distlock.benchmarks.faults;

import java.time.Duration;
import java.util.Optional;

/**
 * An order as its customer saw it.
 *
 * @param soldAtNanos when the service began to process it under the lock, or empty if the order failed
 */
record Order(String id, Duration responseTime, Optional<Long> soldAtNanos) {

    boolean succeeded() {
        return soldAtNanos.isPresent();
    }
}
