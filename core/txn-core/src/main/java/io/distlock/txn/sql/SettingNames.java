package io.distlock.txn.sql;

import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the PostgreSQL settings that a statement changes for its transaction. Stateless. */
final class SettingNames {

    private static final Pattern CHANGE = Pattern.compile(
            "\\bset\\s++local\\s++\"?(time\\s++zone|session\\s++authorization|[\\w.]++)"
                    + "|\\bset_config\\s*+\\(\\s*+'([\\w.]++)'\\s*+,(?:[^()',]++|'[^']*+'|\\([^()]*+\\)){1,20}+,\\s*+true\\s*+\\)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern NOT_FOR_SESSION = Pattern.compile(
            "\\bset_config\\s*+\\((?!(?:[^()']|'[^']*+'|\\([^()]*+\\)){1,200}?,\\s*+false\\s*+\\))",
            Pattern.CASE_INSENSITIVE);

    private SettingNames() {}

    /** The settings that the statement names in {@code SET LOCAL} or {@code set_config(…, true)}, if they can be changed back. */
    static List<String> namesIn(String sql) {
        return CHANGE.matcher(sql)
                .results()
                .map(SettingNames::nameOf)
                .filter(name -> !name.matches("transaction(_isolation|_read_only|_deferrable)?"))
                .toList();
    }

    /** Whether a {@code set_config} call may be local, although {@link #namesIn} does not find its setting. */
    static boolean hasUnnamedIn(String sql) {
        return NOT_FOR_SESSION.matcher(CHANGE.matcher(sql).replaceAll(" ")).find();
    }

    private static String nameOf(MatchResult change) {
        return canonical(change.group(1) != null ? change.group(1) : change.group(2));
    }

    /** The name by which {@code current_setting} knows a setting. */
    static String canonical(String written) {
        String name = written.toLowerCase(Locale.ROOT).replaceAll("\\s+", "_");
        return switch (name) {
            case "time_zone" -> "timezone";
            case "schema" -> "search_path";
            default -> name;
        };
    }
}
