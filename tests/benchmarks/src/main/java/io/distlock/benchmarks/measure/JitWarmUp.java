package io.distlock.benchmarks.measure;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collection;

/**
 * Runs work until the JIT compiler has finished with it. Start with a light load: under full load on a small machine, the
 * compiler gets so little CPU time that it needs many minutes, and a measurement then mostly compares amounts of unoptimized code.
 */
public final class JitWarmUp {

    private static final double IDLE_SHARE = 0.1;

    /** The JVM counts a compilation only when it ends, so a shorter window mistakes a long one for idleness. */
    private static final Duration WINDOW = Duration.ofSeconds(3);

    private JitWarmUp() {}

    /** Gives the contenders turns until compilation takes less than a tenth of the time, or each has had the comparison's warm-up time. */
    public static void run(Comparison comparison, Collection<Measurement> contenders) throws Exception {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        long rounds = comparison.warmUp().dividedBy(comparison.length());
        double share = 1;
        for (long round = 0; round < rounds && share >= IDLE_SHARE; ) {
            long compiledMillis = compiler.getTotalCompilationTime();
            long start = System.nanoTime();
            do {
                for (Measurement contender : contenders) {
                    var unused = contender.take(comparison.length());
                }
            } while (++round < rounds && System.nanoTime() - start < WINDOW.toNanos());
            share = (compiler.getTotalCompilationTime() - compiledMillis) * 1e6 / (System.nanoTime() - start);
            comparison.report().progress("warm-up round %d: the compiler was busy for %.0f%%", round, 100 * share);
        }
    }
}
