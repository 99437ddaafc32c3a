package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.ClassPathResource;

/** The schema page prints the scripts that the jars contain. A comment line names the source of each. */
class SchemaPageTests {

    private static final Page PAGE = Page.read(Repository.ROOT.resolve("docs/reference/schema.md"));
    private static final Pattern SOURCE = Pattern.compile("-- (io/distlock/\\S+\\.sql)(?:, with the prefix (\\w+))?");
    private static final String RESOURCES = "/src/main/resources/";
    private static final String LOG_PREFIX = "distlock_txn_";

    record Script(String resource, String prefix, String text) {

        static Script parse(String text) {
            String firstLine = text.lines().findFirst().orElse("");
            Matcher source = SOURCE.matcher(firstLine);
            assertThat(source.matches()).as("'%s' names a script", firstLine).isTrue();
            return new Script(source.group(1), source.group(2) == null ? LOG_PREFIX : source.group(2), text);
        }

        @Override
        public String toString() {
            return resource + " as " + prefix;
        }
    }

    static Stream<Script> scripts() {
        return PAGE.snippets().stream()
                .filter(snippet -> snippet.language().equals("sql"))
                .flatMap(snippet -> Stream.of(snippet.text().split("(?m)^(?=-- )")))
                .map(Script::parse);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void printedScriptEqualsTheShippedOne(Script script) throws IOException {
        String shipped = new ClassPathResource(script.resource()).getContentAsString(StandardCharsets.UTF_8);

        assertThat(statements(script.text())).isEqualTo(statements(shipped.replace(LOG_PREFIX, script.prefix())));
    }

    @Test
    void everyShippedScriptIsPrintedExceptThoseForH2() {
        List<String> shipped = Repository.code().stream()
                .map(Path::toString)
                .filter(file -> file.contains(RESOURCES + "io/distlock/"))
                .filter(file -> file.endsWith(".sql") && !file.endsWith("-h2.sql"))
                .map(file -> file.substring(file.indexOf(RESOURCES) + RESOURCES.length()))
                .toList();

        assertThat(scripts().map(Script::resource)).hasSameElementsAs(shipped);
    }

    private static List<String> statements(String script) {
        return script.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("--"))
                .toList();
    }
}
