package io.distlock.lock.autoconfigure.redis;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.util.ClassUtils;

/** Reads the Redis connection details of Spring Boot 4. Thread-safe. */
record DataRedisDetails(BeanFactory beans) implements RedisDetails {

    private static final String TYPE = "org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails";

    @Override
    public @Nullable Object find() {
        return ClassUtils.isPresent(TYPE, getClass().getClassLoader())
                ? beans.getBeanProvider(DataRedisConnectionDetails.class).getIfUnique()
                : null;
    }

    @Override
    public @Nullable SslBundle sslBundle() {
        return beans.getBean(DataRedisConnectionDetails.class).getSslBundle();
    }

    @Override
    public RedisConfiguration configuration() {
        DataRedisConnectionDetails details = beans.getBean(DataRedisConnectionDetails.class);
        RedisPassword password = RedisPassword.of(details.getPassword());
        DataRedisConnectionDetails.Sentinel sentinel = details.getSentinel();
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
        DataRedisConnectionDetails.Cluster cluster = details.getCluster();
        if (cluster != null) {
            RedisClusterConfiguration configuration = new RedisClusterConfiguration();
            configuration.setClusterNodes(nodes(cluster.getNodes()));
            configuration.setUsername(details.getUsername());
            configuration.setPassword(password);
            return configuration;
        }
        DataRedisConnectionDetails.Standalone server = details.getStandalone();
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

    private static List<RedisNode> nodes(List<DataRedisConnectionDetails.Node> nodes) {
        return nodes.stream()
                .map(node -> new RedisNode(node.host(), node.port()))
                .toList();
    }
}
