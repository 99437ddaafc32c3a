package io.distlock.txn.autoconfigure.messaging;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ObjectProvider;

/** Meters the backlog of messages. Looks the outbox up late, because its DataSource may depend on the registry. Thread-safe. */
record MessageMetrics(ObjectProvider<Outbox> outbox) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder(
                        "distlock.transaction.messages.pending",
                        () -> outbox.getObject().backlog().size())
                .description("Undelivered messages of this service;  capped at 10,000")
                .register(registry);
        TimeGauge.builder(
                        "distlock.transaction.messages.pending.age",
                        () -> outbox.getObject().backlog().age().toMillis(),
                        TimeUnit.MILLISECONDS)
                .description("Age of the oldest undelivered message")
                .register(registry);
    }
}
