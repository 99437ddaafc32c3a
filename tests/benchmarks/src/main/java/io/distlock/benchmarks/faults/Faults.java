package io.distlock.benchmarks.faults;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.PostgresNode;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures the failed orders and the longest pause in the sales of one locked item, for each fault. Confined to one thread. */
public final class Faults implements Subject {

    private final Optional<Path> release;
    private final Duration interval;
    private final List<String> table = new ArrayList<>();

    /**
     * Creates the benchmark.
     *
     * @param release the directory of a compiled release for the services, which otherwise run on the working tree
     * @param interval the time between two orders
     */
    public Faults(Optional<Path> release, Duration interval) {
        this.release = release;
        this.interval = interval;
    }

    @Override
    public void compare(Comparison comparison) throws IOException {
        JavaCommand current = JavaCommand.of(ServiceMain.class);
        JavaCommand java = release.map(build -> ReleasedBuild.withModulesOf(build, current))
                .orElse(current);
        try (PostgresNode postgres = PostgresNode.start(Map.of("fsync", "on"));
                RedisNode redis = RedisNode.start();
                Deployment deployment = new Deployment(postgres, redis, java)) {
            measure(deployment, new Books(postgres), comparison);
        }
        String file = "faults" + release.map(build -> "-" + build.getFileName()).orElse("") + ".txt";
        Files.write(Files.createDirectories(Path.of("target", "benchmarks")).resolve(file), table);
    }

    private void measure(Deployment deployment, Books books, Comparison comparison) {
        Customers customers = new Customers(deployment.url(), interval);
        report("| Fault | Orders | Failed orders | Longest pause | Slowest response |");
        report("|---|---:|---:|---:|---:|");
        for (Deployment.Fault fault : deployment.faults()) {
            if (comparison.includes(fault.title())) {
                deployment.startMissingInstances();
                customers.warmUp();
                List<Order> orders = customers.orderDuring(fault.injection());
                report(row(fault.title(), orders));
                books.audit(
                        orders.stream().filter(Order::succeeded).map(Order::id).toList());
            }
        }
    }

    private void report(String line) {
        System.out.println(line);
        table.add(line);
    }

    private static String row(String title, List<Order> orders) {
        return String.format(
                Locale.ROOT,
                "| %s | %d | %d | %.1f s | %.1f s |",
                title,
                orders.size(),
                orders.stream().filter(order -> !order.succeeded()).count(),
                longestSeconds(pauses(orders)),
                longestSeconds(orders.stream().map(Order::responseTime)));
    }

    /** Uses the times of the sales, because a late response to an earlier order would split a pause in two. */
    private static Stream<Duration> pauses(List<Order> orders) {
        List<Long> sales = orders.stream()
                .flatMap(order -> order.soldAtNanos().stream())
                .sorted()
                .toList();
        return IntStream.range(1, sales.size()).mapToObj(i -> Duration.ofNanos(sales.get(i) - sales.get(i - 1)));
    }

    private static double longestSeconds(Stream<Duration> durations) {
        return (double) durations.max(Duration::compareTo).orElseThrow().toMillis() / 1000;
    }
}
