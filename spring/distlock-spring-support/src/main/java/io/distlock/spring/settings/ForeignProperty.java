package io.distlock.spring.settings;

import java.util.List;
import java.util.stream.Stream;

/**
 * A name that looks like the address of a lock server, or that another lock library uses. Ports are not listed, because Kubernetes defines
 * {@code DISTLOCK_REDIS_PORT} for a service named {@code distlock-redis}.
 *
 * @param replacement the property that has the intended effect
 */
record ForeignProperty(KnownProperty name, String replacement) {

    private static final String HOSTS = "host hostname address addr server endpoint";
    private static final String URLS = "url uri connection-string";
    private static final String LISTS = "hosts urls addresses servers endpoints nodes";

    /** The names of Lock4j, Spring Integration and Redisson. */
    private static final String LEASES = "expire expire-after lock-watchdog-timeout";

    static List<ForeignProperty> all() {
        return Stream.of(
                        below("redis.", HOSTS, "spring.data.redis.host"),
                        below("redis.", URLS + " connect-string", "spring.data.redis.url"),
                        below("redis.", LISTS, "spring.data.redis.host, cluster.nodes or sentinel.nodes"),
                        below("redis.", "cluster.nodes", "spring.data.redis.cluster.nodes"),
                        below("redis.", "sentinel.nodes", "spring.data.redis.sentinel.nodes"),
                        below("zookeeper.", String.join(" ", HOSTS, URLS, LISTS), "distlock.zookeeper.connect-string"),
                        below("", "lock-key-prefix registry-key", "distlock.key-prefix"),
                        below("", "primary-executor", "distlock.store"),
                        below("", "acquire-timeout", "distlock.wait-time"),
                        below("", LEASES + " lock-at-most-for default-lock-at-most-for", "distlock.lease-time"),
                        below("", "lock-at-least-for default-lock-at-least-for", "distlock.locks.<name>.min-hold-time"),
                        below("locks.*.", "acquire-timeout", "distlock.locks.<name>.wait-time"),
                        below("locks.*.", LEASES, "distlock.locks.<name>.lease-time"),
                        below("locks.*.", "lock-at-most-for", "distlock.locks.<name>.max-hold-time"),
                        below("locks.*.", "lock-at-least-for", "distlock.locks.<name>.min-hold-time"))
                .flatMap(properties -> properties)
                .toList();
    }

    private static Stream<ForeignProperty> below(String section, String names, String replacement) {
        return Stream.of(names.split(" ", -1))
                .map(name -> new ForeignProperty(new KnownProperty("distlock." + section + name, true), replacement));
    }
}
