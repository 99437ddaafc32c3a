package io.distlock.lock.autoconfigure.redis;

import io.distlock.lock.autoconfigure.LockConfigurationException;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisSocketConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConverters;
import org.springframework.data.redis.connection.lettuce.RedisCredentialsProviderFactory;
import org.springframework.util.StringUtils;

/** Turns servers into what a client of Lettuce connects to, and as whom. */
final class RedisUris {

    private RedisUris() {}

    /** The known nodes of a cluster; else one server, or the sentinels that know it. */
    static List<RedisURI> of(RedisServers servers) {
        RedisConfiguration configuration = servers.configuration();
        LettuceClientConfiguration client = servers.client();
        if (configuration instanceof RedisClusterConfiguration cluster) {
            return cluster.getClusterNodes().stream()
                    .map(node -> uri(
                            RedisURI.create(
                                    Objects.requireNonNull(node.getHost()), Objects.requireNonNull(node.getPort())),
                            configuration,
                            client))
                    .toList();
        }
        RedisURI uri;
        if (configuration instanceof RedisSentinelConfiguration sentinels) {
            uri = sentinels(sentinels, client);
        } else if (configuration instanceof RedisSocketConfiguration socket) {
            uri = RedisURI.Builder.socket(socket.getSocket()).build();
            authenticate(uri, configuration, client);
            settings(uri, client);
        } else if (configuration instanceof RedisStandaloneConfiguration server) {
            uri = uri(RedisURI.create(server.getHostName(), server.getPort()), configuration, client);
        } else {
            throw unsupported(configuration);
        }
        uri.setDatabase(RedisConfiguration.getDatabaseOrElse(configuration, () -> 0));
        return List.of(uri);
    }

    private static RedisURI uri(RedisURI uri, RedisConfiguration configuration, LettuceClientConfiguration client) {
        authenticate(uri, configuration, client);
        settings(uri, client);
        encrypt(uri, client);
        return uri;
    }

    private static RedisURI sentinels(RedisSentinelConfiguration sentinels, LettuceClientConfiguration client) {
        RedisURI uri = LettuceConverters.sentinelConfigurationToRedisURI(sentinels);
        RedisCredentialsProviderFactory credentials = credentials(client);
        if (credentials != null) {
            uri.setCredentialsProvider(provider(credentials, sentinels));
            RedisCredentialsProvider ofSentinels = credentials.createSentinelCredentialsProvider(sentinels);
            if (ofSentinels != null) {
                uri.getSentinels().forEach(sentinel -> sentinel.setCredentialsProvider(ofSentinels));
            }
        }
        uri.getSentinels().forEach(sentinel -> {
            settings(sentinel, client);
            encrypt(sentinel, client);
        });
        settings(uri, client);
        encrypt(uri, client);
        return uri;
    }

    private static void authenticate(
            RedisURI uri, RedisConfiguration configuration, LettuceClientConfiguration client) {
        RedisCredentialsProviderFactory credentials = credentials(client);
        if (credentials != null) {
            uri.setCredentialsProvider(provider(credentials, configuration));
            return;
        }
        String username = RedisConfiguration.getUsernameOrElse(configuration, () -> null);
        RedisPassword password = RedisConfiguration.getPasswordOrElse(configuration, RedisPassword::none);
        if (StringUtils.hasText(username) || password.isPresent()) {
            uri.setCredentialsProvider(new StaticCredentialsProvider(
                    StringUtils.hasText(username) ? username : null,
                    password.toOptional().orElse(new char[0])));
        }
    }

    private static void settings(RedisURI uri, LettuceClientConfiguration client) {
        client.getClientName().ifPresent(uri::setClientName);
        uri.setTimeout(client.getCommandTimeout());
    }

    private static void encrypt(RedisURI uri, LettuceClientConfiguration client) {
        uri.setSsl(client.isUseSsl());
        uri.setVerifyPeer(client.getVerifyMode());
        uri.setStartTls(client.isStartTls());
    }

    private static @Nullable RedisCredentialsProviderFactory credentials(LettuceClientConfiguration client) {
        return client.getRedisCredentialsProviderFactory().orElse(null);
    }

    private static RedisCredentialsProvider provider(
            RedisCredentialsProviderFactory credentials, RedisConfiguration configuration) {
        return Objects.requireNonNull(credentials.createCredentialsProvider(configuration), "credentials provider");
    }

    private static LockConfigurationException unsupported(RedisConfiguration configuration) {
        return new LockConfigurationException(
                configuration instanceof RedisStaticMasterReplicaConfiguration nodes
                        ? "Locks cannot use a fixed list of a Redis master and its replicas: %s"
                                .formatted(nodes.getNodes().stream()
                                        .map(node -> node.getHostName() + ":" + node.getPort())
                                        .toList())
                        : "Locks cannot use the Redis servers of a %s"
                                .formatted(configuration.getClass().getName()),
                "Use sentinels or a cluster; or define a LettuceConnectionFactory bean for the master alone and set"
                        + " distlock.redis.connection-factory to its name.");
    }
}
