package io.distlock.behavior;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Replaces what differs between two runs of one version, such as IDs, ports and times, and the name of the build, with placeholders. */
final class Normalizer {

    private static final Pattern PROBLEM = Pattern.compile("\\[distlock:([\\w.-]+)]");
    private static final Pattern PROBLEM_LOGGER = Pattern.compile("(?<=^WARN |^ERROR )(\\S+): (?=.*\\[distlock:)");
    private static final Pattern THREAD = Pattern.compile("thread (named \\[.*?]|'.*?')");

    private Normalizer() {}

    /** Keeps all other numbers, such as amounts and status codes. */
    static String text(String text) {
        return text.replaceAll("\\p{XDigit}{16}-\\p{XDigit}{16}-\\p{XDigit}+", "<transaction>")
                .replaceAll("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:[\\d:.]+(Z|[+-]\\d\\d:\\d\\d)?", "<time>")
                .replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|\\b\\p{XDigit}{16}\\b", "<id>")
                .replaceAll("(127\\.0\\.0\\.1|localhost):\\d+", "<address>")
                .replaceAll("\\[commit=\\w+, version=[\\w.+-]+]", "[commit=<commit>, version=<version>]")
                .replaceAll("(?<=port=|conn=)\\d+", "<n>")
                .replaceAll("\\b\\d+\\.\\d{7,}(\\.\\d+)*", "<branch>")
                .replaceAll("\\bPT[\\d.HMS]+|\\b\\d+(\\.\\d+)? ?(ms|s)\\b|(?<=_millis=)\\d+", "<duration>");
    }

    /** Replaces all literals, because MariaDB's driver sends parameters as literals. */
    static String statement(String sql) {
        return sql.replaceAll("'(?:[^'\\\\]++|\\\\.|'')*+'|\\b0x\\p{XDigit}+|[$-]?\\b\\d+\\b", "?")
                // The order of these columns differs between processes.
                .replaceAll("session, patience_until.*|patience_until, session.*", "...");
    }

    static String thread(String name) {
        return name.replaceAll("\\d+", "<n>");
    }

    /** Leaves out the logger of a problem, so that accepting a new logger does not accept a new text. */
    static String warning(String line) {
        String message = PROBLEM_LOGGER.matcher(line).replaceFirst("");
        return text(THREAD.matcher(message).replaceAll(name -> Matcher.quoteReplacement(thread(name.group()))));
    }

    static Stream<String> problemLoggers(String line) {
        return PROBLEM_LOGGER.matcher(line).results().map(logger -> logger.group(1));
    }

    static Stream<String> problems(String line) {
        return PROBLEM.matcher(line).results().map(problem -> problem.group(1));
    }

    /** Returns the path and type of each value in a JSON document. */
    static Set<String> shape(String json) {
        Set<String> shape = new TreeSet<>();
        addShape("$", JsonMapper.shared().readTree(json), shape);
        return shape;
    }

    private static void addShape(String path, JsonNode node, Set<String> shape) {
        shape.add(path + " " + node.getNodeType());
        if (node.isArray()) {
            node.forEach(element -> addShape(path + "[]", element, shape));
        } else {
            node.properties().forEach(field -> addShape(path + "." + text(field.getKey()), field.getValue(), shape));
        }
    }
}
