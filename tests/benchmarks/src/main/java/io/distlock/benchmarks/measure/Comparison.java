package io.distlock.benchmarks.measure;

import io.distlock.benchmarks.measure.Figures.Round;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets contenders work in turns, round by round, so that whatever else the machine does meets all of them.
 *
 * @param length of the turn of one contender in one round
 * @param warmUp of each contender before the first round, at most: less where it has done enough for the compiler
 * @param daemon process id of a server that is no child of this process, or 0
 * @param only part of the titles that are run
 */
public record Comparison(int rounds, Duration length, Duration warmUp, long daemon, String only, Report report) {

    /** The name of the contender that is compared with the peers. */
    public static final String DISTLOCK = "distlock";

    private static final long COMPILED_AFTER = 100_000;

    public static Comparison defaults() {
        return new Comparison(7, Duration.ofSeconds(2), Duration.ofSeconds(12), 0, "", new Report("all", List.of()));
    }

    public Comparison withRounds(int rounds) {
        return new Comparison(rounds, length, warmUp, daemon, only, report);
    }

    /** A turn of so many seconds, and at most six times that to warm up. */
    public Comparison withSeconds(int seconds) {
        return new Comparison(
                rounds, Duration.ofSeconds(seconds), Duration.ofSeconds(6L * seconds), daemon, only, report);
    }

    /** Divides the same time into more rounds with shorter turns. */
    public Comparison inTurnsOf(Duration turn) {
        return new Comparison(rounds * Math.toIntExact(length.dividedBy(turn)), turn, warmUp, daemon, only, report);
    }

    public Comparison withWarmUp(Duration warmUp) {
        return new Comparison(rounds, length, warmUp, daemon, only, report);
    }

    public Comparison withDaemon(long pid) {
        return new Comparison(rounds, length, warmUp, pid, only, report);
    }

    public Comparison withOnly(String part) {
        return new Comparison(rounds, length, warmUp, daemon, part, report);
    }

    public Comparison reportingTo(String name) {
        return new Comparison(rounds, length, warmUp, daemon, only, new Report(name, List.of()));
    }

    /** Starts a report that also gives the ratio of {@link #DISTLOCK} to each of these contenders. */
    public Comparison withPeers(String... peers) {
        return new Comparison(rounds, length, warmUp, daemon, only, report.withPeers(List.of(peers)));
    }

    /** Whether this contender is {@link #DISTLOCK} or one of its peers. */
    public boolean comparesDirectly(String contender) {
        return contender.equals(DISTLOCK) || report.isPeer(contender);
    }

    public boolean includes(String title) {
        return title.contains(only);
    }

    /**
     * Runs all rounds and reports them.
     *
     * @param unit of the figures
     * @param contenders by name, the first of which is the measure of the others
     */
    public void run(String title, String unit, Map<String, Measurement> contenders) throws Exception {
        for (Map.Entry<String, Measurement> contender : contenders.entrySet()) {
            report.progress("%s: %s warms up", title, contender.getKey());
            warmUp(contender.getValue());
        }
        measure(title, unit, contenders);
    }

    /** As {@link #run}, but warms up {@linkplain JitWarmUp until the JIT compiler is idle}. */
    public void runWhenCompiled(String title, String unit, Map<String, Measurement> contenders) throws Exception {
        JitWarmUp.run(this, contenders.values());
        measure(title, unit, contenders);
    }

    private void measure(String title, String unit, Map<String, Measurement> contenders) throws Exception {
        report.add(title, unit, takeTurns(title, unit, contenders));
    }

    Map<String, Figures> takeTurns(String title, String unit, Map<String, Measurement> contenders) throws Exception {
        Map<String, Figures> figures = new LinkedHashMap<>();
        for (int round = 1; round <= rounds; round++) {
            for (Map.Entry<String, Measurement> contender : contenders.entrySet()) {
                CpuTime before = CpuTime.now(daemon);
                long allocatedBefore = Allocation.totalBytes();
                Reading reading = contender.getValue().take(length);
                long allocated = Allocation.totalBytes() - allocatedBefore;
                CpuTime cpu = CpuTime.now(daemon).minus(before);
                figures.computeIfAbsent(contender.getKey(), first -> new Figures())
                        .add(new Round(reading, cpu, allocated));
                report.progress(
                        "%s: round %d of %d, %s: %.0f %s",
                        title, round, rounds, contender.getKey(), reading.figure(), unit);
            }
        }
        return figures;
    }

    private void warmUp(Measurement contender) throws Exception {
        long turns = 0;
        for (Duration left = warmUp; turns < COMPILED_AFTER && left.compareTo(Duration.ZERO) > 0; ) {
            turns += contender.take(length).turns();
            left = left.minus(length);
        }
    }
}
