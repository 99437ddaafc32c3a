package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.documentation.Queries.Query;
import io.distlock.documentation.Queries.Selector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The alerts and the dashboard ask for what a running application exposes, and the page lists the same alerts. */
class OperationsFilesTests {

    private static final Pattern SAMPLE = Pattern.compile("(?m)^(distlock_\\w+)(?:\\{(.*)})? \\S+$");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final Pattern ALERT = Pattern.compile("(?m)^\\| `(Distlock\\w+)` \\| (.*)$");
    private static final Pattern METER = Pattern.compile("`(distlock\\.[a-z.]+)`");

    /** Added by Prometheus to whatever it reads; the last two only in some installations. */
    private static final List<String> OF_PROMETHEUS = List.of("job", "instance", "cluster", "namespace");

    private static List<Sample> samples = List.of();

    /** One line of what Prometheus reads. */
    record Sample(String metric, Map<String, String> labels) {

        static Sample of(MatchResult line) {
            Map<String, String> labels = new HashMap<>();
            if (line.group(2) != null) {
                LABEL.matcher(line.group(2)).results().forEach(label -> labels.put(label.group(1), label.group(2)));
            }
            return new Sample(line.group(1), labels);
        }

        boolean matches(Selector selector) {
            return metric.equals(selector.metric()) && selector.selects(labels);
        }
    }

    @BeforeAll
    static void runAnApplication() {
        samples = SAMPLE.matcher(MeteredApplication.scrape())
                .results()
                .map(Sample::of)
                .toList();
    }

    static Stream<Query> queries() {
        return Stream.concat(Queries.alerts().values().stream(), Queries.ofDashboard().stream());
    }

    @ParameterizedTest
    @MethodSource("queries")
    void askForWhatIsExposed(Query query) {
        assertThat(query.selectors()).isNotEmpty().allSatisfy(selector -> {
            assertThat(samples).anyMatch(sample -> sample.matches(selector));
            assertThat(samples).filteredOn(sample -> sample.matches(selector)).allSatisfy(sample -> assertThat(
                            query.labels())
                    .allMatch(label ->
                            OF_PROMETHEUS.contains(label) || sample.labels().containsKey(label)));
        });
    }

    @Test
    void alertsAreThoseOfThePage() {
        Map<String, String> listed = ALERT.matcher(
                        Repository.read(Repository.ROOT.resolve("docs/operate/monitoring.md")))
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));

        assertThat(Queries.alerts()).containsOnlyKeys(listed.keySet());
        assertThat(Queries.alerts()).allSatisfy((name, query) -> assertThat(
                        METER.matcher(listed.get(name)).results().map(meter -> meter.group(1)
                                .replace('.', '_')))
                .isNotEmpty()
                .allMatch(meter -> query.expression().contains(meter)));
    }
}
