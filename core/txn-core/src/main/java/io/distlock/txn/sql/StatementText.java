package io.distlock.txn.sql;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The SQL of a statement, and what it reveals. It is read on demand, and once for all executions. Thread-safe. */
public final class StatementText {

    private static final Pattern NOT_CODE = Pattern.compile("'[^']*+'|/\\*.*?(?:\\*/|\\z)|--[^\\n]*+", Pattern.DOTALL);
    private static final Pattern SETTING = Pattern.compile("\\s*set\\s[^(;]*+;?\\s*");
    private static final Pattern INSERT = Pattern.compile("\\s*+insert\\b");
    private static final Pattern CONDITIONAL = Pattern.compile("\\b(?:select|table|ignore|conflict|duplicate)\\b");
    private static final Pattern LOCKING = Pattern.compile("\\b(?:update|share)\\b", Pattern.CASE_INSENSITIVE);
    private static final Pattern ROW_COUNT =
            Pattern.compile("\\b(?:row_count|found_rows)\\s*\\(", Pattern.CASE_INSENSITIVE);
    private static final Pattern DML = Pattern.compile("[\\s(]*+(?:select|with|insert|update|delete|merge)\\b");
    private static final Pattern CALL = Pattern.compile("[\\s{?=]*+call\\b");
    private static final Pattern QUERY = Pattern.compile("[\\s(]*+(?:select|with)\\b[^;]*+[;\\s]*+");
    private static final Pattern FUNCTION = Pattern.compile("(?<![\\w$\\P{ASCII}])([\\w$\\P{ASCII}]++)\\s*+\\(");
    private static final Pattern LOCK_OR_QUOTED_FUNCTION = Pattern.compile("\\bfor\\s|\"\\s*+\\(");
    private static final Pattern UNLOCK = Pattern.compile("\\b(?:pg_advisory_unlock\\w*+|release_lock)\\s*+\\(");
    private static final Pattern EMPTIED_AT_COMMIT = Pattern.compile("\\bon\\s++commit\\s++delete\\b");
    private static final Pattern DROPPED_AT_COMMIT = Pattern.compile("\\bon\\s++commit\\s++drop\\b");
    private static final Pattern IF_NOT_EXISTS = Pattern.compile("\\bif\\s++not\\s++exists\\b");
    private static final Pattern SAVEPOINT = Pattern.compile(
            "(?:^|;)\\s*+(?:savepoint|(rollback|release)(?:\\s++(?:work|transaction))?(?:\\s++to)?(?:\\s++savepoint)?)\\s++"
                    + "([\\w$\\P{ASCII}]++|\"[^\"]++\"|`[^`]++`)\\s*+(?=;|\\z)");
    private static final String OWN_TABLES = "distlock_";

    private final SqlEffect effect;
    private final String sql;

    /** The result of each lambda that was passed to {@link #once}. */
    private final Map<Function<StatementText, ?>, Object> facts = new ConcurrentHashMap<>();

    /**
     * A statement about a savepoint.
     *
     * @param name in lower case, without quotes
     */
    public record SavepointCommand(Kind kind, String name) {

        public enum Kind {
            SAVEPOINT,
            ROLLBACK,
            RELEASE
        }

        private static SavepointCommand of(MatchResult match) {
            return new SavepointCommand(
                    match.group(1) == null
                            ? Kind.SAVEPOINT
                            : Kind.valueOf(match.group(1).toUpperCase(Locale.ROOT)),
                    match.group(2).replaceAll("[\"`]", ""));
        }
    }

    /** @param sql for a batch, its statements separated by semicolons */
    public StatementText(SqlEffect effect, String sql) {
        this.effect = effect;
        this.sql = sql;
    }

    public static StatementText of(String sql) {
        return new StatementText(SqlEffect.of(sql), sql);
    }

    public SqlEffect effect() {
        return effect;
    }

    public String sql() {
        return sql;
    }

    /** The text in lower case, without comments and string literals. */
    String code() {
        return once(text -> NOT_CODE.matcher(text.sql).replaceAll(" ").toLowerCase(Locale.ROOT));
    }

    /** Empty for procedure calls, DDL, unusual names, and text that the supported databases would split differently. */
    public Optional<SqlNames> names() {
        return once(text -> SqlNames.of(text.sql));
    }

    /** The {@linkplain SqlNames#keyOf keys} of the application's tables that it changes. Misses views, routines and triggers. */
    public List<String> writtenTables() {
        return effect == SqlEffect.READ
                ? List.of()
                : once(text -> keysOf(text.tables().stream().flatMap(all -> all.targets().stream())));
    }

    /** Whether it certainly changes rows, also after {@code WITH}. */
    public boolean writes() {
        return effect == SqlEffect.WRITE || !writtenTables().isEmpty();
    }

    /** Whether it changes the application's rows, or calls a procedure. */
    public boolean writesForApplication() {
        return (writes() || isCall()) && !isBookkeeping();
    }

    /** As {@link #writtenTables}, for the tables on whose rows its result depends. */
    public List<String> readTables() {
        return once(text -> keysOf(text.tables().stream().flatMap(all -> all.tables().stream()
                .filter(table -> all.readsTargets() || !all.targets().contains(table)))));
    }

