package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class MissingTablesTests {

    @ParameterizedTest
    @CsvSource({
        "REFERENCES, GRANT CREATE",
        "CREATE, GRANT CREATE",
        "SELECT, grant the user of the DataSource privileges"
    })
    void remedyDependsOnTheDeniedCommand(String command, String remedy) {
        SQLException denied = new SQLException(
                command + " command denied to user 'shop'@'localhost' for table 'distlock_txn_owner'", "42000", 1142);

        assertThat(MissingTables.in(denied, "No tables", new DriverManagerDataSource("jdbc:h2:mem:")))
                .hasValueSatisfying(failure -> assertThat(failure.action()).contains(remedy));
    }
}
