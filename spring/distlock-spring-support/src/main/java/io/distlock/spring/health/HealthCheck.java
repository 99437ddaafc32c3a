package io.distlock.spring.health;

/** Determines the health of one component. */
@FunctionalInterface
public interface HealthCheck {

    /** Fills in the report. An exception means {@code DOWN}, with the details that were added before it. */
    void run(HealthReport report) throws Exception;

    /** The message that is logged with such an exception. */
    default String failureMessage() {
        return "Health check failed";
    }
}
