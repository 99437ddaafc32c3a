package io.distlock.txn.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tables and routines that a statement names. It can list too many, such as common table expressions, but never too few. A name keeps
 * its qualifier. Unless it was quoted, its ASCII letters are in lower case; PostgreSQL folds no others in UTF-8.
 *
 * @param tables all that it uses
 * @param targets those of the tables that it may change
 * @param routines each with the suffix {@link #ROUTINE}
 * @param operation suffix for its targets; empty if it has several operations, or is an insert that depends on their rows
 * @param readsTargets whether its result depends on the existing rows of its targets, as that of an update or upsert does
 */
public record SqlNames(
        Set<String> tables, Set<String> targets, Set<String> routines, String operation, boolean readsTargets) {

    public static final String ROUTINE = "()";
    public static final String INSERT = "/insert";

    private static final Set<String> STATEMENTS = SqlEffect.words(
            "select with values table insert update delete merge replace set reset show use savepoint release rollback");
    private static final Set<String> BEFORE_TABLE =
            SqlEffect.words("into only lateral ignore low_priority high_priority delayed");
    private static final Set<String> OPERATIONS =
            SqlEffect.words("insert update delete merge replace conflict ignore portion");
    private static final Set<String> CHANGING_ROWS = SqlEffect.words("update delete merge replace");
    private static final Set<String> SUBQUERIES = SqlEffect.words("select with values table");

    /** Keywords, and functions that applications do not redefine. The catalog decides about all others. */
    private static final Set<String> NOT_ROUTINES = SqlEffect.words(
            """
    all and any array as between by case conflict distinct else except exists from group having in index insert intersect
    join key lateral like limit not on or over row select set then union using value values when where
    abs avg cast coalesce concat count found_rows last_insert_id lower max min now nullif replace round row_count sum upper""");

    /** More than a catalog, schema and table. It keeps the tokenizer linear. */
    private static final int QUALIFIER_LENGTH_MAX = 1000;

    /** PostgreSQL truncates longer names. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\p{N}_-]{1,63}(?:\\.[\\p{L}\\p{N}_-]{1,63})?");

    /** Empty for procedure calls, DDL, unusual names, and text that the supported databases would split differently. */
    static Optional<SqlNames> of(String sql) {
        List<Token> tokens = tokenize(sql);
        return tokens.isEmpty() ? Optional.empty() : new Parser().parse(tokens);
    }

    /** The name of a table or routine without its qualifier, operation and parentheses. */
    public static String unqualified(String name) {
        return withoutOperation(name.substring(name.lastIndexOf('.') + 1)).replace(ROUTINE, "");
    }

    /** The {@linkplain #unqualified unqualified name} in lower case, by which names are compared. */
    public static String keyOf(String name) {
        return unqualified(name).toLowerCase(Locale.ROOT);
    }

    /** A written table is followed by a slash and its operation, as in {@code item/insert}. None stands for any. */
    public static String withoutOperation(String name) {
        return name.split("/", -1)[0];
    }

    /** The targets, each with its operation. */
    public Set<String> changes() {
        return Set.copyOf(targets.stream().map(table -> table + operation).toList());
    }

    private static List<Token> tokenize(String sql) {
        List<Token> tokens = new ArrayList<>();
        Token previous = Token.SEPARATOR;
        for (int at = 0, end; at < sql.length(); at = end) {
            end = SqlEffect.endOfToken(sql, at, previous.keyword());
            if (end < 0) {
                return List.of();
            }
            if (Character.isWhitespace(sql.charAt(at)) || sql.startsWith("/*", at) || sql.startsWith("--", at)) {
                continue;
            }
            Token token = Token.of(sql.substring(at, end));
            int size = tokens.size();
            if (token.isName()
                    && previous.is(".")
                    && size > 1
                    && tokens.get(size - 2).isQualifier()) {
                if (tokens.get(size - 2).name().length() > QUALIFIER_LENGTH_MAX) {
                    return List.of();
                }
                token = new Token("", tokens.get(size - 2).name() + "." + token.name());
                tokens.subList(size - 2, size).clear();
            }
            tokens.add(token);
            previous = token;
        }
        return tokens;
    }

    /**
     * A word, symbol or literal.
     *
     * @param keyword empty if it is quoted or qualified
     * @param name empty for a symbol or literal
     */
    private record Token(String keyword, String name) {

        static final Token SEPARATOR = new Token(";", "");

        static Token of(String text) {
            char first = text.charAt(0);
            if (first == '"' || first == '`') {
                return new Token("", text.substring(1, text.length() - 1));
            }
            String word = first == '\'' ? "" : fold(text);
            return new Token(word, SqlEffect.isWordPart(first) ? word : "");
        }

        private static String fold(String text) {
            char[] letters = text.toCharArray();
            for (int i = 0; i < letters.length; i++) {
                if (letters[i] <= Byte.MAX_VALUE) {
                    letters[i] = Character.toLowerCase(letters[i]);
                }
            }
            return new String(letters);
        }

        boolean is(String text) {
            return keyword.equals(text);
        }

        boolean isName() {
            return !name.isEmpty();
        }

        /** A number can end with a dot. */
        boolean isQualifier() {
            return isName() && (keyword.isEmpty() || !name.chars().allMatch(Character::isDigit));
        }
    }

    /** The state inside one pair of parentheses. */
    private static final class Level {

        /** False for the arguments of a function, where FROM precedes no table. */
        boolean isStatement;

        boolean isInTableList;
        boolean expectsTable;
        boolean namesTargets;
        boolean hasJoin;
    }

    private static final class Parser {

        private final SqlNames names = new SqlNames(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), "", false);
        private final Set<String> operations = new TreeSet<>();
        private final Set<String> sources = new TreeSet<>();
        private final Deque<Level> outer = new ArrayDeque<>();
        private Level level = new Level();
        private boolean hasBegun;
        private boolean lacksTarget;

        Optional<SqlNames> parse(List<Token> tokens) {
            for (int i = 0; i < tokens.size(); i++) {
                Token previous = i == 0 ? Token.SEPARATOR : tokens.get(i - 1);
                if (!accept(
                        previous,
                        tokens.get(i),
                        i + 1 < tokens.size() && tokens.get(i + 1).is("("))) {
                    return Optional.empty();
                }
            }
            boolean isPlain = Stream.concat(names.tables.stream(), names.routines.stream())
                    .allMatch(name ->
                            PLAIN_NAME.matcher(name.replace(ROUTINE, "")).matches());
            String all = "/" + String.join(" ", operations);
            boolean readsTarget = names.targets.stream().map(SqlNames::keyOf).anyMatch(sources::contains);
            boolean isKnown = all.equals(INSERT) ? !readsTarget : all.equals("/update") || all.equals("/delete");
            SqlNames found = new SqlNames(
                    names.tables,
                    names.targets,
                    names.routines,
                    isKnown ? all : "",
                    readsTarget || operations.stream().anyMatch(CHANGING_ROWS::contains));
            return isPlain && !lacksTarget && outer.isEmpty() ? Optional.of(found) : Optional.empty();
        }

        /** Returns false if the statement is not understood. */
        private boolean accept(Token previous, Token token, boolean hasArguments) {
            if (token.is(";")) {
                hasBegun = false;
                level = new Level();
                return !lacksTarget;
            }
            if (token.is("(") || token.is("[")) {
                open();
                return true;
            }
            if (token.is(")") || token.is("]")) {
                if (outer.isEmpty()) {
                    return false;
                }
                level = outer.pop();
                return true;
            }
            // MariaDB's SET STATEMENT can precede any other statement.
            if (hasBegun
                    ? !level.isStatement && previous.is("set") && token.is("statement")
                    : !STATEMENTS.contains(token.keyword())) {
                return false;
            }
            hasBegun = true;
            if (OPERATIONS.contains(token.keyword()) && !(token.is("replace") && hasArguments)) {
                operations.add(token.keyword());
            }
            if (level.expectsTable && !SUBQUERIES.contains(token.keyword())) {
                return acceptTable(token, hasArguments);
            }
            level.expectsTable = false;
            if (hasArguments) {
                addRoutine(token);
            }
            if (!isPhrase(previous, token)) {
                acceptKeyword(token.keyword(), hasArguments);
            }
            return true;
        }

        /** Whether a keyword begins no clause, as in FOR UPDATE, DO UPDATE and IS DISTINCT FROM. */
        private static boolean isPhrase(Token previous, Token token) {
            return switch (previous.keyword()) {
                case "for", "then", "as" -> !token.is(",");
                case "do", "key" -> token.is("update");
                case "distinct" -> token.is("from");
                default -> false;
            };
        }

        private void open() {
            Level inner = new Level();
            inner.expectsTable = level.expectsTable;
            inner.isInTableList = level.expectsTable;
            inner.namesTargets = level.expectsTable && level.namesTargets;
            level.expectsTable = false;
            outer.push(level);
            level = inner;
        }

        private boolean acceptTable(Token token, boolean hasArguments) {
            if (BEFORE_TABLE.contains(token.keyword())) {
                return true;
            }
            level.expectsTable = false;
            if (hasArguments && level.isInTableList) {
                addRoutine(token);
                return token.isName();
            }
            names.tables.add(token.name());
            if (level.namesTargets) {
                names.targets.add(token.name());
                lacksTarget = false;
            } else {
                sources.add(keyOf(token.name()));
            }
            level.namesTargets &= level.isInTableList;
            return token.isName();
        }

        private void acceptKeyword(String keyword, boolean hasArguments) {
            switch (keyword) {
                case "insert", "replace", "merge", "into" -> {
                    if (!hasArguments) {
                        beginWrite(true, false);
                    }
                }
                case "update" -> beginWrite(true, true);
                case "delete" -> beginWrite(false, false);
                case "from", "using" -> {
                    if (level.isStatement && !(keyword.equals("using") && hasArguments && level.hasJoin)) {
                        beginTableList();
                    }
                }
                case "join", "table" -> {
                    level.hasJoin = true;
                    beginTableList();
                }
                case ",", "straight_join" -> level.expectsTable = level.isInTableList;
                case "select", "where", "group", "order", "having", "limit" -> {
                    level.isStatement |= keyword.equals("select");
                    endTableList();
                }
                case "set", "returning" -> {
                    if (level.namesTargets) {
                        endTableList();
                    }
                }
                case "values" -> level.isInTableList &= level.isStatement;
                default -> {}
            }
        }

        private void beginWrite(boolean expectsTable, boolean isList) {
            lacksTarget = true;
            level.isStatement = true;
            level.namesTargets = true;
            level.expectsTable = expectsTable;
            level.isInTableList = isList;
        }

        private void beginTableList() {
            level.isInTableList = true;
            level.expectsTable = true;
        }

        private void endTableList() {
            level.isInTableList = false;
            level.namesTargets = false;
        }

        private void addRoutine(Token token) {
            if (token.isName() && !NOT_ROUTINES.contains(token.keyword())) {
                names.routines.add(token.name() + ROUTINE);
            }
        }
    }
}
