package io.distlock.benchmarks.measure;

import io.distlock.benchmarks.measure.Figures.Round;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/** A report with one row for each workload, in which distlock runs alongside one peer. Confined to one thread. */
public final class RatioTable {

    private static final String UNIT = "operations/s";

    private final String name;
    private final List<String> lines = new ArrayList<>(List.of(
            "| Workload | Peer | Ratio | Target | Operations/s | CPU time, µs | In servers, µs | Allocation, KB |",
            "|---|---|---:|---:|---:|---:|---:|---:|"));

    /** Creates a table that is written to {@code target/benchmarks/<name>.md}. */
    public RatioTable(String name) {
        this.name = name;
    }

    /** Warms both contenders up, lets them take turns, and writes the table with their row. The peer's figures are in parentheses. */
    public void add(
            Comparison comparison,
            String title,
            OptionalDouble target,
            Map.Entry<String, Measurement> peer,
            Measurement distlock)
            throws Exception {
        Map<String, Measurement> contenders = new LinkedHashMap<>();
        contenders.put(peer.getKey(), peer.getValue());
        contenders.put(Comparison.DISTLOCK, distlock);
        JitWarmUp.run(comparison, contenders.values());
        Map<String, Figures> figures = comparison.takeTurns(title, UNIT, contenders);
        Figures ours = Objects.requireNonNull(figures.get(Comparison.DISTLOCK));
        Figures theirs = Objects.requireNonNull(figures.get(peer.getKey()));
        String line = String.join(
                " | ",
                "| " + title,
                peer.getKey(),
                ours.ratioTo(theirs),
                target.isPresent() ? String.format(Locale.ROOT, "%.2f", target.getAsDouble()) : "",
                both("%,.0f", ours, theirs, side -> side.median(Round::figure)),
                both("%,.0f", ours, theirs, side -> side.meanPerTurn(Round::clientMicros)),
                both("%,.0f", ours, theirs, side -> side.meanPerTurn(Round::serverMicros)),
                both("%,.1f", ours, theirs, side -> side.meanPerTurn(Round::kilobytes)) + " |");
        comparison.report().progress("%s", line);
        lines.add(line);
        Files.createDirectories(Report.FOLDER);
        Files.write(Report.FOLDER.resolve(name + ".md"), lines);
    }

    private static String both(String format, Figures ours, Figures theirs, ToDoubleFunction<Figures> value) {
        return String.format(
                Locale.ROOT, format + " (" + format + ")", value.applyAsDouble(ours), value.applyAsDouble(theirs));
    }
}
