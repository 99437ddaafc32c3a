package io.distlock.txn.conflict;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.sql.StatementText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowChangesTests {

    /** A negative number of rows is unknown. */
    @ParameterizedTest
    @CsvSource({
        "UPDATE item SET q = 0, 1, 1, 0",
        "UPDATE item SET q = 0, 0, 0, 0",
        "UPDATE item SET q = 0 RETURNING id, -1, 0, 1",
        "INSERT INTO item VALUES (?) RETURNING id, -1, 1, 0",
        "INSERT INTO item VALUES (?) ON CONFLICT DO NOTHING RETURNING id, -1, 0, 1",
        "INSERT IGNORE INTO item VALUES (?), -1, 0, 1",
        "INSERT INTO item SELECT 1 WHERE 1 = 0, -1, 0, 1",
        "CREATE TABLE IF NOT EXISTS item (id INT), -1, 0, 1",
        "UPDATE distlock_fence SET token = ?, 1, 0, 0",
        "UPDATE item SET distlock_token = ?, 1, 1, 0"
    })
    void onlyAChangedRowOfTheApplicationIsCertain(String sql, int rows, int certain, int uncertain) {
        RowChanges changes = new RowChanges();

        changes.executed(StatementText.of(sql), rows);

        assertThat(changes.count()).isEqualTo(new RowChanges.Count(certain, uncertain));
    }
}
