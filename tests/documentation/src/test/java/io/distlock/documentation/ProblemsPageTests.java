package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.Catalogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ProblemsPageTests {

    private static final Path FILE = Repository.ROOT.resolve("docs/reference/problems.md");
    private static final List<Problem> PROBLEMS = Catalogs.problems();

    @Test
    void isUpToDate() throws IOException {
        String page = ProblemsPage.of(PROBLEMS);
        if (Boolean.getBoolean("documentation.write")) {
            Files.writeString(FILE, page);
        }

        assertThat(Repository.read(FILE))
                .as("regenerate it: ./mvnw -pl :documentation -am test -Dtest=ProblemsPageTests"
                        + " -Ddocumentation.write=true")
                .isEqualTo(page);
    }

    @Test
    void eachEntryHasConsequenceAndRemedy() {
        assertThat(PROBLEMS)
                .filteredOn(problem ->
                        ProblemsPage.explanationOf(problem).consequence().isEmpty()
                                || ProblemsPage.remedyOf(problem).isEmpty())
                .isEmpty();
    }

    @Test
    void messageOfEachRejectedProblemHasARemedy() {
        assertThat(PROBLEMS)
                .extracting(Problem::definition)
                .filteredOn(definition -> definition.defaultAction() == DefaultAction.REJECTED)
                .allSatisfy(definition ->
                        assertThat(definition.remedy()).as(definition.id()).isNotEmpty());
    }

    @Test
    void eachRemedyKeepsTheWordsOfItsMessage() {
        assertThat(PROBLEMS)
                .filteredOn(problem -> !wordsOf(ProblemsPage.remedyOf(problem))
                        .containsAll(wordsOf(problem.definition().remedy().replace("%s", " "))))
                .isEmpty();
    }

    @Test
    void idsAreUnique() {
        assertThat(PROBLEMS).extracting(Problem::id).doesNotHaveDuplicates();
    }

    @Test
    void eachProblemIsNamedInMainSources() {
        assertThat(notNamedIn("/src/main/")).isEmpty();
    }

    /** The generated programs name problems as excuses, which proves nothing about them. */
    @Test
    void eachProblemIsNamedInATest() {
        assertThat(notNamedIn("/src/test/")).isEmpty();
    }

    private static List<String> wordsOf(String text) {
        return Pattern.compile("[a-z]+")
                .matcher(text.toLowerCase(Locale.ROOT))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static List<String> notNamedIn(String sourceSet) {
        Set<String> named = namedIn(sourceSet);
        return PROBLEMS.stream()
                .map(problem -> problem.getClass().getSimpleName() + "." + problem)
                .filter(constant -> !named.contains(constant))
                .toList();
    }

    private static Set<String> namedIn(String sourceSet) {
        Pattern constant = Pattern.compile("\\b[A-Z]\\w+Problem\\.[A-Z0-9_]+");
        return Repository.code().stream()
                .filter(file -> file.toString().contains(sourceSet))
                .filter(file -> !file.toString().matches(".*/io/distlock/(diagnostics|generated)/.*"))
                .flatMap(file -> constant.matcher(Repository.read(file)).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }
}
