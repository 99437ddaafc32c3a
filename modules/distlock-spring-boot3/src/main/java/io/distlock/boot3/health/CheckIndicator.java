package io.distlock.boot3.health;

import io.distlock.spring.health.HealthCheck;
import io.distlock.spring.health.HealthReport;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.Status;

/** Presents a {@link HealthCheck} as a health indicator. */
final class CheckIndicator extends AbstractHealthIndicator {

    private final HealthCheck check;

    CheckIndicator(HealthCheck check) {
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
