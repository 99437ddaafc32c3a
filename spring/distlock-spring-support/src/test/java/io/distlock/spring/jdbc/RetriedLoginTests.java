package io.distlock.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

@Tag("slow")
class RetriedLoginTests {

    private static final String REFUSED = "08001";
    private static final String STARTING = "57P03";

    /** The SQLSTATEs with which the next logins fail. */
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final DataSource database = new AbstractDataSource() {
        @Override
        public Connection getConnection() throws SQLException {
            String state = failures.poll();
            if (state != null) {
                throw new SQLException(state, state);
            }
            return DriverManager.getConnection("jdbc:h2:mem:");
        }

        @Override
        public Connection getConnection(String username, String password) throws SQLException {
            return getConnection();
        }
    };

    @Test
    void repeatedFailuresDoNotReachTheBackoffOfThePool() throws SQLException {
        try (ReservedPool reserved =
                ReservedPool.over(database, "test", 1, Duration.ofMinutes(2)).orElseThrow()) {
            HikariDataSource pool = (HikariDataSource) reserved.dataSource();
            AtomicInteger attemptsOfThePool = new AtomicInteger();
            pool.setDataSource(new DelegatingDataSource(pool.getDataSource()) {
                @Override
                public Connection getConnection() throws SQLException {
                    attemptsOfThePool.incrementAndGet();
                    return super.getConnection();
                }
            });
            try (Connection first = pool.getConnection()) {
                attemptsOfThePool.set(0);
                failures.addAll(List.of(REFUSED, REFUSED, REFUSED, REFUSED));
                allowSecondConnection(reserved);

                try (Connection second = pool.getConnection()) {
                    assertThat(second).isNotSameAs(first);
                }
            }

            assertThat(attemptsOfThePool).hasValue(2);
        }
    }

    /** With {@code autoReconnect}, Connector/J reports a wrong password like a refused connection. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryUsesARotatedPassword(boolean hasProvider) throws SQLException {
        List<String> passwords = new CopyOnWriteArrayList<>();
        Supplier<Credentials> vault = () -> Credentials.of("shop", passwords.size() < 3 ? "old" : "new");
        try (HikariDataSource original = new HikariDataSource()) {
            if (hasProvider) {
                original.setCredentialsProvider(vault::get);
            } else {
                original.setCredentials(vault.get());
            }
            original.setDataSource(new DelegatingDataSource(database) {
                @Override
                public Connection getConnection(String username, String password) throws SQLException {
                    passwords.add(password);
                    if (!hasProvider) {
                        original.setPassword(vault.get().getPassword());
                    }
                    return super.getConnection();
                }
            });
            try (ReservedPool reserved = ReservedPool.like(original, "test", 1, Duration.ofMinutes(2))
                            .orElseThrow();
                    Connection first = reserved.dataSource().getConnection()) {
                failures.addAll(List.of(REFUSED, REFUSED));
                allowSecondConnection(reserved);

                try (Connection second = reserved.dataSource().getConnection()) {
                    assertThat(second).isNotSameAs(first);
                }
            }
        }

        assertThat(passwords).containsExactly("old", "old", "old", "new");
    }

    @Test
    void eachNewKindOfFailureIsReported() {
        DataSource login = new RetriedLogin(database, () -> true, database::getConnection);
        failures.addAll(List.of(REFUSED, REFUSED, STARTING));

        assertThatThrownBy(login::getConnection).hasMessage(REFUSED);
        assertThatThrownBy(login::getConnection).hasMessage(STARTING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"28P01", "08P01", "08004"})
    void rejectedLoginIsNotRetried(String state) {
        DataSource login = new RetriedLogin(database, () -> true, database::getConnection);
        failures.addAll(List.of(state, state));

        assertThatThrownBy(login::getConnection).hasMessage(state);
        assertThatThrownBy(login::getConnection).hasMessage(state);
    }

    @Test
    void loginIsNotRetriedWithoutAWaitingCaller() {
        DataSource login = new RetriedLogin(database, () -> false, database::getConnection);
        failures.addAll(List.of(REFUSED, REFUSED));

        assertThatThrownBy(login::getConnection).hasMessage(REFUSED);
        assertThatThrownBy(login::getConnection).hasMessage(REFUSED);
    }

    /** A pool with room can open a second connection while its first caller is still waking up. */
    private static void allowSecondConnection(ReservedPool reserved) {
        ((HikariDataSource) reserved.dataSource()).setMaximumPoolSize(2);
    }
}
