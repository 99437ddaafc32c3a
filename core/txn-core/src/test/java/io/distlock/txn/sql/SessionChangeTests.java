package io.distlock.txn.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.simulation.Seeds;
import io.distlock.simulation.check.RandomText;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionChangeTests {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
            PostgreSQL | /* tenant */ SET search_path TO acme, public                  | search_path      | false
            PostgreSQL | set session role reader; RESET "app.Tenant"                   | role app.tenant  | false
            PostgreSQL | SET TIME ZONE 'UTC'; SET SCHEMA 'a; set b = 1'                | timezone search_path | false
            PostgreSQL | SELECT set_config('a.b', ?, false), set_config('a.c', ?, true) | a.b             | false
            PostgreSQL | SET LOCAL role reader; SET CONSTRAINTS ALL DEFERRED           | ~~               | false
            PostgreSQL | SELECT pg_advisory_xact_lock(1), set_config(?, ?, true)       | ~~               | false
            PostgreSQL | CREATE TEMP TABLE t (n INT) ON COMMIT DROP                    | ~~               | false
            PostgreSQL | SELECT set_config(?, ?, false)                                | ~~               | true
            PostgreSQL | SELECT pg_try_advisory_lock(1)                                | ~~               | true
            PostgreSQL | SELECT set_config('a.b', ?, ?)                                | ~~               | true
            PostgreSQL | RESET ALL                                                     | ~~               | true
            MySQL      | USE `acme`                                                    | database         | false
            MySQL      | SET @tenant := ?, SESSION sql_mode = 'a,b', @@time_zone = ?   | tenant sql_mode time_zone | false
            MySQL      | SET @ok = (SELECT IF(n > 5, n = 7, 0) FROM t)                 | ok               | false
            MySQL      | SET @changed = ROW_COUNT()                                    | ~~               | true
            MySQL      | SET NAMES utf8mb4                                             | ~~               | true
            MariaDB    | CREATE TEMPORARY TABLE t (n INT)                              | ~~               | true
            H2         | SET SCHEMA acme                                               | ~~               | true
            """)
    void findsWhatOutlastsTheTransaction(String product, String sql, String names, boolean isOpaque) {
        SessionChange change = SessionChange.of(text(sql), productOf(product));

        assertThat(change.variables().stream().map(SessionVariable::name).collect(Collectors.joining(" ")))
                .isEqualTo(names);
        assertThat(change.isOpaque()).isEqualTo(isOpaque);
    }

    /** The names become part of statements. */
    @Test
    void damagedStatementsYieldOnlyNames() {
        Seeds.first(300).run(simulation -> {
            StatementText text = text(
                    new RandomText(simulation.random(), "'\"`(),;@/*- ")
                            .damaged(
                                    "SET a.b = 'c', @d = 1; SELECT set_config('e.f', lower('G'), false) FROM h; UPDATE i SET j = 1"));

            for (String product : List.of("PostgreSQL", "MySQL")) {
                assertThat(SessionChange.of(text, productOf(product)).variables())
                        .allMatch(variable -> variable.name().matches("[\\w.]+"));
            }
            assertThat(text.readTables()).allMatch(table -> table.matches("\\w+"));
        });
    }

    private static StatementText text(String sql) {
        return new StatementText(SqlEffect.ofArguments(new Object[] {sql}), sql);
    }

    private static DatabaseProduct productOf(String name) {
        return name.equals("MariaDB") ? DatabaseProduct.MYSQL : DatabaseProduct.valueOf(name.toUpperCase(Locale.ROOT));
    }
}
