package io.distlock.txn.autoconfigure.jdbc;

import io.distlock.txn.autoconfigure.LogScope;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.log.jdbc.JdbcDecisionLogOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;

/**
 * Settings of the decision log in a database. Immutable.
 *
 * @param dataSource Name of the DataSource bean to use where there are several.
 * @param url JDBC URL of a separate database for the log, instead of a DataSource bean.
 * @param username Login user for that URL.
 * @param password Login password for that URL.
 * @param tablePrefix Table name prefix, optionally including a schema. A service log appends "service_".
 * @param initializeSchema When missing tables are created.
 * @param lease Time without a heartbeat after which a coordinator is revoked.
 * @param stepTimeout Operation timeout, after which the outcome is unknown.
 * @param lockTimeout Time that a statement waits for a lock.
 * @param rideTimeout Maximum idle time between recording a decision and committing it.
 * @param threads Maximum number of concurrent operations, each using one connection.
 * @param queueSize Maximum number of queued operations.
 */
@ConfigurationProperties("distlock.txn.log.jdbc")
public record JdbcLogProperties(
        @Nullable String dataSource,
        @Nullable String url,
        @Nullable String username,
        @Nullable String password,
        @DefaultValue("distlock_txn_") String tablePrefix,
        @DefaultValue("embedded") SchemaInitialization initializeSchema,
        @DefaultValue("10s") Duration lease,
        @DefaultValue("5s") Duration stepTimeout,
        @DefaultValue("2s") Duration lockTimeout,
        @DefaultValue("5s") Duration rideTimeout,
        @DefaultValue("8") int threads,
        @DefaultValue("1000") int queueSize) {

    public JdbcLogProperties {
        if (StringUtils.hasText(url) ? StringUtils.hasText(dataSource) : StringUtils.hasText(username)) {
            throw new TransactionConfigurationException(
                    "The database of the decision log is ambiguous",
                    "Set either distlock.txn.log.jdbc.data-source, or distlock.txn.log.jdbc.url with its username and password.");
        }
        new JdbcDecisionLogOptions(tablePrefix, lease, stepTimeout, lockTimeout, rideTimeout, threads, queueSize);
    }

    /** Without credentials. */
    @Override
    public String toString() {
        return "JdbcLogProperties[dataSource=%s, tablePrefix=%s]".formatted(dataSource, tablePrefix);
    }

    /** A service log has separate tables, so that a shared log in the same database stays intact. */
    JdbcDecisionLogOptions options(LogScope scope) {
        return new JdbcDecisionLogOptions(
                scope == LogScope.SERVICE ? tablePrefix + "service_" : tablePrefix,
                lease,
                stepTimeout,
                lockTimeout,
                rideTimeout,
                threads,
                queueSize);
    }
}
