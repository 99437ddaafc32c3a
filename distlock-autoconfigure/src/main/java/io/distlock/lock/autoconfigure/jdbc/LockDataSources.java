package io.distlock.lock.autoconfigure.jdbc;

import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.jdbc.UnsupportedDatabaseException;
import io.distlock.lock.autoconfigure.LockConfigurationException;
import io.distlock.spring.BeanChoice;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.jdbc.DatabaseInitializers;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.spring.jdbc.ReservedPool;
import io.distlock.spring.settings.ApplicationProblems;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.jdbc.DatabaseDriver;

/** Finds the database for the locks, and connections to it that callers do not hold while they wait for a lock. Thread-safe. */
final class LockDataSources {

    /**
     * Connections for a store.
     *
     * @param afterClose gives back what was made for the store, once it is closed
     */
    record Opened(DataSource dataSource, Runnable afterClose) {}

    /** Ids of {@link DatabaseDriver}; the others are those that have locks, and what speaks like one of them. */
    private static final Set<String> WITHOUT_LOCKS =
            Set.of("oracle", "sqlserver", "jtds", "db2", "hsqldb", "derby", "sqlite");

    /** One for statements, and one for notifications on PostgreSQL. */
    private static final int CONNECTIONS = 2;

    /** The store otherwise sets and restores these around its statements. */
    private static final String MYSQL_SESSION =
            "SET SESSION innodb_lock_wait_timeout = 1, SESSION lock_wait_timeout = 1, SESSION sql_safe_updates = OFF";

    private final Duration timeout;
    private final ConfigurableListableBeanFactory beans;
    private final BeanChoice<DataSource> choice;

    LockDataSources(JdbcLockProperties properties, ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.timeout = properties.commandTimeout();
        this.choice = new BeanChoice<>(DataSource.class, "distlock.jdbc.data-source", properties.dataSource(), beans);
    }

    /**
     * Name of the bean that is used, or copied. Opens nothing.
     *
     * @throws ConfigurationException if there is no database for the locks, or no clear choice
     */
    String requireName() {
        return choice.chosen()
                .orElseThrow(
                        () -> new LockConfigurationException(
                                "Lock store 'jdbc' needs a DataSource, and there is none",
                                "Add spring-boot-starter-jdbc and the driver of your database, and set spring.datasource.url."));
    }

    /**
     * Rejects a DataSource whose database can vary, or whose URL names an unsupported database. Opens no connection.
     *
     * @throws ConfigurationException as {@link #requireName} does
     */
    void requireSupported() {
        String name = requireName();
        requireOneDatabase(name);
        ReservedPool.urlOf(choice.get(name))
                .map(url -> DatabaseDriver.fromJdbcUrl(url).getId())
                .filter(WITHOUT_LOCKS::contains)
                .ifPresent(database -> {
                    throw new LockConfigurationException(
                            "Lock store 'jdbc' cannot use its DataSource: "
                                    + new UnsupportedDatabaseException(database).getMessage(),
                            "Set distlock.jdbc.data-source to the DataSource of a supported database, or use another store.");
                });
    }

    /** Uses a dedicated bean, otherwise a reserved pool, otherwise the application's connections. Runs pending migrations first. */
    Opened open() {
        String name = requireName();
        DataSourceKind kind = requireOneDatabase(name);
        DatabaseInitializers.run(beans);
        DataSource found = choice.get(name);
        if (choice.isCandidate(name)) {
            Optional<ReservedPool> reserved = ReservedPool.like(found, "distlock", CONNECTIONS, timeout)
                    .map(pool -> pool.initializingMySqlSessions(MYSQL_SESSION));
            if (reserved.isPresent()) {
                return new Opened(reserved.get().dataSource(), reserved.get()::close);
            }
            ApplicationProblems.of(beans).report(LockProblem.SHARED_POOL);
        }
        if (kind == DataSourceKind.FIXED) {
            return new Opened(found, () -> {});
        }
        DefaultRouteDataSource defaultRoute = new DefaultRouteDataSource(found, "distlock_lock");
        return new Opened(defaultRoute, defaultRoute::close);
    }

    private DataSourceKind requireOneDatabase(String name) {
        DataSourceKind kind = DataSourceKind.of(name, beans);
        if (kind.isVariable()) {
            throw new LockConfigurationException(
                    "Lock store 'jdbc' cannot use DataSource '%s', which %s: two instances could hold the same lock in different databases"
                            .formatted(name, kind.description()),
                    "Define a singleton DataSource for one database as @Bean(defaultCandidate = false), and set distlock.jdbc.data-source to its name.");
        }
        return kind;
    }
}
