package io.distlock.spring.settings;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Checks {@code distlock.diagnostics}, and counts problems. Imported by each starter; an application with several has it once. */
@Configuration(proxyBeanMethods = false)
public class DiagnosticsConfiguration {

    @Bean
    static ProblemIdCheck distlockProblemIdCheck(Environment environment) {
        return new ProblemIdCheck(environment);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {

        @Bean
        MeterBinder distlockProblemMetrics(BeanFactory beans) {
            return registry -> ApplicationProblems.of(beans).counts().observe((key, count) -> Counter.builder(
                            "distlock.problems")
                    .description("Occurrences of problems with the application's code or settings")
                    .tag("id", key.problem().id())
                    .tag("action", key.action().key())
                    .register(registry)
                    .increment((double) count));
        }
    }
}
