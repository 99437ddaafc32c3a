package io.distlock.benchmarks.measure;

import io.distlock.benchmarks.measure.Figures.Round;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** One table in Markdown and the raw figures of a subject, below {@code target/benchmarks}. Confined to one thread. */
public final class Report {

    static final Path FOLDER = Path.of("target", "benchmarks");

    private record Column(String title, String unit, Map<String, Figures> contenders) {

        Figures base() {
            return contenders.values().iterator().next();
        }

        /** A figure for who is the measure of the others, for them their ratio to it, and nothing for who did not take part. */
        String cell(String contender) {
            Figures figures = contenders.get(contender);
            if (figures == null) {
                return "";
            }
            return figures == base()
                    ? String.format(Locale.ROOT, "%,.0f %s", figures.median(Round::figure), unit)
                    : figures.ratioTo(base());
        }

        /** The ratio of distlock to the one of these peers with the highest median, or nothing if none took part. */
        String ratioToBest(List<String> peers) {
            Figures distlock = contenders.get(Comparison.DISTLOCK);
            if (distlock == null) {
                return "";
            }
            return contenders.entrySet().stream()
                    .filter(contender -> peers.contains(contender.getKey()))
                    .map(Map.Entry::getValue)
                    .max(Comparator.comparingDouble(figures -> figures.median(Round::figure)))
                    .map(distlock::ratioTo)
                    .orElse("");
        }
    }

    private final String name;
    private final List<String> peers;
    private final List<Column> columns = new ArrayList<>();
    private final List<String> raw = new ArrayList<>(List.of(
            "work,contender,unit,figure,turns,client CPU µs,server CPU µs,busiest client to slowest,longest wait ms"));

    Report(String name, List<String> peers) {
        this.name = name;
        this.peers = peers;
    }

    Report withPeers(List<String> peers) {
        return new Report(name, peers);
    }

    boolean isPeer(String contender) {
        return peers.contains(contender);
    }

    void progress(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    /** Writes both files again, so that what is done is not lost if the next one fails. */
    void add(String title, String unit, Map<String, Figures> contenders) throws IOException {
        Column column = new Column(title, unit, new LinkedHashMap<>(contenders));
        columns.add(column);
        contenders.forEach((contender, figures) -> {
            progress(
                    "%s: %s: %,.0f %s, ratio %s, CPU %.0f + %.0f µs, busiest client %.2f times the slowest",
                    title,
                    contender,
                    figures.median(Round::figure),
                    unit,
                    figures.ratioTo(column.base()),
                    figures.median(Round::clientMicros),
                    figures.median(Round::serverMicros),
                    figures.median(Round::spread));
            figures.rounds().stream()
                    .mapToLong(round -> round.reading().longestWait().toMillis())
                    .filter(millis -> millis > 0)
                    .max()
                    .ifPresent(millis -> progress("%s: %s: longest wait %,d ms", title, contender, millis));
            figures.rounds().forEach(round -> raw.add(line(title, contender, unit, round)));
        });
        for (String peer : peers) {
            if (contenders.containsKey(peer)) {
                progress("%s: distlock to %s: %s", title, peer, column.ratioToBest(List.of(peer)));
            }
        }
        Files.createDirectories(FOLDER);
        Files.write(FOLDER.resolve(name + ".csv"), raw);
        Files.write(FOLDER.resolve(name + ".md"), table());
    }

    private List<String> table() {
        Set<String> contenders = new LinkedHashSet<>();
        columns.stream().map(column -> column.contenders().keySet()).forEach(contenders::addAll);
        List<String> lines = new ArrayList<>();
        lines.add(row("", columns.stream().map(Column::title).toList()));
        lines.add("|---|" + "---:|".repeat(columns.size()));
        for (String contender : contenders) {
            lines.add(row(
                    contender,
                    columns.stream().map(column -> column.cell(contender)).toList()));
        }
        for (String peer : peers) {
            lines.add(ratioRow(peer, List.of(peer)));
        }
        if (peers.size() > 1) {
            lines.add(ratioRow("the better peer", peers));
        }
        return lines;
    }

    private String ratioRow(String label, List<String> candidates) {
        return row(
                "**distlock to " + label + "**",
                columns.stream().map(column -> column.ratioToBest(candidates)).toList());
    }

    private static String row(String first, Collection<String> cells) {
        return "| " + first + " | " + String.join(" | ", cells) + " |";
    }

    private static String line(String title, String contender, String unit, Round round) {
        return String.format(
                Locale.ROOT,
                "\"%s\",\"%s\",%s,%.1f,%d,%.1f,%.1f,%.3f,%d",
                title,
                contender,
                unit,
                round.figure(),
                round.reading().turns(),
                round.clientMicros(),
                round.serverMicros(),
                round.spread(),
                round.reading().longestWait().toMillis());
    }
}
