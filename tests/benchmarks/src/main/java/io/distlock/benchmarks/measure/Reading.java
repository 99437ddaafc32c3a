package io.distlock.benchmarks.measure;

import java.time.Duration;

/**
 * What one contender did in one round.
 *
 * @param figure what is compared
 * @param turns how often the work was done
 * @param spread turns of the busiest client to those of the slowest, 1 for a single client
 * @param longestWait zero if it was not measured
 */
public record Reading(double figure, long turns, double spread, Duration longestWait) {

    public Reading(double figure, long turns, double spread) {
        this(figure, turns, spread, Duration.ZERO);
    }

    public Reading withLongestWait(Duration longestWait) {
        return new Reading(figure, turns, spread, longestWait);
    }
}
