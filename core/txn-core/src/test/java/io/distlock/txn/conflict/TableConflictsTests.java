package io.distlock.txn.conflict;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.sql.StatementText;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The catalog of H2, on which applications run their own tests. */
class TableConflictsTests {

    @ParameterizedTest
    @CsvSource({
        "cart, SELECT * FROM users, none",
        "cart, SELECT * FROM line, table 'line'",
        "cart/delete, SELECT * FROM line, table 'line'",
        "cart/update, SELECT * FROM line, none",
        "cart/insert, INSERT INTO cart VALUES (1), none",
        "cart, INSERT INTO cart VALUES (1), table 'cart'",
        "cart/insert cart, INSERT INTO cart VALUES (1), table 'cart'",
        "cart, SELECT * FROM carts, is a view",
        "cart, SELECT root(4), routine"
    })
    void catalogRevealsIndirectUse(String written, String sql, String conflict) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:");
                Statement statement = connection.createStatement()) {
            statement.execute(
                    """
    CREATE TABLE cart (id INT PRIMARY KEY); CREATE TABLE users (id INT REFERENCES cart);
    CREATE TABLE line (id INT REFERENCES cart ON DELETE CASCADE); CREATE VIEW carts AS SELECT * FROM cart;
    CREATE ALIAS root FOR 'java.lang.Math.sqrt'""");

            assertThat(new TableConflicts(List::of, query -> query.on(connection))
                            .find(connection, StatementText.of(sql), Optional.of(Set.of(written.split("\\s+", -1))))
                            .orElse("none"))
                    .contains(conflict);
        }
    }
}
