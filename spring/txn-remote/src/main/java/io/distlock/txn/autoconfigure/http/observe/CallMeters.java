package io.distlock.txn.autoconfigure.http.observe;

import io.distlock.txn.autoconfigure.http.CallListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Locale;

/** Meters calls to other services, by target, and what is refused of theirs. Thread-safe. */
record CallMeters(MeterRegistry registry) implements CallListener {

    @Override
    public void called(String target, End end, Duration duration) {
        Timer.builder("distlock.transaction.call")
                .description("Calls to other services within transactions")
                .tag("target", target)
                .tag("outcome", end.name().toLowerCase(Locale.ROOT))
                .register(registry)
                .record(duration);
    }

    @Override
    public void refused(int status) {
        Counter.builder("distlock.transaction.refused")
                .description("Rejected calls and phase-two commands from other services")
                .tag("status", Integer.toString(status))
                .register(registry)
                .increment();
    }
}
