package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Reads the status flags that MySQL, MariaDB or a proxy has sent with its last successful response. Needs no round trip. Stateless. */
final class ServerStatus {

    /** SERVER_STATUS_IN_TRANS of the client/server protocol. */
    private static final int IN_TRANSACTION = 1;

    private ServerStatus() {}

    /** Empty if the connection does not lead to Connector/J or MariaDB's driver. */
    static Optional<Boolean> isInTransaction(Connection pooled) throws SQLException {
        Connection driver = DriverConnection.of(pooled);
        return read(
                        driver,
                        "com.mysql.cj.MysqlConnection#getSession",
                        "com.mysql.cj.Session#getServerSession",
                        "com.mysql.cj.protocol.ServerSession#getStatusFlags")
                .or(() -> read(
                        driver,
                        "org.mariadb.jdbc.Connection#getContext",
                        "org.mariadb.jdbc.client.Context#getServerStatus"))
                .map(flags -> (flags & IN_TRANSACTION) != 0);
    }

    /** Follows a chain of public getters, each of which is named with its public type. */
    private static Optional<Integer> read(Connection driver, String... getters) {
        try {
            Object value = driver;
            for (String getter : getters) {
                int split = getter.indexOf('#');
                Class<?> type = Class.forName(
                        getter.substring(0, split), false, driver.getClass().getClassLoader());
                if (!type.isInstance(value)) {
                    return Optional.empty();
                }
                value = type.getMethod(getter.substring(split + 1)).invoke(value);
            }
            return value instanceof Integer flags ? Optional.of(flags) : Optional.empty();
        } catch (ReflectiveOperationException otherDriver) {
            return Optional.empty();
        }
    }
}
