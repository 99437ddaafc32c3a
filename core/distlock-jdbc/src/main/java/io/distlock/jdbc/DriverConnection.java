package io.distlock.jdbc;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the driver's connection behind a pool and its filters. */
public final class DriverConnection {

    private static final List<Class<?>> DRIVERS = Stream.of(
                    "org.postgresql.core.BaseConnection",
                    "com.mysql.cj.jdbc.JdbcConnection",
                    "org.mariadb.jdbc.Connection",
                    "org.h2.jdbc.JdbcConnection")
            .flatMap(name -> load(name, DriverConnection.class.getClassLoader()))
            .toList();

    /** The package of each driver, by the name in its metadata. */
    private static final Map<String, String> PACKAGES = Map.of(
            "PostgreSQL JDBC Driver", "org.postgresql.",
            "MySQL Connector/J", "com.mysql.",
            "MariaDB Connector/J", "org.mariadb.",
            "H2 JDBC Driver", "org.h2.");

    /** Connector/J selects another server for it after each transaction. */
    private static final Optional<Class<?>> LOAD_BALANCED = load(
                    "com.mysql.cj.jdbc.ha.LoadBalancedConnection", DriverConnection.class.getClassLoader())
            .findAny();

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

    /** Returns the class name of a wrapper that reports the metadata of a known driver, but does not unwrap to its connection. */
    public static Optional<String> hiddenBy(Connection pooled) throws SQLException {
        Connection innermost = of(pooled);
        String expected = PACKAGES.get(String.valueOf(pooled.getMetaData().getDriverName()));
        if (expected == null || DRIVERS.stream().anyMatch(driver -> driver.isInstance(innermost))) {
            return Optional.empty();
        }
        Object wrapper = Proxy.isProxyClass(innermost.getClass()) ? Proxy.getInvocationHandler(innermost) : innermost;
        return Optional.of(wrapper.getClass().getName()).filter(name -> !name.startsWith(expected));
    }

    /** Whether the connection leads to one session of a known driver. That of a sharding or load-balancing driver does not. */
    public static boolean isOneSession(Connection pooled) throws SQLException {
        if (LOAD_BALANCED.isPresent() && pooled.isWrapperFor(LOAD_BALANCED.get())) {
            return false;
        }
        for (Class<?> driver : DRIVERS) {
            if (pooled.isWrapperFor(driver)) {
                return true;
            }
        }
        // The pool can have another copy of the driver.
        return PACKAGES.values().stream().anyMatch(of(pooled).getClass().getName()::startsWith);
    }

    /** Whether the connection belongs to another copy of a known driver, as that of a servlet container's pool can. */
    public static boolean hasDuplicateDriver(Connection pooled) throws SQLException {
        ClassLoader ofPool = of(pooled).getClass().getClassLoader();
        for (Class<?> driver : DRIVERS) {
            Class<?> copy = load(driver.getName(), ofPool).findAny().orElse(driver);
            if (copy != driver && pooled.isWrapperFor(copy)) {
                return true;
            }
        }
        return false;
    }

    private static Stream<Class<?>> load(String name, ClassLoader loader) {
        try {
            return Stream.of(Class.forName(name, false, loader));
        } catch (ClassNotFoundException absent) {
            return Stream.empty();
        }
    }
}
