package io.distlock.txn.autoconfigure.idempotency;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/** Records the meter {@code distlock.idempotency.calls}, if the application has a registry. Thread-safe. */
final class MicrometerCallCounter implements CallCounter {

    private final Supplier<Optional<MeterRegistry>> registry;

    MicrometerCallCounter(ObjectProvider<MeterRegistry> registries) {
        this.registry = SingletonSupplier.of(() -> Optional.ofNullable(registries.getIfUnique()));
    }

    @Override
    public void count(String name, Result result) {
        registry.get().ifPresent(meters -> Counter.builder("distlock.idempotency.calls")
                .description("Calls of idempotent methods")
                .tag("name", name)
                .tag("result", result.name().toLowerCase(Locale.ROOT))
                .register(meters)
                .increment());
    }
}
