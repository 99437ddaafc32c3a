package io.distlock.txn.sql;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a statement can do, as far as its text proves. A statement that is not certain to be a plain read counts as work. */
public enum SqlEffect {
    READ,
    /** For example, a procedure call, a locking read, or a query that calls an unknown function. */
    UNKNOWN,
    WRITE;

    private static final Set<String> READS = words("select with show values table");
    private static final Set<String> WRITES =
            words("insert update delete merge replace truncate create alter drop copy load");

    /** Whitespace, a comment, or the opening of one that MySQL executes. */
    private static final String GAP = "(?:\\s++|(?:--|#)[^\\n]*+|/\\*M?!\\d*+|/\\*.*?\\*/)";

    private static final Pattern COMMIT = statement("commit");
    private static final Pattern END = statement("end(?= *+(?:;|\\z|(?:work|transaction|and)\\b))");
    private static final Pattern ATOMIC_BODY = Pattern.compile("\\bbegin\\s++atomic\\b", Pattern.CASE_INSENSITIVE);

    /** From MySQL's list "Statements That Cause an Implicit Commit". */
    private static final Pattern IMPLICIT_COMMIT = statement(
            "(?:alter|rename|truncate|grant|revoke|flush|optimize|repair|install|uninstall|reset(?! ++persist)"
                    + "|(?:create|drop)(?! ++(?:or ++replace ++)?(?:temporary|prepare)\\b)"
                    + "|(?:lock|check|analyze) ++(?:(?:local|no_write_to_binlog) ++)?tables?|(?:cache|load) ++index"
                    + "|set ++(?:password|(?:@@)?(?:(?:session|local)(?:\\.| ++))?autocommit *+:?= *+(?:1|on|true))"
                    + "|start ++transaction|begin(?= *+(?:;|\\z|work\\b)))");

    /** Words that make a query lock, write, or run further statements. */
    private static final Set<String> NOT_IN_READS = words("insert update delete merge into nextval");

    /** Keywords, types and built-in functions without side effects, which a parenthesis may follow. */
    private static final Set<String> BEFORE_PARENTHESIS = words(
            """
            all and any array as between by case distinct else except exists filter from group having in index intersect join
            lateral like limit materialized not offset on or over row select some then union using values when where
            char decimal numeric timestamp varchar
            abs array_agg avg cast ceil char_length coalesce concat concat_ws convert count curdate current_database current_schema
            current_timestamp database date date_add date_format date_sub date_trunc datediff day dense_rank extract find_in_set floor
            greatest group_concat if ifnull instr json_extract lag lead least left length locate lower max min month now nullif
            position rank replace right round row_number string_agg substr substring sum to_char trim upper version year
            array_to_string bool_and bool_or ceiling character_length date_part from_unixtime hour json_agg json_arrayagg
            json_build_object json_contains json_object json_unquote jsonb_agg jsonb_build_object lpad ltrim md5 minute mod power
            rpad rtrim split_part sqrt str_to_date substring_index timestampadd timestampdiff to_date to_timestamp trunc
            unix_timestamp unnest
            against age array_length bin_to_uuid cardinality convert_tz dayofweek field first_value found_rows gen_random_uuid
            generate_series hex isnull json_array json_exists json_length json_query json_value jsonb_array_elements
            jsonb_array_length jsonb_exists jsonb_extract_path_text jsonb_path_exists last_day last_value match ntile
            phraseto_tsquery plainto_tsquery point quarter rand random regexp_like regexp_replace similarity st_asgeojson st_astext
            st_contains st_distance st_distance_sphere st_dwithin st_geomfromtext st_intersects st_makepoint st_point st_setsrid
            st_within st_x st_y string_to_array to_days to_json to_jsonb to_tsquery to_tsvector ts_headline ts_rank unaccent unhex
            uuid uuid_to_bin websearch_to_tsquery week yearweek""");

