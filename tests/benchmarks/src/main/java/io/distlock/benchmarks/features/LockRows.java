package io.distlock.benchmarks.features;

import io.distlock.benchmarks.lock.LockClient;
import io.distlock.benchmarks.measure.Measurement;
import java.util.function.Function;

/**
 * Builds the rows in which two lock clients run the same sections.
 *
 * @param <G> the running servers and applications
 */
record LockRows<G>(String feature, String peer, Function<G, LockClient> baseline, Function<G, LockClient> distlock) {

    static final int THREADS = 16;

    Row<G> oneThread() {
        return row(", 1 thread", locks -> Calls.onOwnKeys(1, locks));
    }

    Row<G> ownKeys() {
        return row(", %d threads".formatted(THREADS), locks -> Calls.onOwnKeys(THREADS, locks));
    }

    Row<G> oneKey(int holdersMax) {
        return row(", %d threads on one key".formatted(THREADS), locks -> Calls.onOneKey(THREADS, holdersMax, locks));
    }

    private Row<G> row(String load, Function<LockClient, Measurement> calls) {
        return Row.of(feature + load, peer, baseline.andThen(calls), distlock.andThen(calls));
    }
}
