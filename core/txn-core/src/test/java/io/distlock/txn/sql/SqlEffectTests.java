package io.distlock.txn.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement that passes for a read runs outside the branch, so no write may ever pass for one. */
class SqlEffectTests {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1",
                "select i1_0.sku,i1_0.free from item i1_0 where i1_0.sku=?",
                "/* find; update */ SELECT count(*) FROM item WHERE sku IN (?, ?) AND (free > 0);",
                "-- a delete marker\nSELECT * FROM item WHERE note = 'it''s an update; f(x)'",
                "(SELECT a FROM b) UNION (SELECT \"update\" FROM `insert`)",
                "WITH recent AS (SELECT * FROM purchase) SELECT max(id) FROM recent",
                "select i.sku from item i where i.sku like ? escape '\\' order by i.sku",
                "select i.sku from item i where i.sku like replace(?,'\\\\','\\\\\\\\')",
                "SELECT sku FROM item OFFSET ? ROWS FETCH NEXT ? ROWS ONLY",
                "SELECT unix_timestamp(sold), to_date(?, 'YYYY'), mod(free, 2), jsonb_agg(sku) FROM item",
                "SELECT share, uuid(), found_rows(), json_value(a, ?), st_distance(a, b) FROM item",
                "SELECT * FROM item WHERE to_tsvector(note) @@ to_tsquery(?) OR MATCH (note) AGAINST (?)",
                "SELECT body #>> '{a,b}'\nFROM item WHERE body #> '{a}' = ?",
                "WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t WHERE n < 3) SELECT n FROM t",
                "SHOW lock_timeout"
            })
    void plainRead(String sql) {
        assertThat(SqlEffect.of(sql)).isEqualTo(SqlEffect.READ);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SELECT * FROM item FOR UPDATE",
                "SELECT * FROM item LOCK IN SHARE MODE",
                "SELECT * FROM item FOR KEY SHARE",
                "SELECT * FROM item FOR SHARE",
                "SELECT match(1)",
                "SELECT 1 #> '\n, reserve(1) #> '",
                "SELECT 1 #> 2 #> '\n, reserve(1) #> '",
                "WITH t(n) AS (SELECT reserve(1)) SELECT n FROM t",
                "SELECT * INTO copy FROM item",
                "SELECT reserve(?)",
                "SELECT reserve /* units */ (?)",
                "SELECT \"reserve\"(?)",
                "SELECT shop.count(?)",
                "SELECT nextval('ids')",
                "WITH gone AS (DELETE FROM item RETURNING *) SELECT * FROM gone",
                "SELECT 1; TRUNCATE item",
                "SELECT 'a\\'', reserve(1), '\\''",
                "SELECT 'a\\\\\\'', reserve(1), '\\''",
                "SELECT sku LIKE ? ESCAPE '\\'', reserve(1), '\\''",
                "SELECT NEXT VALUE FOR ids",
                "SELECT $$'$$, reserve(1), $$'$$",
                "SELECT 1 /*! , reserve(1) */",
                "SELECT 1--reserve(1)",
                "SELECT 1 -- note\r, reserve(1)",
                "SELECT 1 /* /* */ ' */, reserve(1) /* ' */",
                "SELECT 'unterminated",
                "{call reserve(?)}",
                "SET search_path = north"
            })
    void uncertainStatement(String sql) {
        assertThat(SqlEffect.of(sql)).isEqualTo(SqlEffect.UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"insert into item values (?)", " /* batch */\n UPDATE item SET free = 0", "DELETE FROM item"})
    void write(String sql) {
        assertThat(SqlEffect.of(sql)).isEqualTo(SqlEffect.WRITE);
    }

    @Test
    void callBetweenCompleteTokensIsNeverARead() {
        List<String> tokens = List.of(
                "'a'", "''", "'--'", "'/*'", "\"'\"", "`\"`", "/* ' */", "-- '\n", " ", ",", "(", ")", "x", "?", "书");
        Random random = new Random(44);
        for (int round = 0; round < 20_000; round++) {
            StringBuilder sql = new StringBuilder("SELECT ");
            int position = random.nextInt(8);
            for (int token = 0; token < 8; token++) {
                sql.append(token == position ? " reserve(1) " : tokens.get(random.nextInt(tokens.size())));
            }

            assertThat(SqlEffect.of(sql.toString())).as("%s", sql).isEqualTo(SqlEffect.UNKNOWN);
        }
    }

    @Test
    void commitCountsOnlyAsAStatement() {
        assertThat(List.of(
                        "COMMIT",
                        "/* done */ commit work",
                        "BEGIN; DELETE FROM item; COMMIT",
                        "--seed\nBEGIN; DELETE FROM item; COMMIT;",
                        "# note\nCOMMIT",
                        "DELETE FROM item; -- done\n commit;"))
                .allMatch(SqlEffect::commits);
        assertThat(List.of(
                        "SELECT '; COMMIT'",
                        "SELECT 1 /* ; commit */;",
                        "/* a */ UPDATE item SET n = 1 /* b */ -- commit",
                        "CREATE PROCEDURE p() AS $$ BEGIN NULL; COMMIT; END $$"))
                .noneMatch(SqlEffect::commits);
        assertThat(List.of("BEGIN; DELETE FROM item /* atomic */; END;", "END AND CHAIN"))
                .allMatch(SqlEffect::endsOnPostgres);
        assertThat(SqlEffect.endsOnPostgres("CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT 1; END"))
                .isFalse();
    }

    @Test
    void onlyListedStatementsCommitOnMySql() {
        assertThat(List.of(
                        "CREATE TABLE IF NOT EXISTS item (n INT)",
                        "create table temporary_item (n INT)",
                        "/* monthly */ TRUNCATE item",
                        "DELETE FROM item;\nDROP TABLE item",
                        "LOCK TABLES item WRITE",
                        "# note\nCREATE TABLE item (n INT)",
                        "/*!40000 ALTER TABLE item DISABLE KEYS */",
                        "ANALYZE LOCAL TABLE item",
                        "SET autocommit=1",
                        "SET LOCAL autocommit=1",
                        "SET @@session.autocommit = ON",
                        "START TRANSACTION",
                        "BEGIN"))
                .allMatch(SqlEffect::commitsOnMySql);
        assertThat(List.of(
                        "CREATE TEMPORARY TABLE item (n INT)",
                        "CREATE OR REPLACE TEMPORARY TABLE item (n INT)",
                        "drop /* scratch */ temporary table item",
                        "DROP PREPARE query",
                        "CREATE /*!32302 TEMPORARY */ TABLE item (n INT)",
                        "SET autocommit = 0",
                        "SET @autocommit = 1",
                        "BEGIN NOT ATOMIC SELECT 1; END",
                        "ANALYZE SELECT 1",
                        "/* a */ UPDATE item SET n = /* b */ TRUNCATE(n, 0)",
                        "INSERT INTO item VALUES ('; DROP TABLE item')"))
                .noneMatch(SqlEffect::commitsOnMySql);
    }

    @Test
    void arbitraryTextIsClassified() {
        String alphabet = "'\"`\\/*-#$;() \nselct";
        Random random = new Random(44);
        for (int round = 0; round < 20_000; round++) {
            StringBuilder sql = new StringBuilder("SELECT ");
            random.ints(random.nextInt(12), 0, alphabet.length()).forEach(at -> sql.append(alphabet.charAt(at)));

            assertThat(SqlEffect.of(sql.toString())).as("%s", sql).isNotEqualTo(SqlEffect.WRITE);
        }
    }
}
