package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.config.BaseConfig;
import org.redisson.config.BaseMasterSlaveServersConfig;
import org.redisson.config.ClusterServersConfig;
import org.redisson.config.Config;
import org.redisson.config.SentinelServersConfig;
import org.redisson.config.SingleServerConfig;

/** Fails when an upgrade adds a setting, so that it is deliberately inherited, overridden or rejected for derived connections. */
@Tag("slow")
class ConnectionSettingsTests {

    @Test
    void everyHikariSettingHasADecision() {
        String inherited =
                """
                catalog schema credentials credentialsProvider credentialsProviderClassName jdbcUrl driverClassName
                dataSource dataSourceClassName dataSourceJndiName dataSourceProperties connectionInitSql connectionTestQuery
                idleTimeout maxLifetime keepaliveTime exceptionOverride exceptionOverrideClassName isIsolateInternalQueries
                isRegisterMbeans isAllowPoolSuspension threadFactory scheduledExecutor metricsTrackerFactory metricRegistry
                healthCheckRegistry healthCheckProperties
                """;
        String overridden =
                """
                poolName maxPoolSize minIdle connectionTimeout validationTimeout initializationFailTimeout
                leakDetectionThreshold isAutoCommit isReadOnly transactionIsolationName sealed
                """;

        assertThat(settings(HikariConfig.class)).isSubsetOf(names(inherited + overridden));
    }

    @Test
    void everyRedissonSettingHasADecision() {
        String inherited =
                """
                singleServerConfig sentinelServersConfig clusterServersConfig address sentinelAddresses nodeAddresses
                masterName database username password sentinelUsername sentinelPassword clientName
                sslProtocols sslCiphers sslTrustManagerFactory sslKeyManagerFactory
                """;
        String rejected =
                """
                natMapper masterSlaveServersConfig replicatedServersConfig credentialsResolver sslVerificationMode
                sslKeystoreType sslTruststore sslTruststorePassword sslKeystore sslKeystorePassword
                """;
        String overridden =
                """
                threads nettyThreads nettyExecutor executor transportMode eventLoopGroup nettyHook connectionListener
                addressResolverGroupFactory lazyInitialization protocol valkeyCapabilities sslProvider commandMapper
                tcpKeepAlive keepAlive tcpKeepAliveCount tcpKeepAliveIdle tcpKeepAliveInterval tcpUserTimeout tcpNoDelay
                idleConnectionTimeout connectTimeout timeout subscriptionTimeout retryAttempts retryInterval retryDelay
                reconnectionDelay subscriptionsPerConnection pingConnectionInterval subscriptionConnectionMinimumIdleSize
                subscriptionConnectionPoolSize connectionMinimumIdleSize connectionPoolSize dnsMonitoringInterval
                dnsMonitoringTimes loadBalancer slaveConnectionMinimumIdleSize slaveConnectionPoolSize readMode
                failedSlaveReconnectionInterval failedSlaveCheckInterval masterConnectionMinimumIdleSize subscriptionMode
                masterConnectionPoolSize clientAvailabilityZone fallbackLoadingToMaster failedSlaveNodeDetector scanInterval
                checkSentinelsList checkSlaveStatusWithSyncing sentinelsDiscovery checkSlotsCoverage checkMasterLinkStatus
                shardedSubscriptionMode
                """;
        String onlyForRedissonObjects =
                """
                codec nameMapper referenceEnabled lockWatchdogTimeout lockWatchdogBatchSize fairLockWaitTimeout
                checkLockSyncedSlaves slavesSyncTimeout reliableTopicWatchdogTimeout keepPubSubOrder useScriptCache
                minCleanUpDelay maxCleanUpDelay cleanUpKeysAmount useThreadClassLoader storageMemoryUsageListener
                storageStatisticsInterval
                """;

        assertThat(settings(
                        Config.class,
                        BaseConfig.class,
                        SingleServerConfig.class,
                        BaseMasterSlaveServersConfig.class,
                        SentinelServersConfig.class,
                        ClusterServersConfig.class))
                .isSubsetOf(names(inherited + rejected + overridden + onlyForRedissonObjects));
    }

    private static Stream<String> settings(Class<?>... types) {
        return Stream.of(types)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getName);
    }

    private static List<String> names(String text) {
        return Pattern.compile("\\s+").splitAsStream(text).toList();
    }
}
