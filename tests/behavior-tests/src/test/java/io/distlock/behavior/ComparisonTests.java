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
        assertThat(Noise.isStatement(Event.parse("statement\tdistlock-txn-jdbc-call-1\tinDoubt\tBEGIN")))
                .isTrue();
        assertThat(Noise.isStatement(Event.parse("statement\tdistlock-txn-jdbc-call-1\tcommit\tBEGIN")))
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
                .isThrownBy(() -> AcceptedDifferences.parse(List.of("Reason: New.", "+ gauge", "", "+ warning")))
                .withMessageEndingWith("+ warning");
    }
}
