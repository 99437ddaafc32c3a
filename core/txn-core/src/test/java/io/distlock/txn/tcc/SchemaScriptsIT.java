package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.druid.pool.DruidDataSource;
import io.distlock.devservers.PostgresServer;
import io.distlock.jdbc.SqlScript;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts with indexes run at every startup, also while the previous instance's branches are still prepared. */
class SchemaScriptsIT {

    @AutoClose
    private static final PostgresServer postgres = PostgresServer.start();

    @ParameterizedTest
    @CsvSource({"branch, distlock_txn_branch", "message, distlock_txn_message"})
    void existingIndexesDoNotWaitForAPreparedTransaction(String name, String table) throws SQLException {
        SqlScript script = SqlScript.of(text(name));
        try (Connection connection = postgres.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            script.run(connection);
            List<String> created = indexes(statement, table);
            statement.execute("BEGIN; DELETE FROM " + table + "; PREPARE TRANSACTION '" + name + "'");
            statement.execute("SET lock_timeout = 1");

            script.run(connection);

            assertThat(indexes(statement, table)).hasSizeGreaterThan(1).isEqualTo(created);
            statement.execute("ROLLBACK PREPARED '" + name + "'");
        }
    }

    @Test
    void indexIsCreatedBehindDruidsWallFilter() throws SQLException {
        try (DruidDataSource pool = new DruidDataSource();
                Connection direct = postgres.dataSource().getConnection();
                Statement statement = direct.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS distlock_txn_branch");
            pool.setUrl(postgres.jdbcUrl());
            pool.setUsername(postgres.username());
            pool.setFilters("wall");

            try (Connection filtered = pool.getConnection()) {
                SqlScript.of(text("branch")).run(filtered);
            }

            assertThat(indexes(statement, "distlock_txn_branch")).contains("distlock_txn_branch_state");
        }
    }

    @Test
    void missingIndexOfABusyTableIsCreatedByALaterStart() throws SQLException {
        SqlScript script = SqlScript.of(text("branch"));
        try (Connection connection = postgres.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            script.run(connection);
            statement.execute("DROP INDEX distlock_txn_branch_state");
            statement.execute("BEGIN; DELETE FROM distlock_txn_branch; PREPARE TRANSACTION 'busy'");
            statement.execute("SET statement_timeout = '30s'");

            script.run(connection);
            List<String> whileBusy = indexes(statement, "distlock_txn_branch");
            statement.execute("ROLLBACK PREPARED 'busy'");
            script.run(connection);

            assertThat(whileBusy).doesNotContain("distlock_txn_branch_state");
            assertThat(indexes(statement, "distlock_txn_branch")).contains("distlock_txn_branch_state");
        }
    }

    @Test
    void indexOfAnotherSchemaDoesNotStandInForAMissingOne() throws SQLException {
        String table = "\"Tenant (1)\".distlock_txn_branch";
        try (Connection connection = postgres.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            SqlScript.of(text("branch")).run(connection);
            statement.execute("CREATE SCHEMA \"Tenant (1)\"");

            SqlScript.of(text("branch").replaceAll("\\bdistlock_txn_branch\\b", table))
                    .run(connection);

            assertThat(indexes(statement, table)).contains("distlock_txn_branch_state");
        }
    }

    private static String text(String name) {
        return SqlScript.read(BranchTable.class, "/io/distlock/txn/%s-postgresql.sql".formatted(name));
    }

    private static List<String> indexes(Statement statement, String table) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery("SELECT relname FROM pg_index JOIN pg_class ON oid = indexrelid"
                + " WHERE indrelid = '" + table + "'::regclass ORDER BY relname")) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        return names;
    }
}
