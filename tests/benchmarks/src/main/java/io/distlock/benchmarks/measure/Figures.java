package io.distlock.benchmarks.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** What was measured of one contender, round by round. Confined to one thread. */
final class Figures {

    /** One round: what was done, and what it cost. */
    record Round(Reading reading, CpuTime cpu, long allocatedBytes) {

        double figure() {
            return reading.figure();
        }

        double spread() {
            return reading.spread();
        }

        double clientMicros() {
            return cpu.client().toNanos() / 1e3 / Math.max(1, reading.turns());
        }

        double kilobytes() {
            return allocatedBytes / 1e3 / Math.max(1, reading.turns());
        }

        double serverMicros() {
            return cpu.servers().toNanos() / 1e3 / Math.max(1, reading.turns());
        }
    }

    private final List<Round> rounds = new ArrayList<>();

    void add(Round round) {
        rounds.add(round);
    }

    List<Round> rounds() {
        return rounds;
    }

    double median(ToDoubleFunction<Round> value) {
        return sorted(rounds.stream().map(value::applyAsDouble).toList()).get(rounds.size() / 2);
    }

    /** The mean of a cost over all operations. Short rounds have no useful median, because CPU time advances in steps of 10 ms. */
    double meanPerTurn(ToDoubleFunction<Round> cost) {
        double total = rounds.stream()
                .mapToDouble(
                        round -> cost.applyAsDouble(round) * round.reading().turns())
                .sum();
        return total
                / Math.max(
                        1,
                        rounds.stream()
                                .mapToLong(round -> round.reading().turns())
                                .sum());
    }

    /** The median of the ratios of the rounds, with the lowest and the highest. */
    String ratioTo(Figures base) {
        List<Double> ratios = sorted(IntStream.range(0, rounds.size())
                .mapToObj(i -> figure(i) / base.figure(i))
                .toList());
        return String.format(
                Locale.ROOT,
                "%.2f (%.2f to %.2f)",
                ratios.get(ratios.size() / 2),
                ratios.get(0),
                ratios.get(ratios.size() - 1));
    }

    private double figure(int round) {
        return rounds.get(round).figure();
    }

    private static List<Double> sorted(List<Double> values) {
        return values.stream().sorted().toList();
    }
}
