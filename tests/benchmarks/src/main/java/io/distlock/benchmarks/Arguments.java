package io.distlock.benchmarks;

import io.distlock.benchmarks.lock.LockSelection;
import io.distlock.benchmarks.measure.Comparison;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.boot.convert.DurationStyle;

/**
 * The command line: names of benchmarks, and options. Immutable.
 *
 * <ul>
 *   <li>{@code --rounds=7}, {@code --seconds=2}: number and length of the turns of each contender
 *   <li>{@code --warm-up=12s}: longest warm-up of each contender
 *   <li>{@code --only=text}: only workloads whose title contains the text, which is a regular expression for {@code features}, {@code aged}, {@code waiting} and {@code outages}
 *   <li>{@code --uncontended}, {@code --peers}: see {@link LockSelection}
 *   <li>{@code --latency=1ms}: added round-trip time, for {@code database} and {@code redis}
 *   <li>{@code --databases=postgresql,mysql}: servers for {@code database}, {@code locked-transactions}, {@code overload} and the cleanup of {@code aged}; by default MySQL runs if {@code -Dmysql.home} is set
 *   <li>{@code --duration=10m}: length of {@code soak}
 *   <li>{@code --drain=1000000}: the largest backlog of {@code messages}
 *   <li>{@code --release=directory}: a compiled release, on whose classes the services of {@code faults} and {@code outages} run, and with which {@code locked-transactions} compares
 *   <li>{@code --seed=1}: selects the lengths and conditions of the faults of {@code outages}
 *   <li>{@code --interval=200ms}: time between the orders of {@code faults}
 * </ul>
 */
final class Arguments {

    private static final Set<String> FLAGS = Set.of("--uncontended", "--peers");
    private static final Set<String> OPTIONS = Set.of(
            "--rounds",
            "--seconds",
            "--warm-up",
            "--only",
            "--latency",
            "--databases",
            "--duration",
            "--drain",
            "--release",
            "--seed",
            "--interval");

    private final List<String> names = new ArrayList<>();
    private final Map<String, String> options = new TreeMap<>();

    Arguments(String... commandLine) {
        for (String argument : commandLine) {
            String[] option = argument.split("=", 2);
            if (!argument.startsWith("--")) {
                names.add(argument);
            } else if (FLAGS.contains(argument)) {
                options.put(argument, "");
            } else if (option.length == 2 && OPTIONS.contains(option[0])) {
                options.put(option[0], option[1]);
            } else {
                throw new IllegalArgumentException(
                        "Unknown option %s. Flags: %s. Options with a value: %s".formatted(argument, FLAGS, OPTIONS));
            }
        }
    }

    List<String> names() {
        return List.copyOf(names);
    }

    Comparison comparison() {
        Comparison comparison = Comparison.defaults();
        comparison = value("--rounds")
                .map(Integer::parseInt)
                .map(comparison::withRounds)
                .orElse(comparison);
        comparison = value("--seconds")
                .map(Integer::parseInt)
                .map(comparison::withSeconds)
                .orElse(comparison);
        comparison = duration("--warm-up").map(comparison::withWarmUp).orElse(comparison);
        return comparison.withOnly(value("--only").orElse(""));
    }

    LockSelection locks() {
        return new LockSelection(options.containsKey("--uncontended"), options.containsKey("--peers"));
    }

    Duration latency() {
        return duration("--latency").orElse(Duration.ZERO);
    }

    List<String> databases() {
        String installed = System.getProperty("mysql.home", "").isEmpty() ? "postgresql" : "postgresql,mysql";
        return List.of(value("--databases").orElse(installed).split(",", -1));
    }

    Duration soakDuration() {
        return duration("--duration").orElse(Duration.ofMinutes(10));
    }

    int drainedMessages() {
        return value("--drain").map(Integer::parseInt).orElse(1_000_000);
    }

    Duration orderInterval() {
        return duration("--interval").orElse(Duration.ofMillis(200));
    }

    int seed() {
        return value("--seed").map(Integer::parseInt).orElse(1);
    }

    Optional<Path> release() {
        return value("--release").map(Path::of);
    }

    private Optional<Duration> duration(String option) {
        return value(option).map(DurationStyle::detectAndParse);
    }

    private Optional<String> value(String option) {
        return Optional.ofNullable(options.get(option));
    }
}
