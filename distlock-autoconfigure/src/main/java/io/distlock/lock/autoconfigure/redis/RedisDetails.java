package io.distlock.lock.autoconfigure.redis;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisConfiguration;

/** Spring Boot's Redis connection details, whose type depends on its version. The adapter for Spring Boot 3.5 declares a bean of this type. */
public interface RedisDetails {

    /** Returns the only connection details bean, or {@code null}. */
    @Nullable
    Object find();

    RedisConfiguration configuration();

    @Nullable
    SslBundle sslBundle();
}
