package io.distlock.benchmarks.features;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.RatioTable;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.benchmarks.messages.Deliveries;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Each feature of the manual on a small and a large input, alongside the best peer or a hand-written minimum. Rows that need the same servers
 * form a group, which starts only if {@code --only} matches one of its titles. A wrong result fails the run; a missed target does not.
 */
public final class Features implements Subject {

    /** Starts the servers and applications of a group. */
    private interface Starter<G> {

        G start(Resources resources) throws Exception;
    }

    private record Group<G>(List<Row<G>> rows, Starter<G> starter) {}

    @Override
    public void compare(Comparison comparison) throws Exception {
        Predicate<String> only = Pattern.compile(comparison.only()).asPredicate();
        List<Group<?>> groups = List.of(
                new Group<>(RedisRows.rows(), RedisRows::new),
                new Group<>(ZooKeeperRows.rows(), ZooKeeperRows::new),
                new Group<>(QuorumRows.rows(), QuorumRows::new),
                new Group<>(DatabaseLockRows.rows(), DatabaseLockRows::new),
                new Group<>(TransactionRows.rows(), TransactionRows::new),
                new Group<>(messageRows(), resources -> resources.add(new Deliveries(resources.postgres()))));
        List<String> titles = groups.stream()
                .flatMap(group -> group.rows().stream().map(Row::title))
                .toList();
        if (titles.stream().noneMatch(only)) {
            throw new IllegalArgumentException("None of " + titles + " matches " + comparison.only());
        }
        RatioTable table = new RatioTable("features");
        for (Group<?> group : groups) {
            run(group, only, shortened(comparison), table);
        }
    }

    /** With the default options, a row has 15 turns of 200 ms for each side. */
    private static Comparison shortened(Comparison usual) {
        return new Comparison(
                2 * usual.rounds() + 1,
                usual.length().dividedBy(10),
                usual.warmUp(),
                usual.daemon(),
                usual.only(),
                usual.report());
    }

    private static <G> void run(Group<G> group, Predicate<String> only, Comparison comparison, RatioTable table)
            throws Exception {
        List<Row<G>> rows =
                group.rows().stream().filter(row -> only.test(row.title())).toList();
        if (rows.isEmpty()) {
            return;
        }
        try (Resources resources = new Resources()) {
            G started = group.starter().start(resources);
            Comparison withServers = resources.countedIn(comparison);
            Duration warmUp = comparison.warmUp(); // the first row also compiles what the group shares
            for (Row<G> row : rows) {
                try (Measurement peer = row.baseline().apply(started);
                        Measurement distlock = row.distlock().apply(started)) {
                    table.add(
                            withServers.withWarmUp(warmUp),
                            row.title(),
                            row.target(),
                            Map.entry(row.peer(), peer),
                            distlock);
                }
                warmUp = comparison.warmUp().dividedBy(4);
            }
        }
    }

    private static List<Row<Deliveries>> messageRows() {
        return Stream.of(1, 100)
                .map(messages -> Row.<Deliveries>of(
                        "Messages to Kafka, %d in a transaction".formatted(messages),
                        "A polling outbox",
                        group -> group.poller(messages),
                        group -> group.distlock(messages)))
                .toList();
    }
}
