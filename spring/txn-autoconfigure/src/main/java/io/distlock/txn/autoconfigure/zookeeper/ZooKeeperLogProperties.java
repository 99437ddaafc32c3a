package io.distlock.txn.autoconfigure.zookeeper;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the decision log on ZooKeeper. Immutable.
 *
 * @param connectString Servers for a dedicated client, such as zk-1:2181,zk-2:2181. A CuratorFramework bean takes
 *     precedence.
 * @param client Name of the CuratorFramework bean to use where there are several.
 * @param rootNode Name of the node that holds the log. All instances that share transactions use the same.
 * @param sessionTimeout Session timeout of the dedicated client, after which a crashed coordinator's decisions are
 *     recovered.
 * @param connectionTimeout Connection timeout of the dedicated client.
 * @param commandTimeout Operation timeout, after which the outcome is unknown.
 * @param inFlightMax Maximum number of in-flight operations.
 * @param auth Identity of the own client.
 * @param ssl Connections of the own client with TLS.
 */
@ConfigurationProperties("distlock.txn.log.zookeeper")
public record ZooKeeperLogProperties(
        @DefaultValue List<String> connectString,
        @Nullable String client,
        @DefaultValue("distlock") String rootNode,
        @DefaultValue("10s") Duration sessionTimeout,
        @DefaultValue("10s") Duration connectionTimeout,
        @DefaultValue("5s") Duration commandTimeout,
        @DefaultValue("500") int inFlightMax,
        @DefaultValue Auth auth,
        @DefaultValue Ssl ssl) {

    public ZooKeeperLogProperties {
        requireMillis("session-timeout", sessionTimeout);
        requireMillis("connection-timeout", connectionTimeout);
    }

    /** Empty if there are none. */
    String servers() {
        return String.join(",", connectString).strip();
    }

    private static void requireMillis(String name, Duration value) {
        if (value.toMillis() < 1 || value.toMillis() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "distlock.txn.log.zookeeper.%s is %s, must be 1 ms to 24 days".formatted(name, value));
        }
    }

    /**
     * Identity of the own client, which alone may use the nodes then.
     *
     * @param scheme Authentication scheme of the servers.
     * @param credentials Credentials for the scheme, as user:password for digest.
     */
    public record Auth(@DefaultValue("digest") String scheme, @Nullable String credentials) {

        boolean isSet() {
            return credentials != null && !credentials.isEmpty();
        }

        /** Without the credentials. */
        @Override
        public String toString() {
            return "Auth[scheme=%s, credentials=%s]".formatted(scheme, isSet() ? "******" : "none");
        }
    }

    /**
     * Connections with TLS.
     *
     * @param enabled Whether to use TLS. Enabled where a bundle is set.
     * @param bundle Name of the SSL bundle with the certificates.
     */
    public record Ssl(@Nullable Boolean enabled, @Nullable String bundle) {}
}
