package io.distlock.txn.autoconfigure.health;

import io.distlock.concurrent.Waits;
import io.distlock.spring.health.HealthCheck;
import io.distlock.spring.health.HealthReport;
import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.recovery.RecoveryReport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Asks each decision log in use for a sign of life, and shows what recovery saw last. Branches in doubt are a detail: a restart, which
 * DOWN may lead to, does not help them.
 */
public record TransactionsHealthCheck(TransactionEngines engines, Supplier<List<HealthDetails>> more)
        implements HealthCheck {

    private static final int PING_SECONDS_MAX = 5;

    @Override
    public String failureMessage() {
        return "A decision log does not respond";
    }

    @Override
    public void run(HealthReport report) throws InterruptedException {
        report.up();
        more.get().forEach(one -> one.details().forEach(report::withDetail));
        for (RunningEngine engine : engines.started()) {
            Map<String, Object> details = details(engine);
            try {
                Waits.get(engine.log().ping(), Duration.ofSeconds(PING_SECONDS_MAX));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw e;
            } catch (ExecutionException e) {
                report.down();
                details.put("error", String.valueOf(e.getCause()));
            } catch (TimeoutException e) {
                report.down();
                details.put("error", "No response within %d s".formatted(PING_SECONDS_MAX));
            }
            report.withDetail(engine.name(), details);
        }
    }

    private static Map<String, Object> details(RunningEngine engine) {
        RecoveryReport recovery = engine.recovery().report();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("open", engine.engine().openTransactions());
        details.put("inDoubt", recovery.inDoubt().size());
        details.put("oldestInDoubt", recovery.oldestInDoubt().toString());
        List<String> awaited = awaitedServices(engine, recovery);
        if (!awaited.isEmpty()) {
            details.put("waitingFor", awaited);
        }
        details.put("heuristics", recovery.heuristics());
        recovery.endedAt().ifPresent(at -> details.put("lastRecovery", at.toString()));
        recovery.failure().ifPresent(failure -> details.put("lastRecoveryFailure", failure));
        return details;
    }

    private static List<String> awaitedServices(RunningEngine engine, RecoveryReport recovery) {
        return recovery.inDoubt().stream()
                .flatMap(doubt ->
                        engine.recovery().missingDecision(doubt.branch().transaction()).stream())
                .flatMap(missing -> missing.service().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