    /** Whether its result can depend on existing rows, also through a routine. False for a plain insert. */
    public boolean mayReadTables() {
        return effect == SqlEffect.READ
                || isPlainQuery()
                || isCall()
                || (tables().isPresent()
                        ? !readTables().isEmpty()
                        : isDml() && !INSERT.matcher(code()).lookingAt());
    }

    /** Whether it is an insert that adds a row unless it fails. */
    public boolean alwaysInserts() {
        return once(text -> INSERT.matcher(text.code()).lookingAt()
                && !CONDITIONAL.matcher(text.code()).find());
    }

    /** Whether it may write although its {@link #effect} is unknown, as a routine can. False for a locking read and a plain setting. */
    public boolean mayHideWrite() {
        return effect == SqlEffect.UNKNOWN
                && !isBookkeeping()
                && (!isDml() || isPlainQuery() || writes())
                && !SETTING.matcher(code()).matches();
    }

    /** Whether a write changes only tables of distlock, such as those of fencing tokens or request records. */
    public boolean isBookkeeping() {
        return sql.contains(OWN_TABLES) && writtenTables().isEmpty();
    }

    /** Whether a query may lock the rows that it reads. */
    public boolean mayLock() {
        return once(text -> LOCKING.matcher(text.sql).find());
    }

    /** Whether it asks for the rows of the previous statement, so that no other may run in between. */
    public boolean usesRowCount() {
        return once(text -> ROW_COUNT.matcher(text.sql).find());
    }

    /** Whether it is a COMMIT, or a script with one. */
    public boolean commitsOn(Connection connection) throws SQLException {
        return effect != SqlEffect.READ
                && (once(text -> SqlEffect.commits(text.sql))
                        || (once(text -> SqlEffect.endsOnPostgres(text.sql))
                                && DatabaseProduct.POSTGRESQL.isBehind(connection)));
    }

    /** Whether MySQL and MariaDB commit the open transaction before it, as they do for DDL. */
    public boolean commitsOnMySql() {
        return effect != SqlEffect.READ && once(text -> SqlEffect.commitsOnMySql(text.sql));
    }

    public List<String> localSettings() {
        return effect == SqlEffect.UNKNOWN || callsSetConfig()
                ? once(text -> List.copyOf(SettingNames.namesIn(text.sql)))
                : List.of();
    }

    public boolean hasUnnamedLocalSetting() {
        return callsSetConfig() && SettingNames.hasUnnamedIn(sql);
    }

    /** A procedure can change any table. */
    public boolean isCall() {
        return effect == SqlEffect.UNKNOWN && CALL.matcher(code()).lookingAt();
    }

    /** Whether it may roll back to a savepoint. False for a query or a plain write. */
    public boolean mayRollBack() {
        return effect == SqlEffect.UNKNOWN ? !QUERY.matcher(code()).matches() : code().contains("rollback");
    }

    /** Omits those that a procedure runs. */
    public List<SavepointCommand> savepointCommands() {
        return effect == SqlEffect.READ
                ? List.of()
                : once(text -> SAVEPOINT
                        .matcher(text.code())
                        .results()
                        .map(SavepointCommand::of)
                        .toList());
    }

    public boolean isDml() {
        return once(text -> DML.matcher(text.code()).lookingAt());
    }

    /** Includes keywords that precede a parenthesis. */
    public List<String> functions() {
        return FUNCTION.matcher(code()).results().map(name -> name.group(1)).toList();
    }

    /** Whether it is a query without locks, whose effect depends on its {@link #functions}. */
    public boolean isPlainQuery() {
        return effect == SqlEffect.UNKNOWN
                && QUERY.matcher(code()).matches()
                && !LOCK_OR_QUOTED_FUNCTION.matcher(code()).find();
    }

    /** Excludes a plain {@code ON COMMIT DROP}, whose second use fails. */
    public boolean createsTableEmptiedAtCommit() {
        return effect != SqlEffect.READ
                && !isDml()
                && (EMPTIED_AT_COMMIT.matcher(code()).find()
                        || (DROPPED_AT_COMMIT.matcher(code()).find()
                                && IF_NOT_EXISTS.matcher(code()).find()));
    }

    public boolean releasesSessionLock() {
        return effect == SqlEffect.UNKNOWN && UNLOCK.matcher(code()).find();
    }

    private boolean callsSetConfig() {
        return effect != SqlEffect.READ && code().contains("set_config") && isDml();
    }

    /** Warnings need no certainty, so for them the databases may disagree about a comment or literal. */
    private Optional<SqlNames> tables() {
        return once(text -> text.names().or(() -> SqlNames.of(text.code())));
    }

    /** @param reader a lambda that captures nothing, so that it is the same object each time */
    @SuppressWarnings("unchecked") // each value is the result of its key
    private <T> T once(Function<StatementText, T> reader) {
        T fact = (T) facts.get(reader);
        if (fact == null) {
            fact = reader.apply(this); // it may need other facts, which computeIfAbsent forbids
            facts.put(reader, fact);
        }
        return fact;
    }

    private static List<String> keysOf(Stream<String> tables) {
        return tables.map(SqlNames::keyOf)
                .filter(table -> !table.startsWith(OWN_TABLES))
                .toList();
    }
}
