package io.distlock.txn.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.distlock.jdbc.DatabaseProduct;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementTextTests {

    /** Quadratic work on a text of this length takes minutes. */
    private static final int LONG_TEXT_CHARS = 1_000_000;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT * FROM a JOIN b ON a.id = b.id | '' | a b",
                "SELECT * FROM a FOR UPDATE | '' | a",
                "UPDATE IGNORE stock SET amount = 1 | stock | stock",
                "UPDATE Shop.`Stock` SET amount = (SELECT max(id) FROM b) | stock | b stock",
                "DELETE FROM ONLY b | b | b",
                "REPLACE a VALUES (1) | a | a",
                "REPLACE a (id) SELECT id FROM b | a | a b",
                "INSERT INTO a (id) VALUES (1) | a | ''",
                "INSERT INTO a SELECT id FROM b | a | b",
                "INSERT INTO a SELECT max(id) + 1 FROM a | a | a",
                "INSERT INTO a VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 2 | a | a",
                "INSERT INTO a VALUES (1) ON DUPLICATE KEY UPDATE n = 2 | a | a",
                "MERGE INTO a KEY (id) VALUES (1) | a | a",
                "WITH gone AS (DELETE FROM a RETURNING id) SELECT 1 | a | a",
                "DELETE FROM a /* FROM b */; INSERT INTO c VALUES (1) | a c | a c",
                "UPDATE a SET n = 1 --note | a | a",
                "SELECT replace(n, '\\', '/') FROM a | '' | a",
                "CALL restock(1) | '' | ''"
            })
    void findsWrittenAndReadTables(String sql, String written, String read) {
        StatementText text = StatementText.of(sql);

        assertThat(String.join(" ", text.writtenTables())).isEqualTo(written);
        assertThat(String.join(" ", text.readTables())).isEqualTo(read);
        assertThat(text.writes()).isEqualTo(!written.isEmpty());
    }

    @Test
    void ownTablesAreLeftOut() {
        StatementText text = StatementText.of("UPDATE distlock_fence SET token = 2");

        assertThat(text.writes()).isTrue();
        assertThat(text.writtenTables()).isEmpty();
        assertThat(text.readTables()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "INSERT INTO a VALUES (1), false",
        "INSERT INTO a VALUES ($1), false",
        "CREATE TABLE a (id INT), false",
        "INSERT INTO a VALUES (1) ON DUPLICATE KEY UPDATE n = 2, true",
        "UPDATE a SET n = $1, true",
        "SELECT price_of(1), true",
        "{call restock(1)}, true"
    })
    void recognizesStatementsThatMayDependOnExistingRows(String sql, boolean mayRead) {
        assertThat(StatementText.of(sql).mayReadTables()).isEqualTo(mayRead);
    }

    @Test
    void namesAreParsedOnce() {
        StatementText text = StatementText.of("UPDATE a SET n = 1");

        SqlNames first = text.names().orElseThrow();

        assertThat(text.names()).containsSame(first);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "~SELECT ~ | a | ~ + f(1)~",
                "~SELECT f(1) ~ | ~/* ~ | ~~",
                "~SELECT ~ | a. | a",
                "SELECT ' | \\\\ | ';",
                "~SELECT a ~ | ~#> '#' ~ | ;",
                "~SELECT ~ | set_config('a', | ~~",
                "SELECT row_count | ~ ~ | 1",
                "INSERT INTO a VALUES | (?,'b'), | (1)",
                "~~ | ~; ~ | COMMIT"
            })
    @Tag("slow")
    void everyMethodFinishesOnALongText(String start, String repeated, String end) {
        String sql = start + repeated.repeat(LONG_TEXT_CHARS / repeated.length()) + end;

        assertThatNoException().isThrownBy(() -> callEveryMethod(StatementText.of(sql)));
    }

    @Test
    void manyDistinctSettingsAreCollectedOnce() {
        String sql =
                IntStream.range(0, 100_000).mapToObj("SET a%d=1"::formatted).collect(Collectors.joining(";"));

        assertThat(SessionChange.of(StatementText.of(sql), DatabaseProduct.POSTGRESQL)
                        .variables())
                .hasSize(100_000);
    }

    private static List<Object> callEveryMethod(StatementText text) {
        return List.of(
                text.names(),
                text.writtenTables(),
                text.writes(),
                text.readTables(),
                text.mayReadTables(),
                text.mayLock(),
                text.usesRowCount(),
                SqlEffect.commits(text.sql()),
                SqlEffect.endsOnPostgres(text.sql()),
                text.commitsOnMySql(),
                text.localSettings(),
                text.hasUnnamedLocalSetting(),
                text.isCall(),
                text.isDml(),
                text.functions(),
                text.isPlainQuery(),
                text.createsTableEmptiedAtCommit(),
                text.releasesSessionLock(),
                SessionChange.of(text, DatabaseProduct.POSTGRESQL),
                SessionChange.of(text, DatabaseProduct.MYSQL));
    }
}
