package io.distlock.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Stops an application on Spring Boot 3 or earlier, before a missing class does.
 *
 * <p>This class may use only types that those versions have too. It listens to the first event whose failure Spring Boot passes to the
 * failure analyzers.
 */
final class SpringBootVersionCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        check(SpringBootVersion.getVersion());
    }

    /** Accepts newer and unknown versions, which may work. */
    static void check(@Nullable String version) {
        if (version != null && version.matches("[1-3]\\..*")) {
            throw new ConfigurationException(
                    "The distlock starters support Spring Boot 4.0 to 4.2, but this application runs on Spring Boot %s."
                            .formatted(version),
                    "Upgrade to Spring Boot 4, or remove the distlock starters. On Spring Boot 3.5, use distlock-core for"
                            + " locks and ShedLock jobs, as described in docs/develop/spring-boot-3.md.");
        }
    }
}
