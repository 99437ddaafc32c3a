package io.distlock.spring.jdbc;

import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import com.zaxxer.hikari.SQLExceptionOverride;
import com.zaxxer.hikari.pool.HikariPool;
import com.zaxxer.hikari.util.Credentials;
import com.zaxxer.hikari.util.DriverDataSource;
import io.distlock.jdbc.SqlFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.datasource.lookup.JndiDataSourceLookup;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Configures reserved pools. Only loaded if HikariCP is present. */
final class HikariPools {

    /** The minimum that HikariCP accepts. */
    private static final long TIMEOUT_MIN_MILLIS = 250;

    private static final long LOGIN_TIMEOUT_MIN_SECONDS = 5;

    /** Unlike Druid, HikariCP would close a connection with a very short lifetime before its first use. */
    private static final long LIFETIME_MIN_MILLIS = 1000;

    /** Older versions of HikariCP accept only the name of a class. */
    private static final boolean ACCEPTS_EXCEPTION_OVERRIDE =
            ClassUtils.hasMethod(HikariDataSource.class, "getExceptionOverride");

    private static final boolean ACCEPTS_PROVIDER =
            ClassUtils.hasMethod(HikariDataSource.class, "getCredentialsProvider");
    private static final boolean READS_CREDENTIALS = ClassUtils.hasMethod(HikariDataSource.class, "getCredentials")
            && !Boolean.getBoolean("com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride");

    private HikariPools() {}

    static Optional<String> urlOf(DataSource dataSource) {
        return unwrap(dataSource).map(HikariDataSource::getJdbcUrl);
    }

    static Optional<ReservedPool> like(DataSource dataSource, String name, int size, Duration timeout) {
        return unwrap(dataSource).map(original -> {
            HikariDataSource pool = new FollowingPool(original);
            original.copyStateTo(pool);
            connections(original, timeout).ifPresent(source -> pool.setDataSource(logins(pool, source, timeout)));
            return reserve(
                    pool, original.getPoolName() == null ? name : original.getPoolName() + "-" + name, size, timeout);
        });
    }

    /** The lifetime applies if it is positive, and shorter than HikariCP's default. */
    static ReservedPool over(
            DataSource connections, LongSupplier lifetimeMillis, String name, int size, Duration timeout) {
        HikariDataSource pool = new SingleLoginPool() {
            @Override
            public long getMaxLifetime() {
                long millis = lifetimeMillis.getAsLong();
                return millis > 0
                        ? Math.min(Math.max(millis, LIFETIME_MIN_MILLIS), super.getMaxLifetime())
                        : super.getMaxLifetime();
            }
        };
        pool.setDataSource(logins(pool, connections, timeout));
        return reserve(pool, name, size, timeout);
    }

    static void initializeMySqlSessions(DataSource reserved, String sql) {
        HikariDataSource pool = (HikariDataSource) reserved;
        if (isMySql(String.valueOf(pool.getJdbcUrl())) && pool.getConnectionInitSql() == null) {
            pool.setConnectionInitSql(sql);
        }
    }

    /** HikariCP adopts the timeout of its first connection. */
    static void limitNetworkWaits(DataSource reserved, Duration timeout) {
        HikariDataSource pool = (HikariDataSource) reserved;
        if (pool.getDataSource() != null) {
            pool.setDataSource(ConfiguredLogin.networkTimeout(pool.getDataSource(), timeout));
        }
    }

    static void shareHousekeeper(DataSource reserved, ScheduledExecutorService executor) {
        HikariDataSource pool = (HikariDataSource) reserved;
        if (pool.getScheduledExecutor() == null) {
            pool.setScheduledExecutor(executor);
        }
    }

    /** Skips a copy that was made before its original had a name, because all such copies would register the same meters. */
    static void followMetrics(DataSource reserved) {
        if (reserved instanceof FollowingPool pool
                && pool.getPoolName().startsWith(pool.original.getPoolName() + "-")
                && pool.getMetricsTrackerFactory() == null
                && pool.getMetricRegistry() == null) {
            Optional.ofNullable(pool.original.getMetricsTrackerFactory()).ifPresent(pool::setMetricsTrackerFactory);
            Optional.ofNullable(pool.original.getMetricRegistry()).ifPresent(pool::setMetricRegistry);
        }
    }

