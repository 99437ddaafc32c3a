package io.distlock.spring.health;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthContributor;

/** Presents {@link HealthChecks} as a composite health contributor. */
public record ChecksContributor(HealthChecks checks) implements CompositeHealthContributor {

    @Override
    public @Nullable HealthContributor getContributor(String name) {
        HealthCheck check = checks.components().get(name);
        return check == null ? null : new CheckIndicator(check);
    }

    @Override
    public Stream<Entry> stream() {
        return checks.components().entrySet().stream()
                .map(component -> new Entry(component.getKey(), new CheckIndicator(component.getValue())));
    }
}
