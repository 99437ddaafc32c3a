package io.distlock.spring.health;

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
            builder.status(new Status(report.code(), report.description())).withDetails(report.details());
        }
    }
}
