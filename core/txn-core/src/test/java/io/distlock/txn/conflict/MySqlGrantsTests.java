package io.distlock.txn.conflict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MySqlGrantsTests {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    true  | GRANT ALL PRIVILEGES ON *.* TO u
    true  | GRANT USAGE ON *.* TO u;GRANT SELECT, TRIGGER ON `shop\\_db`.* TO u
    true  | GRANT ALL PRIVILEGES ON `shop%`.* TO u
    false | GRANT SELECT, INSERT ON `shop_db`.* TO u;GRANT TRIGGER ON `other`.* TO u
    false | GRANT TRIGGER ON `shop_db`.`item` TO u
    false | GRANT TRIGGER ON *.* TO u;REVOKE TRIGGER ON `shop_db`.* FROM u
    false | GRANT TRIGGER ON `shop%`.* TO u;GRANT SELECT ON `shop_db`.* TO u
    """)
    void catalogIsTrustedOnlyWithThePrivilegeOnTheWholeDatabase(boolean isTrusted, String lines) {
        MySqlGrants grants = MySqlGrants.parse("shop_db", List.of(lines.split(";", -1)));

        assertThat(catchThrowable(() -> grants.requireVisible("shop_db.item")) == null)
                .isEqualTo(isTrusted);
        assertThat(catchThrowable(() -> grants.requireVisible("other.item"))).hasMessageContaining("another database");
    }
}
