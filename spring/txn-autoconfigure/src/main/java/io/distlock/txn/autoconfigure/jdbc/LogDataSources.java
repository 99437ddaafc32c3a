package io.distlock.txn.autoconfigure.jdbc;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.spring.BeanChoice;
import io.distlock.spring.UnresolvedPlaceholders;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.jdbc.DatabaseInitializers;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.spring.jdbc.ReservedPool;
import io.distlock.txn.autoconfigure.LogScope;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.log.jdbc.JdbcDecisionLogOptions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.StringUtils;

/** Selects the DataSource of the decision log. Thread-safe. */
final class LogDataSources implements AutoCloseable {

    private static final Log logger = LogFactory.getLog(LogDataSources.class);
    private static final String PROPERTY = "distlock.txn.log.jdbc.data-source";
    private static final String POOL = "distlock-txn-log";
    private static final int HEARTBEAT_CONNECTIONS = 1;

    private final BeanChoice<DataSource> choice;
    private final ConfigurableListableBeanFactory beans;
    private final Problems problems;
    private final String tablePrefix;
    private final Optional<ReservedPool> separate;
    private final Map<DataSource, DefaultRouteDataSource> pinned = Collections.synchronizedMap(new IdentityHashMap<>());

    LogDataSources(
            JdbcLogProperties properties, LogScope scope, ConfigurableListableBeanFactory beans, Problems problems) {
        this.choice = new BeanChoice<>(DataSource.class, PROPERTY, properties.dataSource(), beans);
        this.tablePrefix = properties.options(scope).tablePrefix();
        this.separate = separatePool(properties);
        this.beans = beans;
        this.problems = problems;
    }

    boolean isClear() {
        return separate.isPresent() || choice.isClear();
    }

    void validate() {
        if (separate.isEmpty()) {
            requireName();
        }
    }

    private String requireName() {
        return choice.chosen()
                .orElseThrow(
                        () -> new TransactionConfigurationException(
                                "The decision log 'jdbc' needs a DataSource, and there is none",
                                "Configure one, for example with spring.datasource.url; set distlock.txn.log.jdbc.url; or use another log."));
    }

    /** Checks the DataSource and, if requested, runs pending migrations. */
    DataSource prepare(boolean migrate) {
        if (separate.isPresent()) {
            return separate.get().dataSource();
        }
        String name = requireName();
        DataSourceKind kind = DataSourceKind.of(name, beans);
        if (kind.isVariable()) {
            problems.reportAtStartup(DatabaseProblem.VARIABLE_LOG, name, kind.description());
        }
        if (migrate) {
            DatabaseInitializers.run(beans);
        }
        DataSource dataSource = unwrap(choice.get(name));
        if (kind.isVariable()) {
            pinned.computeIfAbsent(
                    dataSource, target -> new DefaultRouteDataSource(target, tablePrefix + "log", this::readLogId));
        }
        return dataSource;
    }

    /** What a log in the database of an application's DataSource connects through. */
    DataSource forLog(DataSource dataSource) {
        DataSource defaultRoute = pinned.get(dataSource);
        return defaultRoute == null ? dataSource : defaultRoute;
    }

    @Override
    public void close() {
        pinned.values().forEach(DefaultRouteDataSource::close);
        separate.ifPresent(ReservedPool::close);
    }

    /** Connections that the application cannot exhaust; empty if it does not use this pool, or the pool cannot be copied. */
    Optional<ReservedPool> reserve(DataSource dataSource, JdbcDecisionLogOptions options) {
        Optional<ReservedPool> reserved = copy(dataSource, options);
        if (reserved.isEmpty() && separate.isEmpty()) {
            problems.reportAtStartup(DatabaseProblem.SHARED_LOG_POOL);
        }
        return reserved;
    }

    /** As {@link #reserve}, for a log that may also share the application's pool. */
    Optional<ReservedPool> copy(DataSource dataSource, JdbcDecisionLogOptions options) {
        return separate.isPresent() || pinned.containsKey(dataSource)
                ? Optional.empty()
                : ReservedPool.like(dataSource, POOL, options.threads() + HEARTBEAT_CONNECTIONS, options.stepTimeout());
    }

    /** Not a bean, so that it neither replaces Spring Boot's DataSource nor has to be XA. */
    private static Optional<ReservedPool> separatePool(JdbcLogProperties properties) {
        return Optional.ofNullable(properties.url())
                .filter(StringUtils::hasText)
                .map(url -> {
                    UnresolvedPlaceholders.refuse("distlock.txn.log.jdbc.url", url);
                    DataSource driver = DataSourceBuilder.create()
                            .type(SimpleDriverDataSource.class)
                            .url(url)
                            .username(unlessEmpty(properties.username()))
                            .password(unlessEmpty(properties.password()))
                            .build();
                    return ReservedPool.over(
                                    driver,
                                    POOL,
                                    properties.threads() + HEARTBEAT_CONNECTIONS,
                                    properties.stepTimeout())
                            .orElseThrow(() -> new TransactionConfigurationException(
                                    "distlock.txn.log.jdbc.url needs HikariCP",
                                    "Add com.zaxxer:HikariCP, or name a bean in %s.".formatted(PROPERTY)));
                });
    }

    /** With Connector/J, an empty value would override the credentials in the URL. */
    private static @Nullable String unlessEmpty(@Nullable String value) {
        return StringUtils.hasLength(value) ? value : null;
    }

    private Optional<String> readLogId(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            try (ResultSet row = statement.executeQuery("SELECT log_id FROM %slog".formatted(tablePrefix))) {
                return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
            } finally {
                if (!connection.getAutoCommit()) {
                    connection.rollback();
                }
            }
        } catch (SQLException e) {
            logger.debug("Cannot read the id of the decision log", e);
            return Optional.empty();
        }
    }

    /** The log must not join the application's transactions. Transaction managers unwrap this proxy too. */
    private static DataSource unwrap(DataSource dataSource) {
        return dataSource instanceof TransactionAwareDataSourceProxy proxy && proxy.getTargetDataSource() != null
                ? proxy.getTargetDataSource()
                : dataSource;
    }
}
