package io.distlock.txn.xa.joined;

import io.distlock.txn.xa.SqlEffect;
import io.distlock.txn.xa.SqlNames;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The SQL of one execution, and what patterns reveal about it. Confined to one thread. */
final class StatementText {

    private static final Pattern NOT_CODE = Pattern.compile("'[^']*+'|/\\*.*?(?:\\*/|\\z)|--[^\\n]*+", Pattern.DOTALL);
    private static final String TABLE = "\\s++(?:[\\w\"`]++\\.)?[\"`]?(?!distlock_)(\\w++)";
    private static final String UPDATE = "(?<!for |key |do )update";
    private static final Pattern WRITTEN =
            Pattern.compile("\\b(?:into|delete[\\s\\w]{1,30}?from|" + UPDATE + ")" + TABLE);
    private static final Pattern READ = Pattern.compile("\\b(?:from|join|" + UPDATE + ")" + TABLE);
    private static final Pattern UPSERT = Pattern.compile("\\b(?:(?:do|key)\\s++update|(?:merge|replace)\\s++into)\\b");
    private static final Pattern DML = Pattern.compile("[\\s(]*+(?:select|with|insert|update|delete|merge)\\b");
    private static final Pattern CALL = Pattern.compile("[\\s{?=]*+call\\b");
    private static final Pattern QUERY = Pattern.compile("[\\s(]*+(?:select|with)\\b[^;]*+[;\\s]*+");
    private static final Pattern FUNCTION = Pattern.compile("(?<![\\w$\\P{ASCII}])([\\w$\\P{ASCII}]++)\\s*+\\(");
    private static final Pattern LOCK_OR_QUOTED_FUNCTION = Pattern.compile("\\bfor\\s|\"\\s*+\\(");
    private static final Pattern UNLOCK = Pattern.compile("\\b(?:pg_advisory_unlock\\w*+|release_lock)\\s*+\\(");
    private static final Pattern EMPTIED_AT_COMMIT = Pattern.compile(
            "\\bon\\s++commit\\s++delete\\b|\\bif\\s++not\\s++exists\\b[^;]*\\bon\\s++commit\\s++drop\\b");

    private final SqlEffect effect;
    private final String sql;

    private @Nullable String code;

    /** @param sql for a batch, its statements separated by semicolons */
    StatementText(SqlEffect effect, String sql) {
        this.effect = effect;
        this.sql = sql;
    }

    SqlEffect effect() {
        return effect;
    }

    String sql() {
        return sql;
    }

    /** The text in lower case, without comments and string literals. */
    String code() {
        if (code == null) {
            code = NOT_CODE.matcher(sql).replaceAll(" ").toLowerCase(Locale.ROOT);
        }
        return code;
    }

    /** An estimate for warnings, which misses views, routines and triggers. */
    List<String> writtenTables() {
        return effect == SqlEffect.READ ? List.of() : names(WRITTEN);
    }

    /** The same estimate for the tables on whose rows the result depends. */
    List<String> readTables() {
        Stream<String> parsed = SqlNames.of(sql).stream()
                .flatMap(names -> names.tables().stream().filter(Predicate.not(names.targets()::contains)))
                .map(table -> table.substring(table.indexOf('.') + 1).toLowerCase(Locale.ROOT));
        List<String> upserted = UPSERT.matcher(code()).find() ? writtenTables() : List.of();
        return Stream.concat(Stream.concat(names(READ).stream(), upserted.stream()), parsed)
                .toList();
    }

    /** Whether its result can depend on existing rows, also through a routine. False for a plain insert. */
    boolean mayReadTables() {
        return effect == SqlEffect.READ
                || isPlainQuery()
                || isCall()
                || !readTables().isEmpty();
    }

    List<String> localSettings() {
        return effect == SqlEffect.UNKNOWN || callsSetConfig() ? LocalSettings.namesIn(sql) : List.of();
    }

    boolean hasUnnamedLocalSetting() {
        return callsSetConfig() && LocalSettings.hasUnnamedIn(sql);
    }

    /** A procedure can change any table. */
    boolean isCall() {
        return effect == SqlEffect.UNKNOWN && CALL.matcher(code()).lookingAt();
    }

    boolean isDml() {
        return DML.matcher(code()).lookingAt();
    }

    /** Includes keywords that precede a parenthesis. */
    List<String> functions() {
        return names(FUNCTION);
    }

    /** Whether it is a query without locks, whose effect depends on its {@link #functions}. */
    boolean isPlainQuery() {
        return effect == SqlEffect.UNKNOWN
                && QUERY.matcher(code()).matches()
                && !LOCK_OR_QUOTED_FUNCTION.matcher(code()).find();
    }

    /** Excludes a plain {@code ON COMMIT DROP}, whose second use fails. */
    boolean createsTableEmptiedAtCommit() {
        return effect != SqlEffect.READ
                && !isDml()
                && EMPTIED_AT_COMMIT.matcher(code()).find();
    }

    boolean releasesSessionLock() {
        return effect == SqlEffect.UNKNOWN && UNLOCK.matcher(code()).find();
    }

    private boolean callsSetConfig() {
        return effect != SqlEffect.READ && code().contains("set_config") && isDml();
    }

    private List<String> names(Pattern pattern) {
        return pattern.matcher(code()).results().map(name -> name.group(1)).toList();
    }
}
