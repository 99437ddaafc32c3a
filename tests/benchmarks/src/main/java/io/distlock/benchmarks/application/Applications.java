package io.distlock.benchmarks.application;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.annotation.Configuration;

/** Prepares Spring Boot applications that connect to nothing but the servers of their benchmark. Stateless. */
public final class Applications {

    /** The package of Spring Modulith, which only the benchmark of messages needs. */
    public static final String MODULITH = "org.springframework.modulith.";

    /** Other comparisons need Lock4j, whose auto-configuration requires Redis. */
    private static final String LOCK4J = "com.baomidou.lock.";

    private static final String REDIS = "org.springframework.boot.data.redis.";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class AutoConfigured {}

    private Applications() {}

    /** An application that creates its tables and listens on loopback only. */
    public static SpringApplicationBuilder of(Class<?> configuration) {
        return without(configuration, MODULITH);
    }

    /** As {@link #of}, but without the auto-configuration of these packages instead of Spring Modulith's. */
    public static SpringApplicationBuilder without(Class<?> configuration, String... packages) {
        return excluding(
                configuration,
                Stream.concat(Stream.of(REDIS), Stream.of(packages)).toArray(String[]::new));
    }

    private static SpringApplicationBuilder excluding(Class<?> configuration, String... packages) {
        String excluded = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith(LOCK4J) || Stream.of(packages).anyMatch(name::startsWith))
                .collect(Collectors.joining(","));
        return new SpringApplicationBuilder(configuration)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.autoconfigure.exclude=" + excluded,
                        "server.address=127.0.0.1",
                        "distlock.initialize-schema=always");
    }

    /** As {@link #of}, with Spring Boot's Redis client. The caller must configure its address. */
    public static SpringApplicationBuilder withRedis(Class<?> configuration) {
        return excluding(configuration, MODULITH);
    }

    /** As {@link #of}, without any auto-configuration of distlock. */
    public static SpringApplicationBuilder withoutDistlock(Class<?> configuration) {
        return without(configuration, MODULITH, "io.distlock.");
    }

    /** An application with nothing but locks on Redis. */
    public static SpringApplicationBuilder withRedisLocks(String host, int port) {
        return excluding(AutoConfigured.class, MODULITH, "org.springframework.boot.jdbc.")
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.data.redis.host=" + host,
                        "spring.data.redis.port=" + port,
                        "distlock.store=redis",
                        "distlock.txn.enabled=false");
    }

    /** An application with nothing but locks in a database, as the JDBC starter configures them. */
    public static SpringApplicationBuilder withJdbcLocks(String jdbcUrl) {
        return of(AutoConfigured.class)
                .web(WebApplicationType.NONE)
                .properties("spring.datasource.url=" + jdbcUrl, "distlock.store=jdbc", "distlock.txn.enabled=false");
    }
}
