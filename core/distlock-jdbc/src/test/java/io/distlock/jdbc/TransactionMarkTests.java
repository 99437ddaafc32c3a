package io.distlock.jdbc;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionMarkTests {

    @ParameterizedTest
    @CsvSource({"MySQL Connector/J, 8, 1", "MariaDB Connector/J, 3, 5"})
    void lostTransactionIsDetectedIfTheDriverIgnoresTheRelease(String driver, int major, int minor)
            throws SQLException {
        Connection connection =
                connection(driver, major, minor, new SQLException("SAVEPOINT does not exist", "42000", 1305));
        TransactionMark mark = TransactionMark.set(connection);

        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> mark.require(connection))
                .withMessageContaining("ignored deadlock")
                .matches(SqlFailure::meansRollback);
    }

    @ParameterizedTest
    @CsvSource({
        "Socket error, 08000, -1",
        "Connection was killed, 70100, 1927",
        "Connection is closed, , 0",
        "Query execution was interrupted, 70100, 1317"
    })
    void otherFailureIsNotBlamedOnTheWork(String message, String state, int code) throws SQLException {
        Connection connection = connection("MariaDB Connector/J", 3, 5, new SQLException(message, state, code));
        TransactionMark mark = TransactionMark.set(connection);

        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> mark.require(connection))
                .withMessageContaining(message)
                .withMessageNotContainingAny("deadlock", "remain")
                .matches(SqlFailure::meansRollback);
    }

    /** A connection on which only a statement fails. */
    private static Connection connection(String driver, int major, int minor, SQLException failure) {
        Class<?>[] types = {Connection.class, DatabaseMetaData.class, Statement.class, Savepoint.class};
        return (Connection) Proxy.newProxyInstance(
                TransactionMarkTests.class.getClassLoader(), types, (proxy, method, arguments) -> {
                    if (method.getName().equals("execute")) {
                        throw failure;
                    }
                    return switch (method.getName()) {
                        case "getDatabaseProductName" -> "MySQL";
                        case "getDatabaseProductVersion" -> "8.4.2";
                        case "getDriverName" -> driver;
                        case "isWrapperFor" -> false;
                        case "getDriverMajorVersion" -> major;
                        case "getDriverMinorVersion" -> minor;
                        default -> proxy;
                    };
                });
    }
}
