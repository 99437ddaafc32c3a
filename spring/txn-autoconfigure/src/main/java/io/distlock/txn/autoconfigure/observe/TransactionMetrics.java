package io.distlock.txn.autoconfigure.observe;

import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.ServiceReachability;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.engine.TransactionListener;
import io.distlock.txn.engine.TransactionState;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/** Registers gauges for open, unconfirmed and in-doubt work, and for the reachability of logs and services. Thread-safe. */
final class TransactionMetrics implements TransactionEngineCustomizer {

    private final MeterRegistry registry;
    private final LongSupplier nanoTime;
    private final Map<String, LogProbe> probes = new ConcurrentHashMap<>();
    private final Map<String, RunningEngine> engines = new ConcurrentHashMap<>(); // the newest of each log

    TransactionMetrics(MeterRegistry registry, LongSupplier nanoTime) {
        this.registry = registry;
        this.nanoTime = nanoTime;
    }

    @Override
    public Optional<TransactionListener> listener(String log) {
        return Optional.of(new MeteringTransactionListener(log, registry));
    }

    @Override
    public void started(RunningEngine engine) {
        String log = engine.name();
        engines.put(log, engine);
        gauge(log, "distlock.transaction.open", "Transactions of this process that have not ended", e -> e.engine()
                .openTransactions());
        gauge(
                log,
                "distlock.transaction.in.doubt",
                "In-doubt branches of this process's participants at the last recovery scan",
                e -> e.recovery().report().inDoubt().size());
        timeGauge(log, "distlock.transaction.in.doubt.age", "Age of the oldest in-doubt branch", e -> e.recovery()
                .report()
                .oldestInDoubt()
                .toMillis());
        timeGauge(
                log,
                "distlock.transaction.unconfirmed.age",
                "Age of the oldest committed transaction of this process in which the commit of a branch is failing",
                TransactionMetrics::oldestUnconfirmedMillis);
        gauge(
                log,
                "distlock.transaction.unconfirmed",
                "Commit decisions that are kept because no instance has confirmed one of their branches",
                e -> e.recovery().unconfirmedDecisions());
        probes.put(log, new LogProbe(engine.log()::ping, nanoTime));
        Gauge.builder("distlock.transaction.log.reachable", probes, all -> Objects.requireNonNull(all.get(log))
                        .read())
                .description("Whether the decision log responded to the latest ping")
                .tag("log", log)
                .register(registry);
    }

    void register(ServiceReachability reachability) {
        for (String service : reachability.services()) {
            Gauge.builder("distlock.transaction.service.reachable", () -> reachability
                            .isReachable(service)
                            .map(is -> is ? 1.0 : 0.0)
                            .orElse(Double.NaN))
                    .description("Whether another service and its decision log responded to the latest probe")
                    .tag("target", service)
                    .register(registry);
        }
    }

    private static double oldestUnconfirmedMillis(RunningEngine engine) {
        return engine.engine().reports().stream()
                .filter(report -> report.state() == TransactionState.COMMITTING)
                .filter(report -> report.branches().stream()
                        .anyMatch(branch -> branch.lastFailure().isPresent()))
                .mapToLong(report -> report.age().toMillis())
                .max()
                .orElse(0);
    }

    private double of(String log, ToDoubleFunction<RunningEngine> value) {
        RunningEngine engine = engines.get(log);
        return engine == null ? 0 : value.applyAsDouble(engine);
    }

    private void gauge(String log, String name, String description, ToDoubleFunction<RunningEngine> value) {
        Gauge.builder(name, this, all -> all.of(log, value))
                .description(description)
                .tag("log", log)
                .register(registry);
    }

    private void timeGauge(String log, String name, String description, ToDoubleFunction<RunningEngine> millis) {
        TimeGauge.builder(name, this, TimeUnit.MILLISECONDS, all -> all.of(log, millis))
                .description(description)
                .tag("log", log)
                .register(registry);
    }
}
