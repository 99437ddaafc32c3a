package io.distlock.boot3.redis;

import io.distlock.lock.autoconfigure.redis.RedisDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;

/** Reads the Redis connection details of Spring Boot 3.5. Thread-safe. */
record Boot3RedisDetails(BeanFactory beans) implements RedisDetails {

    @Override
    public @Nullable Object find() {
        return beans.getBeanProvider(RedisConnectionDetails.class).getIfUnique();
    }

    @Override
    public @Nullable SslBundle sslBundle() {
        RedisConnectionDetails details = beans.getBean(RedisConnectionDetails.class);
        if (details.getSentinel() != null) {
            return details.getSentinel().getSslBundle();
        }
        if (details.getCluster() != null) {
            return details.getCluster().getSslBundle();
        }
        return details.getStandalone() == null ? null : details.getStandalone().getSslBundle();
    }

    @Override
    public RedisConfiguration configuration() {
        RedisConnectionDetails details = beans.getBean(RedisConnectionDetails.class);
        RedisPassword password = RedisPassword.of(details.getPassword());
        RedisConnectionDetails.Sentinel sentinel = details.getSentinel();
        if (sentinel != null) {
            RedisSentinelConfiguration configuration = new RedisSentinelConfiguration();
            configuration.master(sentinel.getMaster());
            configuration.setSentinels(nodes(sentinel.getNodes()));
            configuration.setUsername(details.getUsername());
            configuration.setPassword(password);
            configuration.setSentinelUsername(sentinel.getUsername());
            configuration.setSentinelPassword(RedisPassword.of(sentinel.getPassword()));
            configuration.setDatabase(sentinel.getDatabase());
            return configuration;
        }
        RedisConnectionDetails.Cluster cluster = details.getCluster();
        if (cluster != null) {
            RedisClusterConfiguration configuration = new RedisClusterConfiguration();
            configuration.setClusterNodes(nodes(cluster.getNodes()));
            configuration.setUsername(details.getUsername());
            configuration.setPassword(password);
            return configuration;
        }
        RedisConnectionDetails.Standalone server = details.getStandalone();
        RedisStandaloneConfiguration configuration = new RedisStandaloneConfiguration();
        if (server != null) {
            configuration.setHostName(server.getHost());
            configuration.setPort(server.getPort());
            configuration.setDatabase(server.getDatabase());
        }
        configuration.setUsername(details.getUsername());
        configuration.setPassword(password);
        return configuration;
    }

    private static List<RedisNode> nodes(List<RedisConnectionDetails.Node> nodes) {
        return nodes.stream()
                .map(node -> new RedisNode(node.host(), node.port()))
                .toList();
    }
}
