package io.distlock.lock.autoconfigure.redis;

import io.lettuce.core.SslOptions;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** The Redis servers that {@code spring.data.redis.*}, Testcontainers or Docker Compose name. Thread-safe. */
final class ConfiguredRedisServers {

    private static final String PREFIX = "spring.data.redis.";
    private static final Pattern OF_PROPERTIES = Pattern.compile("Properties(Data)?RedisConnectionDetails");

    private final BeanFactory beans;
    private final Environment environment;

    ConfiguredRedisServers(BeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** Whether an address was really set: what Spring Boot takes without one is no reason to keep locks there. */
    boolean exist() {
        Object found = details().find();
        return found != null
                && (!OF_PROPERTIES.matcher(found.getClass().getSimpleName()).matches() || isAddressSet());
    }

    private boolean isAddressSet() {
        Binder binder = Binder.get(environment);
        return Stream.of("host", "port", "url").anyMatch(name -> binder.bind(PREFIX + name, String.class)
                        .isBound())
                || Stream.of("sentinel", "cluster")
                        .anyMatch(name -> binder.bind(PREFIX + name, Bindable.mapOf(String.class, Object.class))
                                .isBound());
    }

    RedisServers get() {
        RedisDetails details = details();
        SslBundle bundle = details.sslBundle();
        SslOptions ssl = bundle == null ? null : RedisServers.ssl(bundle);
        if (ssl == null && StringUtils.startsWithIgnoreCase(environment.getProperty(PREFIX + "url"), "rediss:")) {
            ssl = SslOptions.create(); // the connection details do not reflect the scheme
        }
        return RedisServers.of(details.configuration(), environment.getProperty(PREFIX + "client-name"), ssl);
    }

    private RedisDetails details() {
        return beans.getBeanProvider(RedisDetails.class).getIfAvailable(() -> new DataRedisDetails(beans));
    }
}
