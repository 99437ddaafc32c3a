package io.distlock.spring.health;

import java.util.Map;

/** The components of a composite health contributor. */
@FunctionalInterface
public interface HealthChecks {

    /** Returns the checks for one health request, by component name and in the order in which they are shown. */
    Map<String, HealthCheck> components();
}
