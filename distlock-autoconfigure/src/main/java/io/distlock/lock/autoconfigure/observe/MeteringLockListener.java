package io.distlock.lock.autoconfigure.observe;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockListener;
import io.distlock.lock.LockLostReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Meters the events of one engine. Thread-safe. */
record MeteringLockListener(String store, MeterRegistry registry, NameTags names) implements LockListener {

    @Override
    public void onReleased(LockHandle handle, Duration held) {
        hold(handle.key(), held, "released");
    }

    @Override
    public void onRenewed(LockKey key) {
        renewal(key, "renewed");
    }

    @Override
    public void onRenewalFailed(LockKey key, Throwable failure) {
        renewal(key, "failed");
    }

    @Override
    public void onLost(LockHandle handle, Duration held) {
        hold(handle.key(), held, "lost");
        String reason =
                LockLostReason.of(handle).name().toLowerCase(Locale.ROOT).replace('_', '-');
        count("distlock.lost", "Locks that were lost while they were held", handle.key(), Tag.of("reason", reason));
    }

    @Override
    public void onOptimisticAttempt(LockKey key) {
        count("distlock.optimistic.attempts", "Attempts of work under optimistic locks", key);
    }

    @Override
    public void onOptimisticConflict(LockKey key) {
        count("distlock.optimistic.conflicts", "Attempts abandoned because of a conflict", key);
    }

    private void hold(LockKey key, Duration held, String outcome) {
        Timer.builder("distlock.hold")
                .description("Time that locks are held")
                .tag("name", names.of(key))
                .tag("store", store)
                .tag("outcome", outcome)
                .register(registry)
                .record(held);
    }

    private void count(String meter, String description, LockKey key, Tag... more) {
        Counter.builder(meter)
                .description(description)
                .tag("name", names.of(key))
                .tag("store", store)
                .tags(List.of(more))
                .register(registry)
                .increment();
    }

    private void renewal(LockKey key, String outcome) {
        count("distlock.renewals", "Lease renewals by outcome", key, Tag.of("outcome", outcome));
    }
}
