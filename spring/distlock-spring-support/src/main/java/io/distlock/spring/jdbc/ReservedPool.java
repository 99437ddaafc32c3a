package io.distlock.spring.jdbc;

import io.distlock.concurrent.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.util.ClassUtils;

/**
 * A small pool that connects like a HikariCP or Druid pool of the application, with its current credentials, and that the application cannot
 * exhaust. Connections are writable and auto-committing. Users must work at any isolation level: it is usually READ COMMITTED, but the
 * database's default on PostgreSQL.
 *
 * <p>It follows an address that moves while its former server stays up: connections live no longer than those of the application's pool, and
 * all are replaced when a read-only server rejects a write. HikariCP never retires a borrowed connection, so a user that keeps one must
 * replace it. Thread-safe.
 */
public final class ReservedPool implements AutoCloseable {

    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";
    private static final String DRUID = "com.alibaba.druid.pool.DruidDataSource";
    private static final String UNWRAPPER = "org.springframework.boot.jdbc.DataSourceUnwrapper";

    private final DataSource dataSource;
    private final Runnable close;

    ReservedPool(DataSource dataSource, Runnable close) {
        this.dataSource = dataSource;
        this.close = close;
    }

    /**
     * Creates a pool without opening a connection. The result does not depend on the calling thread. Check {@link DataSourceKind#isVariable()} first.
     *
     * @param name suffix of the pool name
     * @param timeout time after which the users of the pool stop waiting for an operation
     * @return empty if there is no supported pool behind the data source, or HikariCP is absent
     */
    public static Optional<ReservedPool> like(DataSource original, String name, int size, Duration timeout) {
        if (!isPresent(HIKARI) || !isPresent(UNWRAPPER)) {
            return Optional.empty();
        }
        return isolated(() -> HikariPools.like(original, name, size, timeout)
                .or(() -> isPresent(DRUID)
                        ? DruidConnections.of(original)
                                .map(connections ->
                                        HikariPools.over(connections, connections::lifetimeMillis, name, size, timeout))
                        : Optional.empty()));
    }

    /** Pools the connections of a driver; empty if HikariCP is absent. */
    public static Optional<ReservedPool> over(DataSource driver, String name, int size, Duration timeout) {
        return isPresent(HIKARI)
                ? Optional.of(HikariPools.over(driver, () -> 0, name, size, timeout))
                : Optional.empty();
    }

    /** The JDBC URL of the HikariCP pool behind a data source, if there is one. Opens no connection. */
    public static Optional<String> urlOf(DataSource original) {
        return isPresent(HIKARI) && isPresent(UNWRAPPER)
                ? isolated(() -> HikariPools.urlOf(original))
                : Optional.empty();
    }

    /** Runs a statement on each new MySQL or MariaDB connection, unless the pool inherited its own. Call it before first use. */
    public ReservedPool initializingMySqlSessions(String sql) {
        HikariPools.initializeMySqlSessions(dataSource, sql);
        return this;
    }

    /** Ends calls to a server that no longer responds, unless the driver has its own timeout. Call it before first use. */
    public ReservedPool withNetworkTimeout(Duration timeout) {
        HikariPools.limitNetworkWaits(dataSource, timeout);
        return this;
    }

    /** Runs the pool's periodic tasks on a shared executor, unless it has inherited one. Call it before first use. */
    public ReservedPool withHousekeeper(ScheduledExecutorService executor) {
        HikariPools.shareHousekeeper(dataSource, executor);
        return this;
    }

    /** Adopts the metrics that were bound to the application's pool after it was copied. */
    public synchronized void followMetrics() {
        HikariPools.followMetrics(dataSource);
    }

    public DataSource dataSource() {
        return dataSource;
    }

    /** Returns how long the pool keeps a connection; zero if that is unlimited. */
    public Duration lifetime() {
        return HikariPools.lifetimeOf(dataSource);
    }

    /** Returns how many connections need no login. If there is none, the pool opens one in the background. Does not block. */
    public int requestSpare() {
        return HikariPools.requestSpare(dataSource);
    }

    /** Closes the connections now, or when they are returned. The pool opens new ones on demand. */
    public void disconnect() {
        HikariPools.evictConnections(dataSource);
    }

    @Override
    public void close() {
        close.run();
    }

    private static <T> T isolated(Supplier<T> lookup) {
        return Waits.join(CompletableFuture.supplyAsync(
                lookup,
                task -> DefaultRouteDataSource.isolatedThreads().newThread(task).start()));
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, ReservedPool.class.getClassLoader());
    }
}
