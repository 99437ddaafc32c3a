package io.distlock.txn.sql;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.txn.sql.SessionVariable.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a statement leaves in its session after its transaction has ended.
 *
 * @param isOpaque whether it also leaves state that cannot be copied, such as a lock or a temporary table
 */
public record SessionChange(List<SessionVariable> variables, boolean isOpaque) {

    public static final SessionChange NONE = new SessionChange(List.of(), false);

    private static final SessionChange OPAQUE = new SessionChange(List.of(), true);

    private static final Pattern OPAQUE_STATEMENT = Pattern.compile(
            "(?:^|;)\\s*+(?:create\\s++(?:local\\s++)?temp(?:orary)?\\b(?![^;]*on\\s++commit\\s++drop)|(?:prepare|listen|discard)\\b)");
    private static final Pattern SESSION_LOCK =
            Pattern.compile("\\b(?:pg_(?:try_)?advisory_lock\\w*+|get_lock)\\s*+\\(");
    private static final Pattern SETTING = Pattern.compile(
            "(?:^|;)\\s*+(set|reset|use)\\b\\s*+(?!(?:transaction|constraints|global|persist|statement)\\b)([^;]*+)");
    private static final Pattern POSTGRES_NAME =
            Pattern.compile("(?:session\\s++)?\"?(time\\s++zone|[\\w.]++)(?!\"\\.)");
    private static final Pattern SET_CONFIG = Pattern.compile(
            "\\bset_config\\s*+\\((?!(?:[^()']|'[^']*+'|\\([^()]*+\\)){1,200}?,\\s*+true\\s*+\\))\\s*+"
                    + "(?:'([\\w.]++)'\\s*+,(?=(?:[^()']|'[^']*+'|\\([^()]*+\\)){1,200}?,\\s*+false\\s*+\\)))?",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern MYSQL_ASSIGNMENT =
            Pattern.compile("(?:^|,)\\s*+(?:(?:session|local)\\s++|@@(?:session\\.|local\\.)?|(@))?([\\w.]++)\\s*+:?=");

    /** Keywords, values that the server changes by itself, and settings that the driver or the branch manages. */
    private static final Pattern NOT_COPYABLE = Pattern.compile(
            "all|authorization|characteristics|names|seed|xml|autocommit|sql_log_bin|timestamp|(?:last_)?insert_id"
                    + "|lock_timeout|innodb_lock_wait_timeout|(?:transaction_|tx_|global\\.).*");

    /** A quick test that spares ordinary statements the other patterns. */
    public static boolean isPossible(StatementText text) {
        return text.effect() == SqlEffect.UNKNOWN || (text.effect() == SqlEffect.WRITE && !text.isDml());
    }

    public static SessionChange of(StatementText text, DatabaseProduct product) {
        List<SessionChange> changes = new ArrayList<>();
        SessionChange change = OPAQUE_STATEMENT.matcher(text.code()).find()
                        || SESSION_LOCK.matcher(text.code()).find()
                ? OPAQUE
                : NONE;
        if (text.effect() == SqlEffect.WRITE) {
            return change; // the SET statements in the definition of a routine do not run
        }
        changes.add(change);
        for (Matcher setting = SETTING.matcher(text.code()); setting.find(); ) {
            changes.add(
                    switch (product) {
                        case POSTGRESQL -> ofPostgres(setting.group(2));
                        case MYSQL ->
                            setting.group(1).equals("use")
                                    ? ofVariable(Kind.MYSQL_DATABASE, "database")
                                    : ofMySql(setting.group(2));
                        default -> OPAQUE;
                    });
        }
        for (Matcher call = SET_CONFIG.matcher(text.sql()); product == DatabaseProduct.POSTGRESQL && call.find(); ) {
            changes.add(
                    call.group(1) == null ? OPAQUE : ofVariable(Kind.POSTGRES, SettingNames.canonical(call.group(1))));
        }
        return combined(changes);
    }

    private static SessionChange ofPostgres(String assignment) {
        Matcher name = POSTGRES_NAME.matcher(assignment);
        if (!name.lookingAt()) {
            return OPAQUE;
        }
        return name.group(1).equals("local") ? NONE : ofVariable(Kind.POSTGRES, SettingNames.canonical(name.group(1)));
    }

    private static SessionChange ofMySql(String statement) {
        if (statement.contains("row_count") || statement.contains("found_rows")) {
            return OPAQUE; // reading the original value would change their results
        }
        String assignments = withoutParentheses(statement);
        return combined(Stream.concat(
                        Stream.of(MYSQL_ASSIGNMENT.matcher(assignments).lookingAt() ? NONE : OPAQUE),
                        MYSQL_ASSIGNMENT
                                .matcher(assignments)
                                .results()
                                .map(one -> ofVariable(
                                        one.group(1) == null ? Kind.MYSQL_SYSTEM : Kind.MYSQL_USER, one.group(2))))
                .toList());
    }

    private static String withoutParentheses(String code) {
        StringBuilder outside = new StringBuilder();
        int depth = 0;
        for (int at = 0; at < code.length(); at++) {
            char c = code.charAt(at);
            if (c == '(') {
                depth++;
            } else if (c == ')') {
                depth--;
            } else if (depth == 0) {
                outside.append(c);
            }
        }
        return outside.toString();
    }

    private static SessionChange ofVariable(Kind kind, String name) {
        return kind != Kind.MYSQL_USER && NOT_COPYABLE.matcher(name).matches()
                ? OPAQUE
                : new SessionChange(List.of(new SessionVariable(kind, name)), false);
    }

    private static SessionChange combined(List<SessionChange> changes) {
        return new SessionChange(
                changes.stream()
                        .flatMap(change -> change.variables.stream())
                        .distinct()
                        .toList(),
                changes.stream().anyMatch(SessionChange::isOpaque));
    }
}
