package io.distlock.lock.autoconfigure.redis;

import io.distlock.spring.LibraryHook;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;

/** Keeps what is not found by looking at the code: the Lua scripts, and the members that {@link LettuceServers} and {@link RedissonServers} read. */
final class RedisLockRuntimeHints implements RuntimeHintsRegistrar {

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.resources().registerPattern("io/distlock/lock/redis/*.lua");
        LibraryHook redisson = LibraryHook.REDISSON_CLIENT;
        hints.reflection()
                .registerType(
                        TypeReference.of("org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory"),
                        type -> type.withField(LettuceServers.CONFIGURATION_FIELD))
                .registerTypeIfPresent(classLoader, redisson.owner, type -> type.withField(redisson.member));
        for (String config : List.of("Config", "ClusterServersConfig", "SentinelServersConfig")) {
            hints.reflection()
                    .registerTypeIfPresent(
                            classLoader, "org.redisson.config." + config, MemberCategory.INVOKE_PUBLIC_METHODS);
        }
    }
}
