package io.distlock.lock.autoconfigure.redis;

import io.distlock.lock.autoconfigure.LockConfigurationException;
import io.distlock.spring.ReloadingSslBundle;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.ClassUtils;

/**
 * Finds the Redis servers of the application, whichever client it uses itself: those of its connection factory, or those that {@code
 * spring.data.redis.*} names where that cannot be told. Never takes the address of a default for that. Thread-safe.
 */
final class RedisServerLookup {

    private static final String REDISSON = "org.redisson.api.RedissonClient";

    /** Clients that do not expose their address. */
    private static final List<String> OTHER_CLIENTS = List.of(
            "redis.clients.jedis.util.Pool",
            "redis.clients.jedis.UnifiedJedis",
            "redis.clients.jedis.Jedis",
            "io.lettuce.core.AbstractRedisClient");

    private static final String ACTION =
            """
            Set the Redis address for locks:

                spring.data.redis.host=redis-1
                spring.data.redis.password=...

            For other servers than those, define a LettuceConnectionFactory bean with @Bean(defaultCandidate = false), and set \
            distlock.redis.connection-factory to its name.""";

    private final ConnectionFactoryChoice factories;
    private final ConfiguredRedisServers configured;

    RedisServerLookup(ConnectionFactoryChoice factories, ConfiguredRedisServers configured) {
        this.factories = factories;
        this.configured = configured;
    }

    /** Whether there are any. */
    boolean exist() {
        return factories.exists();
    }

    /** Whether nobody has said where Redis is, so that Spring Boot's own factory goes to its default address. */
    boolean isDefaultAddress() {
        return factories.isClear()
                && factories.chosen().filter(factories::isDefaultOfBoot).isPresent();
    }

    /** A property of Spring Boot 2 that names another server, if locks use localhost instead. */
    Optional<String> ignoredAddressProperty() {
        return configured.oldAddressProperty().filter(property -> !factories.isNamed() && configured.isLocal(find()));
    }

    /** @throws LockConfigurationException if the application does not say clearly which servers to use */
    RedisServers find() {
        if (!isPresent("io.lettuce.core.RedisClient")) {
            throw new LockConfigurationException(
                    "Locks on Redis need Lettuce, and it is not on the class path",
                    "Add the dependency io.lettuce:lettuce-core. An application that uses Jedis keeps it with"
                            + " spring.data.redis.client-type=jedis.");
        }
        if (!factories.isClear() && factories.exists() && configured.exist()) {
            return configured.get();
        }
        String name = factories
                .chosen()
                .orElseThrow(() -> new LockConfigurationException(
                        "Lock store 'redis' needs a Redis connection factory, and there is none",
                        "Add distlock-redis-spring-boot-starter and set spring.data.redis.host or url; or add"
                                + " distlock-jdbc-spring-boot-starter to keep locks in your own database."));
        if (!factories.isNamed() && factories.isDefaultOfBoot(name)) {
            requireNoOtherClient();
        }
        Object factory = factories.get(name);
        Optional<RedisServers> servers = read(factory);
        if (servers.isPresent()) {
            return servers.get();
        }
        if (configured.exist() && !factories.isNamed()) {
            return configured.get();
        }
        throw new LockConfigurationException(
                "Cannot determine the Redis servers of bean '%s', which is a %s"
                        .formatted(name, factory.getClass().getName()),
                ACTION);
    }

    Optional<ReloadingSslBundle> sslBundleOf(RedisServers servers) {
        return configured.sslBundleOf(servers);
    }

    /** Adopting the client's address instead would separate this instance from those of an earlier release. */
    private void requireNoOtherClient() {
        List<String> clients = Stream.concat(
                        factories.namesOf(REDISSON).stream()
                                .filter(name -> !RedissonServers.usesDefaultAddress(factories.get(name))),
                        OTHER_CLIENTS.stream().flatMap(type -> factories.namesOf(type).stream()))
                .toList();
        if (!clients.isEmpty()) {
            throw new LockConfigurationException(
                    "No Redis address is set for locks: they would use localhost:6379, while the client beans %s have their own address"
                            .formatted(clients),
                    ACTION);
        }
    }

    private Optional<RedisServers> read(Object factory) {
        if (factory instanceof LettuceConnectionFactory lettuce) {
            return Optional.of(LettuceServers.of(lettuce));
        }
        if (isPresent("redis.clients.jedis.Jedis") && factory instanceof JedisConnectionFactory jedis) {
            return JedisServers.of(jedis);
        }
        return isPresent(REDISSON) ? RedissonServers.of(factory) : Optional.empty();
    }

    private boolean isPresent(String type) {
        return ClassUtils.isPresent(type, factories.classLoader());
    }
}
