package io.distlock.txn.autoconfigure.database;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.BeanWrapperImpl;

/** Reads the current settings of the common connection pools, without depending on them. Stateless. */
public final class PoolSettings {

    /** As HikariCP, DBCP, Tomcat and Druid, UCP and C3P0, and H2 call it. */
    private static final List<String> SIZES =
            List.of("maximumPoolSize", "maxTotal", "maxActive", "maxPoolSize", "maxConnections");

    /** As HikariCP, DBCP, Tomcat and Druid, and C3P0 call it, in milliseconds. */
    private static final List<String> TIMEOUTS =
            List.of("connectionTimeout", "maxWaitMillis", "maxWait", "checkoutTimeout");

    /** As Druid, Tomcat and DBCP call it, in milliseconds. */
    private static final List<String> LIFETIMES = List.of("phyTimeoutMillis", "maxAge", "maxConnLifetimeMillis");

    /** As Druid, Tomcat and DBCP, H2, c3p0 and UCP call the number of borrowed connections. */
    private static final List<String> BORROWED =
            List.of("activeCount", "numActive", "activeConnections", "numBusyConnections", "borrowedConnectionsCount");

    private static final List<String> MINIMUMS = List.of("minimumIdle", "minIdle");
    private static final List<String> TARGETS = List.of("targetDataSource", "dataSource");
    private static final int DEPTH_MAX = 10;

    private PoolSettings() {}

    /** Returns the pool behind the proxies of a data source. */
    public static DataSource poolOf(DataSource dataSource) {
        DataSource pool = dataSource;
        for (int depth = 0; depth < DEPTH_MAX && size(pool) == 0; depth++) {
            Optional<DataSource> behind = read(pool, TARGETS, DataSource.class);
            if (behind.isEmpty()) {
                return pool;
            }
            pool = behind.get();
        }
        return pool;
    }

    /** Returns the maximum number of connections, which is not positive if it is unknown or unlimited. */
    public static int size(DataSource pool) {
        return read(pool, SIZES, Integer.class).orElse(0);
    }

    /** Returns how long the pool keeps a connection, which is not positive if it is unknown or unlimited. */
    public static Duration lifetime(DataSource pool) {
        return Duration.ofMillis(read(pool, LIFETIMES, Long.class).orElse(0L));
    }

    /** Whether all connections of the pool are known to be in use. */
    public static boolean isExhausted(DataSource pool) {
        int size = size(pool);
        return size > 0 && read(pool, BORROWED, Integer.class).orElse(0) >= size;
    }

    /** Whether the pool is known to have a connection to spare. */
    public static boolean hasCapacity(DataSource pool) {
        return read(pool, BORROWED, Integer.class)
                .filter(borrowed -> borrowed < size(pool))
                .isPresent();
    }

    /** Returns how long the pool lets a caller wait for a connection; empty if that is unknown or unlimited. */
    static Optional<Duration> timeout(DataSource pool) {
        return read(pool, TIMEOUTS, Number.class)
                .map(Number::longValue)
                .filter(millis -> millis > 0)
                .map(Duration::ofMillis);
    }

    /** Whether the pool is known to close all its connections while it is idle. */
    static boolean emptiesWhenIdle(DataSource pool) {
        return read(pool, MINIMUMS, Integer.class).equals(Optional.of(0));
    }

    private static <T> Optional<T> read(DataSource pool, List<String> names, Class<T> type) {
        BeanWrapperImpl properties = new BeanWrapperImpl(pool);
        return names.stream()
                .filter(properties::isReadableProperty)
                .map(properties::getPropertyValue)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }
}
