package io.distlock.lock.faults;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerEvent;
import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.jdbc.JdbcLockStore;
import io.distlock.lock.jdbc.JdbcLockStoreOptions;
import io.distlock.lock.jdbc.LockDatabase;
import io.distlock.lock.spi.LockStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A process that keeps acquiring database locks: contended keys, pairs of them, and new keys. It reports each hold as {@code held keys
 * asked from until lost}, where the handle was valid from {@code from} to {@code until}.
 *
 * <pre>
 *   hold KEY     holding id; keeps the lock
 *   free KEY     held ...; freed id
 *   stop ID      stopped id, when the load has ended
 * </pre>
 */
final class LoadWorker {

    /** Long enough to repeat a renewal that has reached the store's command timeout. */
    static final Duration LEASE = Duration.ofSeconds(16);

    private static final Duration WORK = Duration.ofMillis(5);

    private final LockEngine engine;
    private final PrintStream events;
    private volatile boolean stopped;

    private LoadWorker(LockEngine engine, PrintStream events) {
        this.engine = engine;
        this.events = events;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        PrintStream events = System.out;
        System.setOut(System.err); // logs must not mix with events
        JdbcLockStoreOptions options = JdbcLockStoreOptions.defaults().withTokenMargin(Duration.ofSeconds(1));
        try (HikariDataSource pool = LockDatabase.pool(args[0]);
                LockStore store = JdbcLockStore.create(pool, options);
                LockEngine engine = LockEngine.start(store)) {
            new LoadWorker(engine, events).run(new Random(Long.parseLong(args[1])));
        }
    }

    private void run(Random random) throws IOException, InterruptedException {
        List<Thread> threads = List.of(
                load(() -> "shared" + random.nextInt(4)),
                load(() -> "shared" + random.nextInt(2) + ",shared" + random.nextInt(2, 4)),
                load(() -> "new" + random.nextLong()),
                load(() -> "new" + random.nextLong() + ",new" + random.nextLong()));
        WorkerEvent.tell(events, "ready");
        Map<String, Hold> holds = new HashMap<>();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String id = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("hold")) {
                holds.put(id, new Hold(id));
                WorkerEvent.tell(events, "holding", "id", id);
            } else if (line.startsWith("free")) {
                holds.remove(id).end();
                WorkerEvent.tell(events, "freed", "id", id);
            } else {
                stopped = true;
                for (Thread thread : threads) {
                    thread.join();
                }
                WorkerEvent.tell(events, "stopped", "id", id);
            }
        }
    }

    private Thread load(Supplier<String> keys) {
        Thread thread = new Thread(
                () -> {
                    while (!stopped) {
                        try {
                            Hold hold = new Hold(keys.get());
                            LockSupport.parkNanos(WORK.toNanos());
                            hold.end();
                        } catch (DistributedLockException e) {
                            WorkerEvent.tell(events, "failed", "error", e);
                        }
                    }
                },
                "load");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** One acquisition. Confined to one thread. */
    private final class Hold {

        private final long asked = System.nanoTime();
        private final String keys;
        private final LockHandle handle;
        private final long from;
        private final long promisedUntil;

        Hold(String keys) {
            this.keys = keys;
            this.handle = engine.acquire(LockRequest.keys("load", List.of(keys.split(",", -1)))
                    .withLeaseTime(LEASE)
                    .withWaitTime(TestTimeout.LIMIT));
            this.from = System.nanoTime();
            this.promisedUntil = from + handle.remainingLease().toNanos();
        }

        void end() {
            long now = System.nanoTime();
            boolean valid = handle.isValid();
            long until = valid ? now : Math.min(now, promisedUntil);
            WorkerEvent.tell(
                    events, "held", "keys", keys, "asked", asked, "from", from, "until", until, "lost", !valid);
            handle.close();
        }
    }
}
