package io.distlock.lock.autoconfigure.health;

import io.distlock.lock.autoconfigure.leader.LeaderElectors;
import io.distlock.lock.leader.LeaderElector;
import io.distlock.spring.health.HealthCheck;
import io.distlock.spring.health.HealthReport;
import java.util.Map;

/** Shows who leads; always up, as a process that does not lead is as well as one that does. */
record LeaderHealthCheck(LeaderElectors electors) implements HealthCheck {

    @Override
    public void run(HealthReport report) {
        electors.all().forEach((name, elector) -> report.withDetail(name, details(elector)));
        report.up();
    }

    private static Map<String, Object> details(LeaderElector elector) {
        String lock = elector.key().id();
        return elector.term()
                .map(term -> Map.<String, Object>of("leader", true, "lock", lock, "token", term.fencingToken()))
                .orElseGet(() -> Map.of("leader", false, "lock", lock));
    }
}
