package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** Finds the driver's connection behind a pool and its filters. */
public final class DriverConnection {

    private static final List<Class<?>> DRIVERS = Stream.of(
                    "org.postgresql.core.BaseConnection",
                    "com.mysql.cj.jdbc.JdbcConnection",
                    "org.mariadb.jdbc.Connection",
                    "org.h2.jdbc.JdbcConnection")
            .flatMap(DriverConnection::load)
            .toList();

    private DriverConnection() {}

    /** For an unknown driver, returns what the pool unwraps to. */
    public static Connection of(Connection pooled) throws SQLException {
        for (Class<?> driver : DRIVERS) {
            if (pooled.isWrapperFor(driver)) {
                return (Connection) pooled.unwrap(driver);
            }
        }
        return pooled.isWrapperFor(Connection.class) ? pooled.unwrap(Connection.class) : pooled;
    }

    private static Stream<Class<?>> load(String name) {
        try {
            return Stream.of(Class.forName(name, false, DriverConnection.class.getClassLoader()));
        } catch (ClassNotFoundException absent) {
            return Stream.empty();
        }
    }
}
