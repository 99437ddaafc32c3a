package io.distlock.benchmarks.features;

import io.distlock.benchmarks.measure.Measurement;
import java.util.OptionalDouble;
import java.util.function.Function;

/**
 * One workload. Each side checks its result when it is closed.
 *
 * @param <G> the running servers and applications
 * @param target the ratio of distlock's throughput to the peer's that tuning aims at
 */
record Row<G>(
        String title,
        String peer,
        OptionalDouble target,
        Function<G, Measurement> baseline,
        Function<G, Measurement> distlock) {

    static <G> Row<G> of(
            String title, String peer, Function<G, Measurement> baseline, Function<G, Measurement> distlock) {
        return new Row<>(title, peer, OptionalDouble.empty(), baseline, distlock);
    }

    Row<G> withTarget(double ratio) {
        return new Row<>(title, peer, OptionalDouble.of(ratio), baseline, distlock);
    }
}