    /**
     * Further built-in functions that change no table. It must include those that distlock's own statements call in an application's
     * transaction, because MySQL's catalog cannot rule out a stored function for a user without {@code EXECUTE}.
     */
    private static final Set<String> OUTSIDE_TABLES = words(
            """
            nextval currval lastval set_config get_lock release_lock pg_advisory_xact_lock
            clock_timestamp current_setting dateadd space statement_timestamp utc_timestamp""");

    /** Words that make {@code share} a lock mode and not a column. */
    private static final Set<String> BEFORE_SHARE = words("for key in");

    /** Whether a method of {@link java.sql.Connection} creates a statement with updatable result sets, which can write. */
    public static boolean isUpdatable(Method creator, @Nullable Object @Nullable [] arguments) {
        int concurrency = creator.getName().equals("createStatement") ? 1 : 2;
        return arguments != null
                && arguments.length > concurrency
                && Objects.equals(arguments[concurrency], ResultSet.CONCUR_UPDATABLE);
    }

    /** The effect of the SQL that a JDBC method takes as its first argument, if any. */
    public static SqlEffect ofArguments(@Nullable Object @Nullable [] arguments) {
        return arguments != null && arguments[0] instanceof String sql ? of(sql) : READ;
    }

    /** Whether one of {@link SqlNames#routines} is a built-in function that is known to change no table. */
    public static boolean changesNoTable(String routine) {
        String name = routine.replace(SqlNames.ROUTINE, "");
        return BEFORE_PARENTHESIS.contains(name) || OUTSIDE_TABLES.contains(name);
    }

    static SqlEffect of(String sql) {
        String previous = null;
        boolean begun = false;
        boolean ended = false;
        boolean isQualified = false;
        boolean expectsQueryName = false;
        boolean namesQuery = false;
        boolean awaitsAgainst = false; // only then is "match" MySQL's operator
        int at = 0;
        while (at < sql.length()) {
            char c = sql.charAt(at);
            int end = endOfToken(sql, at, previous);
            if (end < 0) {
                return UNKNOWN;
            }
            if (Character.isWhitespace(c) || sql.startsWith("/*", at) || sql.startsWith("--", at)) {
                at = end;
                continue;
            }
            String word = isWordPart(c) ? sql.substring(at, end).toLowerCase(Locale.ROOT) : null;
            if (!begun && c != '(') {
                if (word == null || !READS.contains(word)) {
                    return word != null && WRITES.contains(word) ? WRITE : UNKNOWN;
                }
                begun = true;
            }
            if (ended
                    || (word != null && NOT_IN_READS.contains(word))
                    || ("share".equals(word) && previous != null && BEFORE_SHARE.contains(previous))
                    || ("next".equals(previous) && "value".equals(word))
                    || (c == '(' && previous != null && !namesQuery && !BEFORE_PARENTHESIS.contains(previous))) {
                return UNKNOWN;
            }
            ended = c == ';';
            awaitsAgainst = (awaitsAgainst && !"against".equals(word)) || (c == '(' && "match".equals(previous));
            // The name of a common table expression can have a list of columns.
            namesQuery = expectsQueryName;
            expectsQueryName = !isQualified && ("with".equals(word) || (namesQuery && "recursive".equals(word)));
            // A quoted or qualified name is not that of a built-in function.
            previous = c == '"' || c == '`' || (word != null && isQualified) ? "" : word;
            isQualified = c == '.';
            at = end;
        }
        return begun && !awaitsAgainst ? READ : UNKNOWN;
    }

    /** Whether it is a COMMIT, or a script with one. */
    static boolean commits(String sql) {
        return hasStatement(sql, COMMIT);
    }

    /** Whether it has PostgreSQL's synonym of COMMIT. In other databases, END closes a block. */
    static boolean endsOnPostgres(String sql) {
        return hasStatement(sql, END) && !ATOMIC_BODY.matcher(sql).find();
    }

    /** Whether MySQL and MariaDB commit the open transaction before one of its statements. */
    static boolean commitsOnMySql(String sql) {
        return hasStatement(sql, IMPLICIT_COMMIT);
    }

