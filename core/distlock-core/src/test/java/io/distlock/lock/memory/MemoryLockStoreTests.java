package io.distlock.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.spi.LockStore;
import io.distlock.tck.lock.FairContract;
import io.distlock.tck.lock.HintsContract;
import io.distlock.tck.lock.ListingContract;
import io.distlock.tck.lock.LockStoreFixture;
import io.distlock.tck.lock.ReadLeaseContract;
import io.distlock.tck.lock.RecallContract;
import io.distlock.tck.lock.SeveralKeysContract;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** The contract on a virtual clock, which every look moves on. */
class MemoryLockStoreTests extends LockStoreFixture
        implements FairContract,
                HintsContract,
                ListingContract,
                ReadLeaseContract,
                RecallContract,
                SeveralKeysContract {

    private static final long START_MICROS = 1_800_000_000_000_000L;
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration VIRTUAL_LIMIT = Duration.ofMinutes(2);

    private final AtomicLong micros = new AtomicLong(START_MICROS);
    private final Queue<Runnable> hints = new ArrayDeque<>();
    private final MemoryLockStore memory = MemoryLockStore.create(micros::incrementAndGet, TOKEN_MARGIN, hints::add);

    /** A process closes its view only; the data are those of all. */
    @Override
    protected LockStore newStore() {
        return (LockStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LockStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        return null;
                    }
                    try {
                        return method.invoke(memory, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    protected Set<String> leftovers() {
        return memory.size() == 0 ? Set.of() : Set.of(memory.size() + " locks");
    }

    @Override
    protected void elapse(Duration time) {
        micros.addAndGet(time.toNanos() / 1000);
        for (Runnable hint = hints.poll(); hint != null; hint = hints.poll()) {
            try {
                hint.run();
            } catch (RuntimeException e) {
                // as an executor does: a listener that throws harms nobody else
            }
        }
    }

    /** Polls without a pause, because only the virtual clock changes the store. */
    @Override
    protected void eventually(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofNanos(1))
                .atMost(TestTimeout.LIMIT)
                .until(() -> {
                    if (condition.call()) {
                        return true;
                    }
                    elapse(POLL);
                    assertThat(Duration.ofNanos(nanoTime())).as("Virtual time").isLessThan(VIRTUAL_LIMIT);
                    return false;
                });
    }

    @Override
    protected long nanoTime() {
        return (micros.get() - START_MICROS) * 1000;
    }
}
