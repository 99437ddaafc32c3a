package io.distlock.benchmarks.services.driver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;

/** The CPU time of all processes, which includes the databases and Seata's server. Stateless. */
final class MachineCpu {

    private static final Duration TICK = Duration.ofMillis(10);

    private MachineCpu() {}

    /** Adds the columns user, nice, system, irq and softirq of proc_stat(5). */
    static Duration used() throws IOException {
        String[] total = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1);
        return TICK.multipliedBy(IntStream.of(1, 2, 3, 6, 7)
                .mapToLong(column -> Long.parseLong(total[column]))
                .sum());
    }
}
