package io.distlock.txn.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlNamesTests {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
    SELECT stock, `order` FROM item i, shop."Cart" c ORDER BY a, b           | item shop.Cart |      |
    SELECT key FROM a JOIN b ON a.x = ARRAY[1, 2], (c, d) LIMIT ?, ?         | a b c d        |      |
    SELECT 1. FROM a USE INDEX FOR ORDER BY (i), b STRAIGHT_JOIN c           | a b c          |      |
    SELECT extract(year FROM a.day), 'from b' FROM a /* , c */ FOR UPDATE    | a              |      | extract()
    SELECT * FROM (VALUES (1), (?)) v, LATERAL price(1), a WHERE x IN (TABLE b) | a b         |      | price()
    INSERT IGNORE INTO `order` (a) VALUES (?), (now()) ON DUPLICATE KEY UPDATE a = 1, b = 2 | order | order |
    INSERT INTO a(x) SELECT tax(x) FROM b ON CONFLICT (x) DO UPDATE SET x = 1 | a b           | a    | tax()
    REPLACE a VALUE (replace(?, 'a', 'b'))                                   | a              | a    |
    UPDATE a SET x = 1, stock = (SELECT y FROM b) FROM c WHERE x = 1         | a b c          | a    |
    UPDATE a, b JOIN (SELECT x FROM c) d ON 1 = 1 SET b.x = 1                | a b c          | a b  |
    DELETE x FROM a x JOIN b ON 1 = 1 WHERE y IN (SELECT y FROM c)           | a b c          | a b  |
    WITH d AS (DELETE FROM a RETURNING x) INSERT INTO b SELECT x FROM d      | a b d          | a b  |
    MERGE INTO a USING b ON a.x = b.x WHEN MATCHED THEN DELETE               | a b            | a    |
    UPDATE a SET x = 1; DELETE FROM ONLY b;                                  | a b            | a b  |
    UPDATE a JOIN b USING (id) SET a.x = 1                                   | a b            | a b  |
    DELETE FROM a RETURNING id, x                                            | a              | a    |
    delete a1_0 from a a1_0 where a1_0.x like ? escape '!'                   | a              | a    |
    select a1_0.x from a a1_0 where a1_0.id=? for no key update of a1_0      | a              |      |
    insert into a (x) values (?) as tr on duplicate key update x=tr.x,y=tr.y | a              | a    |
    SELECT b.x FROM a do JOIN b ON b.id = do.id                              | a b            |      |
    UPDATE a do JOIN b ON b.id = do.id SET b.x = 1                           | a b            | a b  |
    (SELECT x FROM a LIMIT 1) UNION DISTINCT SELECT x FROM b                 | a b            |      |
    SET search_path = a, b                                                   |                |      |
    SELECT nextval('a')                                                      |                |      | nextval()
    """)
    void namesAreFound(String sql, @Nullable String tables, @Nullable String targets, @Nullable String routines) {
        assertThat(SqlNames.of(sql).orElseThrow())
                .extracting(SqlNames::tables, SqlNames::targets, SqlNames::routines)
                .containsExactly(names(tables), names(targets), names(routines));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    INSERT INTO a (x) VALUES (replace(?, 1, 2)) RETURNING x          | /insert
    INSERT INTO a SELECT x FROM b                                    | /insert
    UPDATE a SET x = (SELECT y FROM b FOR UPDATE)                    | /update
    DELETE FROM a USING b                                            | /delete
    INSERT INTO a SELECT x FROM shop.a                               | ''
    INSERT INTO a TABLE a                                            | ''
    INSERT INTO a VALUES ((SELECT max(x) FROM a))                    | ''
    WITH c AS (SELECT x FROM a) INSERT INTO a SELECT x FROM c        | ''
    INSERT INTO a VALUES (1) ON CONFLICT DO NOTHING                  | ''
    INSERT INTO a VALUES (1) ON CONFLICT (x) DO UPDATE SET y = 1     | ''
    INSERT INTO a VALUES (1) ON DUPLICATE KEY UPDATE y = 1           | ''
    INSERT IGNORE INTO a VALUES (1)                                  | ''
    REPLACE INTO a VALUES (1)                                        | ''
    MERGE INTO a USING b ON 1 = 1 WHEN NOT MATCHED THEN INSERT VALUES (1) | ''
    WITH d AS (DELETE FROM a RETURNING x) INSERT INTO b SELECT x FROM d   | ''
    INSERT INTO a VALUES (1); UPDATE b SET x = 1                     | ''
    DELETE FROM a FOR PORTION OF p FROM x TO y                       | ''
    """)
    void operationIsKnownOnlyIfItIsTheSoleOne(String sql, String operation) {
        assertThat(SqlNames.of(sql).orElseThrow().operation()).isEqualTo(operation);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "CALL p()",
                "{call p}",
                "SELECT 1; TRUNCATE a",
                "DELETE a",
                "SELECT * FROM \"a b\"",
                "SELECT * FROM {oj a LEFT JOIN b}",
                "SELECT 1 /*! FROM a */",
                "SELECT 1)"
            })
    void otherStatementsAreUndetermined(String sql) {
        assertThat(SqlNames.of(sql)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE a SET x = 1", "SELECT x FROM a"})
    void mariaDbSettingsDoNotHideTheStatement(String sql) {
        SqlNames.of("SET STATEMENT max_statement_time = 1 FOR " + sql)
                .ifPresent(names -> assertThat(names.tables()).contains("a"));
    }

    @Test
    void everyTableOfARandomQueryIsFoundAndTruncatedTextDoesNotThrow() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            Set<String> tables = new HashSet<>();
            String sql = "SELECT x FROM " + source(random, tables, 4);

            assertThat(SqlNames.of(sql).orElseThrow().tables()).as(sql).containsAll(tables);
            SqlNames.of(sql.substring(0, random.nextInt(sql.length())))
                    .ifPresent(names -> assertThat(names.targets()).as(sql).isEmpty());
        }
    }

    private static String source(Random random, Set<String> tables, int depth) {
        if (random.nextInt(depth + 1) == 0) {
            String table = "t" + tables.size();
            tables.add(table);
            return pick(random, "@", "\"@\" a", "`@` AS a", "/* where */ @", "@ FORCE INDEX (i, j)")
                    .replace("@", table);
        }
        return pick(
                        random,
                        "<, >",
                        "(< LEFT JOIN > USING (x))",
                        "< JOIN > ON a.order = ')'",
                        "(SELECT 1, 2 FROM < GROUP BY x, y) s, >",
                        "(SELECT (SELECT 1 FROM <) FROM > WHERE x IS DISTINCT FROM y) s",
                        "(WITH c AS (SELECT 1 FROM <) SELECT 1 UNION SELECT 2 FROM >) s")
                .replace("<", source(random, tables, depth - 1))
                .replace(">", source(random, tables, depth - 1));
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static Set<String> names(@Nullable String text) {
        return text == null ? Set.of() : SqlEffect.words(text);
    }
}
