package io.distlock.txn.autoconfigure.database;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of XA resources. Immutable.
 *
 * @param enabled Whether databases and message brokers take part in transactions by XA, through JTA.
 * @param resourcePrefix Resource name prefix, identical across instances and unique per service. Defaults to the
 *     application name.
 * @param carryDecisions Whether the log's database records the decision in its own branch instead of preparing (logging
 *     last resource).
 * @param startupChecks Whether to verify at startup that resources can prepare and list transactions.
 * @param nonXaDataSources Names of DataSource beans whose work never joins a distributed transaction.
 * @param joinAddedPools Whether pools that are added to a MyBatis-Flex DataSource at run time join distributed transactions.
 * @param sessions Maximum number of dedicated sessions per resource for completion and recovery.
 * @param jms Settings of the pool of JMS connections.
 */
@ConfigurationProperties("distlock.txn.xa")
public record XaProperties(
        @DefaultValue("false") boolean enabled,
        @Nullable String resourcePrefix,
        @DefaultValue("true") boolean carryDecisions,
        @DefaultValue("true") boolean startupChecks,
        @DefaultValue Set<String> nonXaDataSources,
        @DefaultValue("true") boolean joinAddedPools,
        @DefaultValue("4") int sessions,
        @DefaultValue @NestedConfigurationProperty XaJmsProperties jms) {}
