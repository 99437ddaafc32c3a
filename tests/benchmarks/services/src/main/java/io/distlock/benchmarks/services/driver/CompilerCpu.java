package io.distlock.benchmarks.services.driver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The CPU time of the JIT compiler threads in all JVMs, which must not end meanwhile. Stateless. */
final class CompilerCpu {

    private static final Duration TICK = Duration.ofMillis(10);

    /** The columns utime and stime of proc_pid_stat(5), counted from the one after the name. */
    private static final int USER = 11;

    private static final int SYSTEM = 12;

    private CompilerCpu() {}

    static Duration used() throws IOException {
        long ticks = 0;
        List<ProcessHandle> machines = ProcessHandle.allProcesses()
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .toList();
        for (ProcessHandle machine : machines) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(machine.pid()), "task"))) {
                ticks += threads.mapToLong(CompilerCpu::ticksOf).sum();
            }
        }
        return TICK.multipliedBy(ticks);
    }

    /** Linux cuts the name "C2 CompilerThread0" to 15 characters. */
    private static long ticksOf(Path thread) {
        try {
            String status = Files.readString(thread.resolve("stat"));
            String[] columns = status.substring(status.lastIndexOf(')') + 2).split(" ", -1);
            return status.contains(" CompilerThre)")
                    ? Long.parseLong(columns[USER]) + Long.parseLong(columns[SYSTEM])
                    : 0;
        } catch (IOException ended) {
            return 0;
        }
    }
}
