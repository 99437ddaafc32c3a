package io.distlock.documentation;

import io.distlock.diagnostics.Problem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The page of all problems, written from the catalogs and their Javadoc. */
final class ProblemsPage {

    private static final String HEAD =
            """
            # Problems

            Each warning or rejection about your code or settings ends with an ID, such as `[distlock:joined.unknown-pool]`. Search this page for that
            ID. Outages, invalid values and annotations, and some reports about servers and libraries have no ID. For those, see
            [troubleshooting](../operate/troubleshooting.md).

            To accept a problem that is rejected by default, and reject one that only warns, name them in `application.yml`:

            ```yaml
            distlock:
              diagnostics:
                warn: idempotency.same-name
                reject: lock.null-in-key
            ```

            | List | Action |
            |---|---|
            | `distlock.diagnostics.ignore` | The problem is only counted |
            | `distlock.diagnostics.warn` | It is logged once for each method, bean or other subject. Repeats are logged at DEBUG level |
            | `distlock.diagnostics.reject` | Startup fails, or else the call or the commit, so that the transaction rolls back |

            An entry is an ID, a feature such as `joined.*`, or `*`. The most specific entry wins, also over [`distlock.strict`](#strict-mode). An entry in
            several lists gets the strictest action. Without Spring, the lists and `distlock.strict` are system properties.

            Each problem logs as `io.distlock.problems.<id>`, for up to 1,000 subjects or, if it is logged each time, 100 lines per minute.
            The counter `distlock.problems` has the tags `id` and `action`, and also counts ignored problems and the repeats that a check sees. It appears with the first problem.
            A problem that is always rejected counts when it ends a transaction.

            ## Strict mode

            `distlock.strict` is true by default, so distlock rejects code and settings that ordinarily cause a wrong result. Each rejection names its cause, its remedy
            and the line that accepts it. Startup reports all its rejections at once, before any server, listener or scheduler starts.

            Each problem has one of four actions:

            | Action | Applies to | With `distlock.strict=false` | The lists can |
            |---|---|---|---|
            | Always rejected | Work that could never commit | Rejected | Change nothing |
            | Rejected | An observed fact that ordinarily causes a wrong result | Warning | Warn or ignore |
            | Warning | A risk that correct programs can take | Warning | Reject or ignore |
            | Never rejected | A problem whose rejection would come too late, or do harm | Warning | Ignore |

            To list all problems of an existing application in one run, run its tests with `distlock.strict=false`. Resolve or accept each problem, and then remove the
            property: **while it is false, updates can be lost and transactions split**, and startup logs a warning. It has no other effect, and does not
            accept [`calls.missing-write`](#callsmissing-write), which `writesTo` asks for.
            """;

    private static final String CATALOGS = "core/distlock-common/src/main/java/io/distlock/diagnostics/catalog/";
    private static final String JAVADOC = "(?m)^ */\\*\\*((?:(?!\\*/).)*+)\\*/\\s*";

    /** What a constant's Javadoc says. The remedy is empty if the message has it all. */
    record Explanation(String cause, String consequence, String remedy) {}

    private ProblemsPage() {}

    static String of(List<Problem> problems) {
        Map<Class<?>, List<Problem>> catalogs = problems.stream()
                .collect(Collectors.groupingBy(Object::getClass, LinkedHashMap::new, Collectors.toList()));
        StringBuilder page = new StringBuilder(HEAD);
        catalogs.forEach((catalog, entries) -> {
            page.append("\n## %s\n".formatted(javadocOf(catalog, "public enum").replaceFirst("\\.$", "")));
            entries.forEach(problem -> page.append(entry(problem)));
        });
        return page.toString();
    }

    static Explanation explanationOf(Problem problem) {
        String[] paragraphs = javadocOf(problem.getClass(), problem + "\\(").split(" <p>", 2);
        String[] sentences = paragraphs[0].split("(?<=\\.) ", 2);
        return new Explanation(
                sentences[0], sentences.length > 1 ? sentences[1] : "", paragraphs.length > 1 ? paragraphs[1] : "");
    }

    /** The remedy of the message, unless it is only an argument, followed by that of the Javadoc. */
    static String remedyOf(Problem problem) {
        String own = problem.definition().remedy().replaceFirst("(?<=\\.)%s$|: %s$", "");
        String added = explanationOf(problem).remedy();
        if (own.isEmpty() || (own.equals("%s") && !added.isEmpty())) {
            return added;
        }
        String sentence = own.substring(0, 1).toUpperCase(Locale.ROOT) + own.substring(1);
        return (plain(sentence) + (sentence.endsWith(".") ? " " : ". ") + added).strip();
    }

    private static String entry(Problem problem) {
        Explanation explanation = explanationOf(problem);
        String text = problem.definition().text();
        return """

                ### %s
                %s
                - **Cause:** %s
                - **Consequence:** %s
                - **Remedy:** %s
                - **Action:** %s
                """
                .formatted(
                        problem.id(),
                        text.replace("%s", "").length() < 5 ? "" : "\n> " + plain(text) + "\n",
                        explanation.cause(),
                        explanation.consequence(),
                        remedyOf(problem),
                        describe(problem));
    }

    private static String describe(Problem problem) {
        return switch (problem.definition().defaultAction()) {
            case ALWAYS_REJECTED -> "Always rejected.";
            case REJECTED -> "Rejected.";
            case WARN -> "Warning.";
            case NEVER_REJECTED ->
                problem.isLoggedEachTime() ? "Warning each time; never rejected." : "Warning; never rejected.";
        };
    }

    private static String plain(String template) {
        return template.replace("%s", "…").replaceAll("[<*_\\[\\\\]", "\\\\$0");
    }

    private static String javadocOf(Class<?> catalog, String declaration) {
        String source = Repository.read(Repository.ROOT.resolve(CATALOGS + catalog.getSimpleName() + ".java"));
        Matcher javadoc = Pattern.compile(JAVADOC + declaration, Pattern.DOTALL).matcher(source);
        if (!javadoc.find()) {
            throw new IllegalStateException("%s has no Javadoc for %s".formatted(catalog, declaration));
        }
        return javadoc.group(1)
                .replaceAll("(?m)^\\s*\\*", " ")
                .replaceAll("\\s+", " ")
                .replaceAll("\\{@code ([^}]*)}", "`$1`")
                .strip();
    }
}
