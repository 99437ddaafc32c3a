package io.distlock.boot3.health;

import io.distlock.spring.health.HealthCheck;
import io.distlock.spring.health.HealthChecks;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.health.CompositeHealthContributor;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.actuate.health.NamedContributor;

/** Presents {@link HealthChecks} as a composite health contributor. */
record ChecksContributor(HealthChecks checks) implements CompositeHealthContributor {

    @Override
    public @Nullable HealthContributor getContributor(String name) {
        HealthCheck check = checks.components().get(name);
        return check == null ? null : new CheckIndicator(check);
    }

    @Override
    public Iterator<NamedContributor<HealthContributor>> iterator() {
        return checks.components().entrySet().stream()
                .map(component -> NamedContributor.<HealthContributor>of(
                        component.getKey(), new CheckIndicator(component.getValue())))
                .iterator();
    }
}
