package io.distlock.txn.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import io.distlock.simulation.check.RandomText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingNamesTests {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    set local search_path=tenant                                       | search_path
                    /* tenant */ SET LOCAL app.tenant TO 'a'; SET LOCAL ROLE reader    | app.tenant role
                    SET LOCAL "app.Tenant" = 1                                         | app.tenant
                    SET LOCAL TIME ZONE 'UTC'                                          | timezone
                    SET LOCAL SCHEMA 'tenant'                                          | search_path
                    SELECT set_config('app.tenant', CAST(? AS text), true)             | app.tenant
                    SELECT set_config('a.b', 'x, (', false), set_config('a.c', ?, TRUE) | a.c
                    SET LOCAL transaction_read_only = on                               | ``
                    SET search_path = tenant                                           | ``
                    """)
    void findsTheSettingsThatEndWithTheTransaction(String sql, String names) {
        assertThat(String.join(" ", SettingNames.namesIn(sql))).isEqualTo(names);
    }

    @Test
    void damagedStatementsYieldOnlyNames() {
        Seeds.first(300).run(simulation -> {
            String sql = new RandomText(simulation.random(), "'(),; ")
                    .damaged("SET LOCAL role a; SELECT set_config('app.tenant', lower('A'), true)");

            assertThat(SettingNames.namesIn(sql)).allMatch(name -> name.matches("[\\w.]+"));
        });
    }
}