    static Duration lifetimeOf(DataSource reserved) {
        return Duration.ofMillis(((HikariDataSource) reserved).getMaxLifetime());
    }

    static void evictConnections(DataSource reserved) {
        HikariPoolMXBean started = ((HikariDataSource) reserved).getHikariPoolMXBean();
        if (started != null) {
            ((HikariDataSource) reserved).setMinimumIdle(0); // withdraws a request for a spare
            started.softEvictConnections();
        }
    }

    /** HikariCP logs in only for a waiting caller or a minimum size, which its next caller lifts. It pauses between failed attempts. */
    static int requestSpare(DataSource reserved) {
        HikariDataSource pool = (HikariDataSource) reserved;
        if (!(pool.getHikariPoolMXBean() instanceof HikariPool started)) {
            return 1; // the first caller starts the pool
        }
        int idle = started.getIdleConnections();
        if (idle == 0) {
            pool.setMinimumIdle(1);
            try {
                started.addBagItem(1); // its housekeeper would take up to 30 s
            } catch (LinkageError changedVersion) {
                return Integer.MAX_VALUE;
            }
        }
        return idle;
    }

    private static boolean isMySql(String url) {
        return url.startsWith("jdbc:mysql:") || url.startsWith("jdbc:mariadb:");
    }

    private static Optional<HikariDataSource> unwrap(DataSource dataSource) {
        return Optional.ofNullable(
                DataSourceUnwrapper.unwrap(dataSource, HikariConfigMXBean.class, HikariDataSource.class));
    }

    private static ReservedPool reserve(HikariDataSource pool, String name, int size, Duration timeout) {
        pool.setPoolName(name);
        pool.setMaximumPoolSize(size);
        pool.setMinimumIdle(1); // see SingleLoginPool
        // Fail before the caller times out, so that it sees the cause.
        pool.setInitializationFailTimeout(1);
        pool.setConnectionTimeout(Math.max(TIMEOUT_MIN_MILLIS, timeout.toMillis() * 4 / 5));
        pool.setValidationTimeout(Math.min(pool.getValidationTimeout(), pool.getConnectionTimeout()));
        pool.setLeakDetectionThreshold(0); // a connection that listens for notifications stays borrowed
        pool.setAutoCommit(true);
        pool.setReadOnly(false);
        pool.setTransactionIsolation(createsMySqlDataSource(pool) ? "TRANSACTION_READ_COMMITTED" : null);
        if (ACCEPTS_EXCEPTION_OVERRIDE) {
            leaveReadOnlyServers(pool);
        }
        return new ReservedPool(pool, pool::close);
    }

    /** HikariCP considers a connection to a read-only server healthy, although its address may lead to a new primary by now. */
    private static void leaveReadOnlyServers(HikariDataSource pool) {
        SQLExceptionOverride inherited = pool.getExceptionOverride();
        pool.setExceptionOverride(new SQLExceptionOverride() {
            @java.lang.Override
            public SQLExceptionOverride.Override adjudicate(SQLException failure) {
                if (SqlFailure.meansReadOnly(failure)) {
                    evictConnections(pool);
                }
                return inherited != null ? inherited.adjudicate(failure) : SQLExceptionOverride.Override.CONTINUE_EVICT;
            }
        });
    }

    /** Such a pool has no {@link ConfiguredLogin#readCommitted}, which otherwise sets the isolation level. */
    private static boolean createsMySqlDataSource(HikariDataSource pool) {
        String type = String.valueOf(pool.getDataSourceClassName());
        return pool.getDataSource() == null && (type.contains(".mysql.") || type.contains(".mariadb."));
    }

    private static DataSource logins(HikariDataSource pool, DataSource connections, Duration timeout) {
        DataSource target = new BoundedLogin(ConfiguredLogin.readCommitted(connections), loginTimeout(timeout));
        return new RetriedLogin(target, () -> isAwaited(pool), () -> logInAs(pool, target));
    }

