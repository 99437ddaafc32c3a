package io.distlock.spring.settings;

import io.distlock.spring.Build;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;

/** Reports the build, checks {@code distlock.diagnostics}, and collects and counts problems. Each starter imports it, and Spring applies it once. */
@Configuration(proxyBeanMethods = false)
@ImportRuntimeHints(DiagnosticsConfiguration.Hints.class)
public class DiagnosticsConfiguration {

    /** Logs before any bean can fail the startup. */
    @Bean
    static BeanFactoryPostProcessor distlockBuildLog() {
        return beans -> LoggerFactory.getLogger(Build.class).info("Using {}", Build.CURRENT.description());
    }

    @Bean
    static StartupCheck distlockStartupCheck(BeanFactory beans) {
        return new StartupCheck(ApplicationProblems.of(beans));
    }

    @Bean
    static ProblemIdCheck distlockProblemIdCheck(Environment environment) {
        return new ProblemIdCheck(environment);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {

        @Bean
        MeterBinder distlockProblemMetrics(BeanFactory beans) {
            return registry -> {
                Gauge.builder("distlock.build.info", () -> 1)
                        .description("Version and commit of distlock")
                        .tags("version", Build.CURRENT.version(), "commit", Build.CURRENT.commit())
                        .register(registry);
                ApplicationProblems.of(beans).counts().observe((key, count) -> Counter.builder("distlock.problems")
                        .description("Occurrences of problems with the application's code or settings")
                        .tag("id", key.problem().id())
                        .tag("action", key.action().key())
                        .register(registry)
                        .increment((double) count));
            };
        }
    }

    static class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            hints.resources().registerPattern(Build.RESOURCE);
            String serializer = "io.distlock.spring.GsonEndpointSerializer";
            hints.reflection().registerTypeIfPresent(loader, serializer, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
        }
    }
}
