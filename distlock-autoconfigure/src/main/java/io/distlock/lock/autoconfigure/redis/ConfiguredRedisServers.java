package io.distlock.lock.autoconfigure.redis;

import io.distlock.spring.ConfiguredProperties;
import io.distlock.spring.ReloadingSslBundle;
import io.lettuce.core.SslOptions;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** The Redis servers that {@code spring.data.redis.*}, Testcontainers or Docker Compose name. Thread-safe. */
final class ConfiguredRedisServers {

    private static final String PREFIX = "spring.data.redis.";
    private static final String OLD_PREFIX = "spring.redis.";
    private static final Pattern LOCAL = Pattern.compile("(?:localhost|127\\.0\\.0\\.1):(\\d+)");
    private static final Pattern OF_PROPERTIES = Pattern.compile("Properties(Data)?RedisConnectionDetails");

    private final BeanFactory beans;
    private final Environment environment;
    private final Optional<ReloadingSslBundle> sslBundle;

    ConfiguredRedisServers(BeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
        this.sslBundle = Optional.ofNullable(Binder.get(environment)
                        .bind(PREFIX + "ssl.bundle", String.class)
                        .orElse(null))
                .flatMap(name -> ReloadingSslBundle.find(
                        beans.getBeanProvider(SslBundles.class).getIfUnique(), name));
    }

    /** Whether an address was really set: what Spring Boot takes without one is no reason to keep locks there. */
    boolean exist() {
        return hasServiceConnection() || (details().find() != null && isAddressSet());
    }

    /**
     * The first property under the prefix of Spring Boot 2 that names another host than the default one, and would have taken precedence
     * under the current prefix.
     */
    Optional<String> oldAddressProperty() {
        return Stream.of("host", "url", "sentinel.nodes", "cluster.nodes")
                .filter(name -> Stream.of(name, "host", "url")
                        .allMatch(current ->
                                ConfiguredProperties.precedes(OLD_PREFIX + name, PREFIX + current, environment)))
                .map(name -> OLD_PREFIX + name)
                .filter(property -> !namesDefaultHost(property) && !hasServiceConnection())
                .findFirst();
    }

    /** Whether the servers are one on localhost, at the port to which Spring Boot's properties or their defaults lead. */
    boolean isLocal(RedisServers servers) {
        Matcher local = LOCAL.matcher(String.join(",", addresses(servers)));
        String port =
                Binder.get(environment).bind(PREFIX + "port", String.class).orElse("6379");
        return local.matches()
                && (local.group(1).equals(port)
                        || (exist() && addresses(servers).equals(addresses(get()))));
    }

    private boolean hasServiceConnection() {
        Object found = details().find();
        return found != null
                && !OF_PROPERTIES.matcher(found.getClass().getSimpleName()).matches();
    }

    private boolean namesDefaultHost(String property) {
        try {
            String value = environment.getProperty(property); // null for a list
            return value != null && value.matches("(rediss?://(.*@)?)?(localhost|127.0.0.1)(:\\d+)?(/\\d*)?|");
        } catch (RuntimeException unresolvable) {
            return false;
        }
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

    /** The bundle of {@code spring.data.redis.ssl.bundle}, if the given servers are the configured ones. */
    Optional<ReloadingSslBundle> sslBundleOf(RedisServers servers) {
        return sslBundle.filter(
                bundle -> details().find() != null && !Collections.disjoint(addresses(servers), addresses(get())));
    }

    private static List<String> addresses(RedisServers servers) {
        return RedisUris.of(servers).stream().map(LettuceLockStores::address).toList();
    }

    private RedisDetails details() {
        return beans.getBeanProvider(RedisDetails.class).getIfAvailable(() -> new DataRedisDetails(beans));
    }
}
