package io.distlock.benchmarks.services.driver;

import io.distlock.benchmarks.services.protocol.Slice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The measured slices, and their tables in Markdown. Confined to one thread. */
final class Results {

    record Cell(Duration latency, Workload workload, String contender) {}

    private record Pair(String contender, String peer) {}

    private static final List<Pair> PAIRS = List.of(
            new Pair("distlock_xa", "manual_2pc"),
            new Pair("distlock_xa", "seata_at"),
            new Pair("distlock_tcc", "seata_tcc"),
            new Pair("distlock_xa", "baseline"),
            new Pair("distlock_tcc", "baseline"));

    private final Settings settings;
    private final Map<String, Slice> cold = new LinkedHashMap<>();
    private final Map<String, Double> roundTrips = new LinkedHashMap<>();
    private final Map<Cell, List<Slice>> slices = new LinkedHashMap<>();
    private final Map<Cell, Duration> cpu = new LinkedHashMap<>();
    private final Map<Cell, Duration> cpuWithoutCompiler = new LinkedHashMap<>();

    Results(Settings settings) {
        this.settings = settings;
    }

    void addCold(String contender, Slice slice) {
        cold.put(contender, slice);
    }

    void addRoundTrips(String contender, double perOrder) {
        roundTrips.put(contender, perOrder);
    }

    void add(Cell cell, Slice slice, Duration cpuTime, Duration compilerTime) {
        cpuWithoutCompiler.merge(cell, cpuTime.minus(compilerTime), Duration::plus);
        slices.computeIfAbsent(cell, unused -> new ArrayList<>()).add(slice);
        cpu.merge(cell, cpuTime, Duration::plus);
    }

    List<String> tables() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "| network | workload | contender | orders/s | failed orders | rounds | HTTP requests/order | CPU ms/order | without compiler | JIT busy |");
        lines.add("|---|---|---|---:|---:|---|---:|---:|---:|---:|");
        slices.keySet().forEach(cell -> lines.add(row(cell)));
        lines.add("");
        lines.add("| contender | sequential round trips/order | orders in the first %d s |"
                .formatted(settings.cold().toSeconds()));
        lines.add("|---|---:|---:|");
        settings.contenders().forEach(contender -> lines.add(summary(contender)));
        lines.add("");
        lines.addAll(ratios());
        lines.add("");
        lines.add("Median of %d rounds of %d ms. Scope of the decision log: %s."
                .formatted(settings.rounds(), settings.slice().toMillis(), settings.log()));
        return lines;
    }

    private String row(Cell cell) {
        String rounds = slicesOf(cell).stream()
                .map(slice -> Long.toString(Math.round(slice.ordersPerSecond())))
                .collect(Collectors.joining(" "));
        double orders = sum(cell, Slice::placed) + sum(cell, Slice::failed);
        return String.format(
                Locale.ROOT,
                "| %s | %s | %s | %.0f | %.0f | %s | %.1f | %.1f | %.1f | %.0f%% |",
                Network.title(cell.latency()),
                cell.workload().title(),
                cell.contender(),
                median(slicesOf(cell).stream()
                        .mapToDouble(Slice::ordersPerSecond)
                        .sorted()
                        .toArray()),
                sum(cell, Slice::failed),
                rounds,
                sum(cell, Slice::requests) / orders,
                (double) cpu.getOrDefault(cell, Duration.ZERO).toMillis() / orders,
                (double) cpuWithoutCompiler.getOrDefault(cell, Duration.ZERO).toMillis() / orders,
                100 * sum(cell, Slice::jitMillis) / (sum(cell, Slice::nanos) / 1e6));
    }

    private String summary(String contender) {
        Double count = roundTrips.get(contender);
        Slice first = cold.get(contender);
        return "| %s | %s | %s |"
                .formatted(
                        contender,
                        count == null ? "" : String.format(Locale.ROOT, "%.1f", count),
                        first == null ? "" : first.placedInTime());
    }

    private List<String> ratios() {
        StringJoiner header = new StringJoiner(" | ", "| ", " |").add("ratio").add("workload");
        settings.latencies().forEach(latency -> header.add(Network.title(latency)));
        List<String> lines = new ArrayList<>(List.of(
                header.toString(),
                "|---|---|" + "---:|".repeat(settings.latencies().size())));
        for (Pair pair : PAIRS) {
            if (!settings.contenders().containsAll(List.of(pair.contender(), pair.peer()))) {
                continue;
            }
            for (Workload workload : Workload.values()) {
                StringJoiner row = new StringJoiner(" | ", "| ", " |")
                        .add(pair.contender() + " to " + pair.peer())
                        .add(workload.title());
                settings.latencies().forEach(latency -> row.add(ratio(pair, latency, workload)));
                lines.add(row.toString());
            }
        }
        return lines;
    }

    /** Compares the turns of each round, which are close in time. */
    private String ratio(Pair pair, Duration latency, Workload workload) {
        List<Slice> own = slicesOf(new Cell(latency, workload, pair.contender()));
        List<Slice> peer = slicesOf(new Cell(latency, workload, pair.peer()));
        double[] ratios = IntStream.range(0, own.size())
                .mapToDouble(round ->
                        own.get(round).ordersPerSecond() / peer.get(round).ordersPerSecond())
                .sorted()
                .toArray();
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median(ratios), ratios[0], ratios[ratios.length - 1]);
    }

    private static double median(double[] sorted) {
        return (sorted[sorted.length / 2] + sorted[(sorted.length - 1) / 2]) / 2;
    }

    private double sum(Cell cell, ToLongFunction<Slice> value) {
        return (double) slicesOf(cell).stream().mapToLong(value).sum();
    }

    private List<Slice> slicesOf(Cell cell) {
        return slices.getOrDefault(cell, List.of());
    }
}
