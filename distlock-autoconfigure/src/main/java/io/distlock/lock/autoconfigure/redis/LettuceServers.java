package io.distlock.lock.autoconfigure.redis;

import io.distlock.spring.LibraryInternals;
import java.lang.reflect.Field;
import java.util.Objects;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.ReflectionUtils;

/** Reads the servers of an application that uses Lettuce. Its client does not tell them, and its factory only some. */
final class LettuceServers {

    static final String CONFIGURATION_FIELD = "configuration";

    private LettuceServers() {}

    static RedisServers of(LettuceConnectionFactory factory) {
        return new RedisServers(configuration(factory), factory.getClientConfiguration());
    }

    /** Only a private field reveals a fixed list of nodes, for which the factory's getters return a default server. */
    private static RedisConfiguration configuration(LettuceConnectionFactory factory) {
        LibraryInternals.of("Spring Data Redis")
                .field(LettuceConnectionFactory.class, CONFIGURATION_FIELD)
                .require("Locks on Redis");
        Field field =
                Objects.requireNonNull(ReflectionUtils.findField(LettuceConnectionFactory.class, CONFIGURATION_FIELD));
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, factory) instanceof RedisConfiguration configuration
                ? configuration
                : factory.getStandaloneConfiguration();
    }
}