    /** Searches a script only as far as its text can be split with certainty. */
    private static boolean hasStatement(String sql, Pattern beginning) {
        Matcher statement = beginning.matcher(sql);
        int last = sql.lastIndexOf(';');
        for (int at = 0; at >= 0 && at <= last; at = endOfTokenOrLine(sql, at)) {
            if (sql.charAt(at) == ';' && statement.region(at + 1, sql.length()).lookingAt()) {
                return true;
            }
        }
        return statement.reset().lookingAt();
    }

    /** The databases differ in what begins a comment, but a whole line that looks like one is one. */
    private static int endOfTokenOrLine(String sql, int at) {
        boolean isComment =
                (at == 0 || sql.charAt(at - 1) == '\n') && (sql.startsWith("--", at) || sql.startsWith("# ", at));
        return isComment ? sql.indexOf('\n', at) : endOfToken(sql, at);
    }

    /** @param words a pattern in which a space stands for whitespace or a comment */
    private static Pattern statement(String words) {
        return Pattern.compile((" *+" + words + "\\b").replace(" ", GAP), Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }

    /** The greater of two effects. */
    public SqlEffect and(SqlEffect other) {
        return compareTo(other) >= 0 ? this : other;
    }

    static int endOfToken(String sql, int start, @Nullable String previousWord) {
        return "escape".equals(previousWord) && isLoneBackslash(sql, start) ? start + 3 : endOfToken(sql, start);
    }

    /** Negative for text that is unterminated, or that the supported databases would split differently. */
    private static int endOfToken(String sql, int start) {
        char c = sql.charAt(start);
        if (c == '\'' || c == '"' || c == '`') {
            int close = sql.indexOf(c, start + 1);
            return close < 0 || isEscaped(sql, close) ? -1 : close + 1;
        }
        if (sql.startsWith("/*", start)) {
            int close = sql.indexOf("*/", start + 2);
            boolean isExecuted = sql.startsWith("/*!", start) || sql.startsWith("/*M!", start);
            return close < 0 || isExecuted || sql.lastIndexOf("/*", close) != start ? -1 : close + 2;
        }
        if (sql.startsWith("--", start)) {
            int end = start;
            while (end < sql.length() && sql.charAt(end) != '\n' && sql.charAt(end) != '\r') {
                end++;
            }
            boolean endsEverywhere = !sql.startsWith("\r", end) || sql.startsWith("\r\n", end);
            return sql.startsWith("-- ", start) && endsEverywhere ? end : -1;
        }
        // PostgreSQL's JSON operator begins a comment in MySQL, which can hide a quote from later lines.
        boolean isJsonPath = sql.startsWith("#>", start) && isPlainLine(sql, start);
        if ((c == '#' && !isJsonPath) || c == '$') {
            return -1;
        }
        int end = start + 1;
        while (isWordPart(c) && end < sql.length() && isWordPart(sql.charAt(end))) {
            end++;
        }
        return end;
    }

    /** Whether every quote and comment that begins in the rest of the line also ends there. The next {@code #} checks what follows it. */
    private static boolean isPlainLine(String sql, int start) {
        for (int at = start + 1, end; at < sql.length() && sql.charAt(at) != '\n' && sql.charAt(at) != '#'; at = end) {
            end = endOfToken(sql, at);
            if (end < 0 || sql.substring(at, end).contains("\n")) {
                return sql.indexOf('\n', at) < 0;
            }
        }
        return true;
    }

    private static boolean isEscaped(String sql, int at) {
        int start = at;
        while (sql.charAt(start - 1) == '\\') {
            start--;
        }
        return (at - start) % 2 == 1;
    }

    /** Where a backslash escapes the quote, a longer literal is no valid escape character, so the statement fails. */
    private static boolean isLoneBackslash(String sql, int at) {
        return sql.startsWith("'\\'", at) && !sql.startsWith("'", at + 3);
    }

    static boolean isWordPart(char c) {
        return c == '_' || c > Byte.MAX_VALUE || Character.isLetterOrDigit(c);
    }

    static Set<String> words(String text) {
        return Set.of(text.split("\\s+", -1));
    }
}
