package io.distlock.spring;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Stops an application whose Spring Boot version and adapter do not match, before a missing class does.
 *
 * <p>This class may use only types that all versions have. It listens to the first event whose failure Spring Boot passes to the
 * failure analyzers.
 */
final class SpringBootVersionCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final String ADAPTER = "io.distlock.boot3.SpringBoot3AutoConfiguration";
    private static final List<String> STARTERS = List.of(
            "io.distlock.lock.autoconfigure.DistlockAutoConfiguration",
            "io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration",
            "io.distlock.consensus.autoconfigure.ConsensusAutoConfiguration");

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        check(
                SpringBootVersion.getVersion(),
                type -> ClassUtils.isPresent(type, event.getSpringApplication().getClassLoader()));
    }

    /** The console works without a starter, and then needs no adapter. */
    static void check(@Nullable String version, Predicate<String> isPresent) {
        if (STARTERS.stream().anyMatch(isPresent)) {
            check(version, isPresent.test(ADAPTER));
        }
    }

    /** Accepts newer and unknown versions, which may work. */
    static void check(@Nullable String version, boolean adapter) {
        if (version == null || !version.matches("\\d+\\..*")) {
            return;
        }
        if (version.startsWith("3.5.")) {
            if (!adapter) {
                throw new ConfigurationException(
                        "The distlock starters need the adapter distlock-spring-boot3 on Spring Boot %s."
                                .formatted(version),
                        "Add the dependency io.distlock:distlock-spring-boot3, as described in docs/develop/spring-boot-3.md.");
            }
        } else if (version.matches("[1-3]\\..*")) {
            throw new ConfigurationException(
                    "The distlock starters support Spring Boot 3.5 and 4.0 to 4.2, but this application runs on Spring Boot %s."
                            .formatted(version),
                    "Upgrade Spring Boot, or replace the starters with distlock-core, as described in docs/develop/spring-boot-3.md.");
        } else if (adapter) {
            throw new ConfigurationException(
                    "The adapter distlock-spring-boot3 is for Spring Boot 3.5, but this application runs on Spring Boot %s."
                            .formatted(version),
                    "Remove the adapter. If Gradle has upgraded Spring Boot unintentionally, import Spring Boot's BOM with"
                            + " enforcedPlatform, or apply the io.spring.dependency-management plugin.");
        }
    }
}
