package io.distlock.lock.autoconfigure.health;

import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.autoconfigure.leader.LeaderElectors;
import io.distlock.lock.interceptor.DistributedLockValidator;
import io.distlock.spring.health.HealthCheck;
import io.distlock.spring.health.HealthChecks;
import io.distlock.spring.health.HealthReport;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Provides a check for each store that annotations name or code has requested, and one for leader elections. A store that an annotation
 * names is probed even before its first lock, which starts its engine. An unused default store is not probed and reports {@code UNKNOWN}.
 */
public final class LockHealthChecks implements HealthChecks {

    private static final String LEADERS = "leader-election";
    private static final Set<String> DEFAULT = Set.of("");

    private final LockEngines engines;
    private final RenewalLog renewals;
    private final ObjectProvider<LeaderElectors> electors;
    private final ObjectProvider<DistributedLockValidator> annotations;
    private final HealthTimes times;

    public LockHealthChecks(
            LockEngines engines,
            RenewalLog renewals,
            ObjectProvider<LeaderElectors> electors,
            ObjectProvider<DistributedLockValidator> annotations,
            BeanFactory beans) {
        this.engines = engines;
        this.renewals = renewals;
        this.electors = electors;
        this.annotations = annotations;
        this.times = new HealthTimes(beans);
    }

    @Override
    public Map<String, HealthCheck> components() {
        Map<String, HealthCheck> components = new LinkedHashMap<>(stores());
        LeaderElectors present = electors.getIfAvailable();
        if (present != null && !present.all().isEmpty()) {
            components.put(LEADERS, new LeaderHealthCheck(present));
        }
        return components;
    }

    private Map<String, HealthCheck> stores() {
        Set<String> annotated = Optional.ofNullable(annotations.getIfAvailable())
                .map(DistributedLockValidator::stores)
                .orElse(Set.of());
        Map<String, HealthCheck> checks = new TreeMap<>();
        engines.inUse(annotated)
                .forEach(store -> checks.put(
                        store, new LockStoreHealthCheck(store, () -> engines.engine(store), renewals, times)));
        if (checks.isEmpty()) {
            engines.inUse(DEFAULT).forEach(store -> checks.put(store, LockHealthChecks::unused));
        }
        return checks;
    }

    private static void unused(HealthReport report) {
        report.withDetail("reason", "No lock has been requested yet");
    }
}
