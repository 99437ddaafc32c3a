package io.distlock.txn.autoconfigure.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LogProbeTests {

    private final AtomicLong nanos = new AtomicLong();
    private final List<CompletableFuture<Boolean>> pings = new ArrayList<>();
    private final LogProbe probe = new LogProbe(this::ping, nanos::get);

    @Test
    void reportsThePreviousPing() {
        assertThat(probe.read()).isNaN();
        pings.get(0).complete(true);
        assertThat(probe.read()).isOne();
        pings.get(1).completeExceptionally(new IllegalStateException("down"));
        assertThat(probe.read()).isZero();
    }

    @Test
    void overduePingCountsAsFailedAndIsNotRepeated() {
        assertThat(probe.read()).isNaN();

        nanos.addAndGet(LogProbe.TIMEOUT.toNanos() + 1);

        assertThat(probe.read()).isZero();
        assertThat(pings).hasSize(1);
    }

    private CompletionStage<?> ping() {
        CompletableFuture<Boolean> ping = new CompletableFuture<>();
        pings.add(ping);
        return ping;
    }
}
