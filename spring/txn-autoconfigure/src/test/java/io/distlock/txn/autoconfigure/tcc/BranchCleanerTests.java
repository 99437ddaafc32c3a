package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.tcc.BranchTable;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

class BranchCleanerTests {

    @Test
    void oneRunDeletesAnyNumberOfBatches() {
        EmbeddedDatabase database = new EmbeddedDatabaseBuilder()
                .setType(EmbeddedDatabaseType.H2)
                .generateUniqueName(true)
                .addScript("io/distlock/txn/branch-h2.sql")
                .build();
        try {
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.update(
                    "INSERT INTO distlock_txn_branch SELECT x, '1', 'p', 'CONFIRMED', '', now(), DATE '2001-01-01', 0 FROM system_range(1, 250)");

            BranchCleaner.purge(
                    new BranchTable(new JdbcLocalTransactions(database)),
                    BranchTable.RETENTION_DEFAULT,
                    2,
                    Assertions::fail);

            assertThat(jdbc.queryForObject("SELECT count(*) FROM distlock_txn_branch", Integer.class))
                    .isZero();
        } finally {
            database.shutdown();
        }
    }
}
