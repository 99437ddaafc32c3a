package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.documentation.Page.Snippet;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A page and its twin in Chinese have the same sections, snippets and names: who changes one of them changes the other. */
class TranslationTests {

    private static final Set<String> LANGUAGES = Set.of("java", "yaml", "xml");
    private static final Pattern PROPERTY = Pattern.compile("(?<![\\w.-])distlock\\.[a-z0-9.-]*[a-z0-9]");

    record Twins(Page page, Page chinese) {

        @Override
        public String toString() {
            return page + " and " + chinese;
        }
    }

    static Stream<Twins> twins() {
        Path docs = Repository.ROOT.resolve("docs");
        Path chinese = docs.resolve("zh-CN");
        Stream<Twins> pages = Repository.pages().stream()
                .filter(page -> page.file().startsWith(chinese))
                .map(page -> new Twins(Page.read(docs.resolve(chinese.relativize(page.file()))), page));
        return Stream.concat(pages, Stream.of(twins("README.md", "README.zh-CN.md")));
    }

    private static Twins twins(String page, String chinese) {
        return new Twins(Page.read(Repository.ROOT.resolve(page)), Page.read(Repository.ROOT.resolve(chinese)));
    }

    @ParameterizedTest
    @MethodSource("twins")
    void haveTheSameSections(Twins twins) {
        List<Page.Title> page = twins.page().titles();
        List<Page.Title> chinese = twins.chinese().titles();

        assertThat(chinese)
                .as(() -> "sections of " + twins + sideBySide(page, chinese))
                .extracting(Page.Title::level)
                .containsExactlyElementsOf(page.stream().map(Page.Title::level).toList());
    }

    @ParameterizedTest
    @MethodSource("twins")
    void haveTheSameSnippets(Twins twins) {
        assertThat(code(twins.chinese()))
                .as("snippets of %s, without comments", twins)
                .containsExactlyElementsOf(code(twins.page()));
    }

    @ParameterizedTest
    @MethodSource("twins")
    void nameTheSameProperties(Twins twins) {
        assertThat(properties(twins.chinese())).as("properties on %s", twins).isEqualTo(properties(twins.page()));
    }

    @ParameterizedTest
    @MethodSource("twins")
    void leadToEachOther(Twins twins) {
        assertThat(twins.page().links()).contains(link(twins.page(), twins.chinese()));
        assertThat(twins.chinese().links()).contains(link(twins.chinese(), twins.page()));
    }

    private static String link(Page from, Page to) {
        return from.file().getParent().relativize(to.file()).toString();
    }

    private static String sideBySide(List<Page.Title> page, List<Page.Title> chinese) {
        StringBuilder lines = new StringBuilder();
        IntStream.range(0, Math.max(page.size(), chinese.size()))
                .forEach(i -> lines.append("%n  %-40s %s".formatted(title(page, i), title(chinese, i))));
        return lines.toString();
    }

    private static String title(List<Page.Title> titles, int i) {
        return i < titles.size()
                ? "#".repeat(titles.get(i).level()) + " " + titles.get(i).text()
                : "-";
    }

    private static List<String> code(Page page) {
        return page.snippets().stream()
                .filter(snippet -> LANGUAGES.contains(snippet.language()))
                .map(TranslationTests::withoutComments)
                .toList();
    }

    private static String withoutComments(Snippet snippet) {
        return snippet.text()
                .replaceAll("(?m)(?<=\\s)(//|#) .*$|<!--.*?-->", "")
                .replaceAll("(?m)\\s+$", "");
    }

    private static Set<String> properties(Page page) {
        Set<String> names = new TreeSet<>();
        page.codes().stream()
                .flatMap(code -> PROPERTY.matcher(code).results())
                .map(MatchResult::group)
                .forEach(names::add);
        return names;
    }
}
