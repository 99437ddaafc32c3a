package io.distlock.lock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A lock that one process keeps between its calls, on real servers. */
class KeptLockIT {

    private static final LockRequest KEPT = LockWorker.request("kept")
            .withLeaseTime(TestTimeout.NEVER)
            .withWaitTime(TestTimeout.LIMIT)
            .withKeepIdle(TestTimeout.NEVER);

    private static final int CALLS = 100;

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "ZOOKEEPER"})
    void itGoesToWhoeverWantsIt(Store store) {
        try (LockServer server = store.start();
                LockNodes nodes = new LockNodes()) {
            LockNode one = nodes.start(server.address());
            LockNode other = nodes.start(server.address());
            long last = 0;
            int succeeded = 0;
            List<Long> waits = new ArrayList<>();

            for (int i = 0; i < CALLS; i++) {
                last = use(one.acquire(KEPT), last);
                last = use(one.acquire(KEPT), last);
                long start = System.nanoTime();
                last = use(other.acquire(KEPT), last);
                waits.add(System.nanoTime() - start);

                // A single attempt waits only briefly for the handoff. KeptLockTests asserts its success in virtual
                // time.
                Optional<LockHandle> attempt = one.tryAcquire(KEPT.withWaitTime(Duration.ZERO));
                if (attempt.isPresent()) {
                    last = use(attempt.get(), last);
                    succeeded++;
                }
            }

            Collections.sort(waits);
            System.out.printf(
                    "measured: %s: a kept lock was taken after %d µs, at most %d µs; %d of %d single attempts succeeded%n",
                    store, waits.get(CALLS / 2) / 1000, waits.get(CALLS - 1) / 1000, succeeded, CALLS);
        }
    }

    private static long use(LockHandle handle, long before) {
        assertThat(handle.isValid()).isTrue();
        assertThat(handle.fencingToken()).isGreaterThan(before);
        handle.release();
        return handle.fencingToken();
    }
}