    /** Selects the credentials as HikariCP's {@code PoolBase} does. */
    private static Connection logInAs(HikariDataSource pool, DataSource target) throws SQLException {
        boolean hasProvider = ACCEPTS_PROVIDER && pool.getCredentialsProvider() != null;
        if (!hasProvider && !READS_CREDENTIALS) {
            return logIn(target, pool.getUsername(), pool.getPassword());
        }
        Credentials current = hasProvider ? pool.getCredentialsProvider().getCredentials() : pool.getCredentials();
        return logIn(target, current.getUsername(), current.getPassword());
    }

    private static Connection logIn(DataSource target, @Nullable String user, @Nullable String password)
            throws SQLException {
        return user == null ? target.getConnection() : target.getConnection(user, password);
    }

    private static boolean isAwaited(HikariDataSource pool) {
        HikariPoolMXBean started = pool.getHikariPoolMXBean();
        return started != null && !pool.isClosed() && started.getThreadsAwaitingConnection() > 0;
    }

    /** Follows HikariCP's order of precedence. Empty if the new pool creates a private instance of a data source class. */
    private static Optional<DataSource> connections(HikariDataSource original, Duration timeout) {
        if (original.getDataSource() != null || StringUtils.hasText(original.getDataSourceClassName())) {
            return Optional.ofNullable(original.getDataSource());
        }
        String url = original.getJdbcUrl();
        if (!StringUtils.hasText(url)) {
            return Optional.ofNullable(original.getDataSourceJNDI()).map(new JndiDataSourceLookup()::getDataSource);
        }
        Properties properties = new Properties();
        limitLogin(url, timeout, properties);
        cacheParsedStatements(url, properties);
        properties.putAll(original.getDataSourceProperties());
        String driver = StringUtils.hasText(original.getDriverClassName()) ? original.getDriverClassName() : null;
        return Optional.of(
                new DriverDataSource(url, driver, properties, original.getUsername(), original.getPassword()));
    }

    private static Duration loginTimeout(Duration timeout) {
        return Duration.ofSeconds(Math.max(LOGIN_TIMEOUT_MIN_SECONDS, timeout.toSeconds()));
    }

    /** Lets the driver end most of the attempts that {@link BoundedLogin} would otherwise abandon. */
    private static void limitLogin(String url, Duration timeout, Properties properties) {
        long seconds = loginTimeout(timeout).toSeconds();
        if (url.startsWith("jdbc:postgresql:") && !url.contains("loginTimeout=")) {
            properties.setProperty("loginTimeout", Long.toString(seconds));
        } else if (isMySql(url) && !url.contains("connectTimeout=")) {
            properties.setProperty("connectTimeout", Long.toString(TimeUnit.SECONDS.toMillis(seconds)));
        }
    }

    /** Connector/J otherwise parses the same few long statements at every use. This cache is on the client only. */
    private static void cacheParsedStatements(String url, Properties properties) {
        if (url.startsWith("jdbc:mysql:") && !url.contains("PrepStmt") && !url.contains("prepStmt")) {
            properties.setProperty("cachePrepStmts", "true");
            properties.setProperty("prepStmtCacheSize", "64");
            properties.setProperty("prepStmtCacheSqlLimit", "8192");
        }
    }

    /**
     * Uses the connection with which HikariCP checks its settings, so that the first call needs only one login. HikariCP keeps it only if
     * the pool has a minimum size, which is lifted once the pool has started.
     */
    private static class SingleLoginPool extends HikariDataSource {

        @Override
        public Connection getConnection() throws SQLException {
            try {
                return super.getConnection();
            } finally {
                if (getMinimumIdle() > 0 && isRunning()) {
                    setMinimumIdle(0);
                }
            }
        }
    }

    /** HikariCP calls these methods at each login. A credentials provider takes precedence over the credentials. */
    private static final class FollowingPool extends SingleLoginPool {

        private final HikariDataSource original;

        FollowingPool(HikariDataSource original) {
            this.original = original;
        }

        /** The original corrects an invalid lifetime only when it starts. */
        @Override
        public long getMaxLifetime() {
            return original.isRunning() ? original.getMaxLifetime() : super.getMaxLifetime();
        }

        @Override
        public Credentials getCredentials() {
            return original.getCredentials();
        }

        @Override
        public @Nullable String getUsername() {
            return original.getUsername();
        }

        @Override
        public @Nullable String getPassword() {
            return original.getPassword();
        }
    }
}
