package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.spring.jdbc.ReservedPool;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No connection is opened here. */
@Tag("slow")
class ReservedMySqlPoolTests {

    @ParameterizedTest
    @CsvSource({"mysql, , ours", "mariadb, , ours", "mysql, theirs, theirs", "postgresql, , "})
    void sessionsAreInitializedUnlessTheApplicationDoesSo(
            String driver, @Nullable String inherited, @Nullable String expected) {
        try (HikariDataSource original = new HikariDataSource()) {
            original.setJdbcUrl("jdbc:%s://127.0.0.1/shop".formatted(driver));
            original.setConnectionInitSql(inherited);

            try (ReservedPool reserved = ReservedPool.like(original, "locks", 2, Duration.ofSeconds(5))
                    .orElseThrow()
                    .initializingMySqlSessions("ours")) {
                assertThat(((HikariDataSource) reserved.dataSource()).getConnectionInitSql())
                        .isEqualTo(expected);
            }
        }
    }
}
