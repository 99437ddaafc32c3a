package io.distlock.txn.conflict;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.Sql;
import io.distlock.txn.sql.SqlNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The privileges of a session on its whole database. MySQL and MariaDB hide the triggers and routines for which a user has none. */
public record MySqlGrants(String database, Set<String> privileges) {

    private static final Logger log = LoggerFactory.getLogger(MySqlGrants.class);
    private static final Pattern GRANT =
            Pattern.compile("(GRANT|REVOKE) ([A-Z_, ]+) ON (?:\\*|[`\"](.+?)[`\"])\\.\\* .*");

    /**
     * Reads the privileges of a session.
     *
     * @param initial the {@link #list} at startup. MySQL lists a later grant at once, but open sessions do not get it
     */
    static MySqlGrants of(Connection connection, List<String> initial) throws SQLException {
        String database = Objects.toString(Sql.text(connection, "SELECT DATABASE()", 1), "");
        Set<String> privileges = new HashSet<>(parse(database, list(connection)).privileges());
        privileges.retainAll(parse(database, initial).privileges());
        return new MySqlGrants(database, privileges);
    }

    /** Unlike the tables of information_schema, SHOW GRANTS includes active roles. Empty on other databases, or if the query fails. */
    public static List<String> list(Connection connection) throws SQLException {

        if (!DatabaseProduct.MYSQL.isBehind(connection)) {
            return List.of();
        }
        try (Statement statement = TableCatalog.unfiltered(connection).createStatement();
                ResultSet rows = statement.executeQuery("SHOW GRANTS")) {
            List<String> lines = new ArrayList<>();
            while (rows.next()) {
                lines.add(rows.getString(1));
            }
            return lines;
        } catch (SQLException e) {
            log.debug("The privileges of the database user are unknown", e);
            return List.of();
        }
    }

    /** If several patterns match the database, the server applies only one, so a privilege counts if all of them have it. */
    static MySqlGrants parse(String database, List<String> lines) {
        Set<String> global = new HashSet<>();
        Set<String> revoked = new HashSet<>();
        Map<String, Set<String>> byPattern = new HashMap<>();
        for (String line : lines) {
            Matcher grant = GRANT.matcher(line);
            if (!grant.matches()) {
                continue;
            }
            String pattern = grant.group(3);
            List<String> listed = List.of(
                    grant.group(2).replace("ALL PRIVILEGES", "TRIGGER,EXECUTE").split(", ?", -1));
            if (pattern == null) {
                global.addAll(listed);
            } else if (matches(pattern, database)) {
                (grant.group(1).equals("REVOKE") ? revoked : byPattern.computeIfAbsent(pattern, any -> new HashSet<>()))
                        .addAll(listed);
            }
        }
        global.removeAll(revoked);
        byPattern.values().stream()
                .flatMap(Set::stream)
                .filter(privilege -> byPattern.values().stream().allMatch(each -> each.contains(privilege)))
                .forEach(global::add);
        return new MySqlGrants(database, global);
    }

    /** Throws unless the catalog of the database has everything about one of {@link SqlNames}. */
    void requireVisible(String name) throws SQLException {
        int dot = name.indexOf('.');
        if (dot >= 0 && !name.substring(0, dot).equalsIgnoreCase(database)) {
            throw new SQLException("'%s' is in another database".formatted(name));
        }
        String privilege = name.endsWith(SqlNames.ROUTINE) ? "EXECUTE" : "TRIGGER";
        if (!privileges.contains(privilege)) {
            throw new SQLException(
                    "the server hides triggers and routines until the database user gets GRANT TRIGGER, EXECUTE ON `%s`.* and this service restarts"
                            .formatted(database));
        }
    }

    private static boolean matches(String pattern, String database) {
        StringBuilder regex = new StringBuilder();
        for (int at = 0; at < pattern.length(); at++) {
            char c = pattern.charAt(at);
            if (c == '%' || c == '_') {
                regex.append(c == '%' ? ".*" : ".");
            } else {
                regex.append(Pattern.quote(
                        String.valueOf(c == '\\' && at + 1 < pattern.length() ? pattern.charAt(++at) : c)));
            }
        }
        return database.matches(regex.toString());
    }
}
