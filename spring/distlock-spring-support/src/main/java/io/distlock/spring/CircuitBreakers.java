package io.distlock.spring;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Provides distlock's circuit breakers from the application's Resilience4j registry. A breaker that this class creates has the registry's
 * default configuration, but stays open for one second unless the application has chosen an open time. The library's 60 seconds would
 * prolong every short outage. An existing breaker is used as it is. Thread-safe.
 */
public record CircuitBreakers(CircuitBreakerRegistry registry, Environment environment) {

    private static final Duration OPEN_TIME = Duration.ofSeconds(1);

    /** Returns the registry's breaker of that name, and creates it if necessary. Only the creation reads properties. */
    public CircuitBreaker get(String name) {
        return registry.circuitBreaker(name, () -> configuration(name));
    }

    private CircuitBreakerConfig configuration(String name) {
        CircuitBreakerConfig defaults = registry.getDefaultConfig();
        if (!isBuiltIn(defaults.getWaitIntervalFunctionInOpenState()) || isOpenTimeSet(name)) {
            return defaults;
        }
        return CircuitBreakerConfig.from(defaults)
                .waitDurationInOpenState(OPEN_TIME)
                .build();
    }

    /** Exponential, randomized and custom functions can also return 60 seconds, but have other classes than a fixed interval. */
    private static boolean isBuiltIn(IntervalFunction openTime) {
        IntervalFunction builtIn = CircuitBreakerConfig.ofDefaults().getWaitIntervalFunctionInOpenState();
        return openTime.getClass() == builtIn.getClass() && openTime.apply(1).equals(builtIn.apply(1));
    }

    private boolean isOpenTimeSet(String name) {
        Set<String> visited = new HashSet<>();
        return setsOpenTime("configs", "default", visited)
                || Stream.of("instances", "backends", "configs").anyMatch(map -> setsOpenTime(map, name, visited));
    }

    /** Resilience4j ignores the properties for exponential and randomized waits unless the same entry sets the open time. */
    private boolean setsOpenTime(String map, String key, Set<String> visited) {
        return property(map, key, "wait-duration-in-open-state").isPresent()
                || property(map, key, "base-config")
                        .filter(base -> visited.add(base) && setsOpenTime("configs", base, visited))
                        .isPresent();
    }

    private Optional<String> property(String map, String key, String name) {
        Binder binder = Binder.get(environment);
        return Stream.of("resilience4j.circuitbreaker.%s.%s.%s", "resilience4j.circuitbreaker.%s[%s].%s")
                .map(form -> ConfigurationPropertyName.adapt(form.formatted(map, key, name), '.'))
                .map(property ->
                        binder.bind(property, Bindable.of(String.class)).orElseGet(() -> ""))
                .filter(StringUtils::hasText)
                .findFirst();
    }
}
