package io.distlock.txn.xa.joined;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The PostgreSQL settings that a local transaction changes for its own duration, such as the tenant of a row security policy. Its commit
 * does not end the branch's transaction, so they must be restored explicitly. Confined to one thread.
 */
final class LocalSettings {

    private static final Pattern CHANGE = Pattern.compile(
            "\\bset\\s++local\\s++\"?(time\\s++zone|session\\s++authorization|[\\w.]++)"
                    + "|\\bset_config\\s*+\\(\\s*+'([\\w.]++)'\\s*+,(?:[^()',]++|'[^']*+'|\\([^()]*+\\)){1,20}+,\\s*+true\\s*+\\)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern NOT_FOR_SESSION = Pattern.compile(
            "\\bset_config\\s*+\\((?!(?:[^()']|'[^']*+'|\\([^()]*+\\)){1,200}?,\\s*+false\\s*+\\))",
            Pattern.CASE_INSENSITIVE);

    private record Setting(String name, @Nullable String value) {}

    /** The last change comes first. */
    private final Deque<Setting> originals = new ArrayDeque<>();

    /** The settings that the statement names in {@code SET LOCAL} or {@code set_config(…, true)}, if they can be changed back. */
    static List<String> namesIn(String sql) {
        return CHANGE.matcher(sql)
                .results()
                .map(LocalSettings::nameOf)
                .filter(name -> !name.matches("transaction(_isolation|_read_only|_deferrable)?"))
                .toList();
    }

    /** Whether a {@code set_config} call may be local, although {@link #namesIn} does not find its setting. */
    static boolean hasUnnamedIn(String sql) {
        return NOT_FOR_SESSION.matcher(CHANGE.matcher(sql).replaceAll(" ")).find();
    }

    /** Reads the current values, before a statement changes them. */
    void remember(Connection connection, List<String> names) throws SQLException {
        for (String name : names) {
            if (originals.stream().noneMatch(original -> original.name().equals(name))) {
                String value = read(connection, name);
                if (value != null || name.contains(".")) { // only a custom setting can be new
                    originals.push(new Setting(name, value));
                }
            }
        }
    }

    void restore(Connection connection) throws SQLException {
        for (Setting original : originals) {
            try (PreparedStatement statement = connection.prepareStatement("SELECT set_config(?, ?, true)")) {
                statement.setString(1, original.name());
                statement.setString(2, original.value());
                statement.execute();
            }
        }
    }

    private static @Nullable String read(Connection connection, String name) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT current_setting(?, true)")) {
            statement.setString(1, name);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                return row.getString(1);
            }
        }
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
