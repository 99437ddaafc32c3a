package io.distlock.behavior;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ComparisonTests {

    @Test
    void orderOfLinesIsIrrelevant() {
        assertThat(Comparison.differences(Variant.JTA, List.of("a", "b"), List.of("b", "a")))
                .isEmpty();
    }

    @Test
    void missingAddedAndRepeatedLinesDiffer() {
        assertThat(Comparison.differences(Variant.JTA, List.of("gauge", "query"), List.of("query", "query", "warning")))
                .containsExactly("- jta | gauge", "+ jta | query", "+ jta | warning");
    }

    @Test
    void costOmitsOutliers() {
        assertThat(Lines.inAllButOne(List.of(
                        List.of("setup", "query", "query"), List.of("query"), List.of("query", "query", "query"))))
                .containsExactly("query", "query");
    }

    @Test
    void pollingIsNoiseOnTheThreadsThatAlsoCommit() {
        assertThat(Noise.isStatement(Event.parse("statement\tdistlock-txn-jdbc-call-1\tinDoubt\t1\tBEGIN")))
                .isTrue();
        assertThat(Noise.isStatement(Event.parse("statement\tdistlock-txn-jdbc-call-1\tcommit\t1\tBEGIN")))
                .isFalse();
    }

    @Test
    void acceptedDifferenceCoversOnlyItsDirectionAndText() {
        var accepted = AcceptedDifferences.parse(List.of("# Comment", "Reason: A new gauge.", "+ * | gauge [a]"));

        assertThat(Stream.of("+ jta | gauge [a]", "- jta | gauge [a]", "+ jta | gauge [a] b", "+ jta | gauge a")
                        .filter(accepted::accepts))
                .containsExactly("+ jta | gauge [a]");
    }

    @Test
    void eachParagraphNeedsAReason() {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> AcceptedDifferences.parse(List.of("Reason: New.", "+ * | gauge", "", "+ * | warning")))
                .withMessageEndingWith("+ * | warning");
    }

    @Test
    void acceptedDifferenceNeedsAKnownVariant() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> accepted("+ oracle | gauge"))
                .withMessageEndingWith("+ oracle | gauge");
    }

    @Test
    void equalCompleteRecordingsPass() {
        assertThat(Comparison.failures(Variant.JOINED, complete(), complete(), accepted()))
                .isEmpty();
    }

    @Test
    void emptyRecordingsFail() {
        assertThat(Comparison.failures(Variant.JOINED, List.of(), List.of(), accepted()))
                .contains("The new recording of joined has no line with '| response of '");
    }

    @Test
    void recordingsWithoutStatementsFail() {
        List<String> lines =
                complete().stream().filter(line -> !line.contains("COMMIT")).toList();

        assertThat(Comparison.failures(Variant.JOINED, lines, lines, accepted()))
                .containsExactly("The new recording of joined has no line with ' runs '");
    }

    @Test
    void sameWrongStatusOnBothVersionsFails() {
        Recording recording = new Recording();
        recording.expectStatus("order #1", "/checkout", 200, 404);
        recording.expectStatus("order #2", "/checkout", 200, 200);
        List<String> lines = complete(recording.lines().toArray(String[]::new));

        assertThat(Comparison.failures(Variant.JOINED, lines, lines, accepted()))
                .containsExactly(
                        "The script expects another status: joined | order #1 | wrong status of /checkout: 404 instead of 200");
    }

    @Test
    void acceptedDifferenceThatNoLongerOccursFails() {
        assertThat(Comparison.failures(
                        Variant.JOINED, complete(), complete("gauge"), accepted("+ * | gauge", "+ * | timer")))
                .singleElement()
                .asString()
                .contains("does not occur in joined")
                .endsWith("+ * | timer");
    }

    @Test
    void eachAcceptedDifferenceMustOccurInOneVariant() {
        var accepted = accepted("+ * | gauge", "- jta | timer");

        assertThat(accepted.unused(Variant.JOINED, List.of())).containsExactly("+ * | gauge");
        assertThat(accepted.unused(Variant.JTA, List.of())).containsExactly("- jta | timer");
        assertThat(accepted.unused(Variant.MARIADB, List.of())).isEmpty();
    }

    private static AcceptedDifferences accepted(String... patterns) {
        return AcceptedDifferences.parse(
                Stream.concat(Stream.of("Reason: New."), Stream.of(patterns)).toList());
    }

    private static List<String> complete(String... more) {
        Stream<String> lines = Stream.of(
                "order #1 | response of /checkout: 200",
                "order #1 | order locks: acquire item, commit, release item",
                "order #1 | new row: purchase {id=1}",
                "order | cost: order runs COMMIT",
                "order | cost: order serves POST /checkout",
                "idle | order endpoint health: 200",
                "log | order warning: WARN",
                "meters | order: distlock.held",
                "broker | message: placed",
                "beans | order can inject: job as [java.lang.Runnable]",
                "defaults | order: distlock.wait-time=PT5S",
                "restart | stock reads: {item=book}");
        return Stream.concat(lines, Stream.of(more)).toList();
    }
}
