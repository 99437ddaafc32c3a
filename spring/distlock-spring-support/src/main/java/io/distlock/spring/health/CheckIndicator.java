package io.distlock.spring.health;

import java.util.stream.Stream;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Presents a {@link HealthCheck} as a health indicator. */
public final class CheckIndicator extends AbstractHealthIndicator {

    private final HealthCheck check;

    public CheckIndicator(HealthCheck check) {
        super(check.failureMessage());
        this.check = check;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) throws Exception {
        HealthReport report = new HealthReport();
        try {
            check.run(report);
        } finally {
            builder.status(statusOf(report)).withDetails(report.details());
        }
    }

    /** Applications compare a status with Spring Boot's constants by identity. */
    private static Status statusOf(HealthReport report) {
        Status status = new Status(report.code(), report.description());
        return Stream.of(Status.UP, Status.DOWN, Status.UNKNOWN)
                .filter(constant ->
                        constant.equals(status) && report.description().isEmpty())
                .findFirst()
                .orElse(status);
    }
}
