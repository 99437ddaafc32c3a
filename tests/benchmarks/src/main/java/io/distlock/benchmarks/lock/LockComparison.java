package io.distlock.benchmarks.lock;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.Reading;
import io.distlock.benchmarks.measure.Throughput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * What is compared in locks, whatever server keeps them.
 *
 * @param where ends the titles, where one subject has several servers
 */
record LockComparison(Comparison comparison, String where, LockSelection selection) {

    /** So long a lock is waited for before a contender has failed. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /** So long a lock is kept by a holder that does not renew it. */
    static final Duration LEASE = Duration.ofSeconds(30);

    /** How the first contender of each row is called. */
    static final String BARE = "bare protocol";

    static final String SHEDLOCK = "ShedLock";
    static final String SPRING_INTEGRATION = "Spring Integration";

    private static final String PER_SECOND = "locks/s";

    LockComparison(Comparison comparison, String where) {
        this(comparison, where, LockSelection.ALL);
    }

    /** Threads of one client that never use a key twice. */
    void newKeys(int threads, Contender... contenders) throws Exception {
        run(threads + " threads, new keys", PER_SECOND, 1, contenders, (name, clients) -> {
            LockClient client = clients.get(0);
            AtomicLong keys = new AtomicLong();
            return new Throughput(1, threads, (one, thread) -> client.run("new-" + keys.incrementAndGet(), () -> {}))
                    ::take;
        });
    }

    /** Threads of one client, none of which wants the key of another. */
    void ownKeys(int threads, Contender... contenders) throws Exception {
        run(
                threads == 1 ? "1 thread" : threads + " threads, a key each",
                PER_SECOND,
                1,
                contenders,
                (name, clients) -> {
                    LockClient client = clients.get(0);
                    return new Throughput(1, threads, (one, thread) -> client.run("own-" + thread, () -> {}))::take;
                });
    }

    /** Threads of several clients, all of which want one key. */
    void oneKey(int clientCount, int threadsEach, Contender... contenders) throws Exception {
        String title = "%d clients of %d threads, one key".formatted(clientCount, threadsEach);
        runContended(title, PER_SECOND, clientCount, contenders, (name, clients) -> {
            SharedKey shared = new SharedKey();
            Throughput throughput = new Throughput(clientCount, threadsEach, (client, thread) -> clients.get(client)
                    .run(SharedKey.NAME, () -> shared.hold(() -> {})));
            return length -> {
                Reading reading = throughput.take(length);
                shared.requireNoOverlap(name);
                return reading;
            };
        });
    }

    /** Clients of one thread each that want one key, hold it for some time, and pause before they ask again. */
    void oneKeyWithWork(int clientCount, Duration work, Duration pause, Contender... contenders) throws Exception {
        String title = "%d clients, one key, %d ms of work, pauses of %d ms"
                .formatted(clientCount, work.toMillis(), pause.toMillis());
        runContended(title, PER_SECOND, clientCount, contenders, (name, clients) -> {
            SharedKey shared = new SharedKey();
            LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
            Throughput throughput = new Throughput(clientCount, 1, (client, thread) -> {
                long asked = System.nanoTime();
                clients.get(client).run(SharedKey.NAME, () -> {
                    longestNanos.accumulate(System.nanoTime() - asked);
                    shared.hold(() -> sleep(work));
                });
                if (!pause.isZero()) {
                    sleep(pause);
                }
            });
            return length -> {
                Reading reading = throughput.takeWithin(length);
                shared.requireNoOverlap(name);
                return reading.withLongestWait(Duration.ofNanos(longestNanos.getThenReset()));
            };
        });
    }

    /** How long it takes from a release in one client until the next one has the lock, while so many wait. */
    void handOver(int waiting, Contender... contenders) throws Exception {
        String title = "hand-over, %d waiting".formatted(waiting);
        runContended(title, "µs", waiting + 1, contenders, HandOver::new);
    }

    private interface Load {

        Measurement on(String contender, List<LockClient> clients);
    }

    private static void sleep(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void runContended(String row, String unit, int clientCount, Contender[] contenders, Load load)
            throws Exception {
        if (!selection.uncontendedOnly()) {
            run(row, unit, clientCount, contenders, load);
        }
    }

    private void run(String row, String unit, int clientCount, Contender[] contenders, Load load) throws Exception {
        String title = row + where;
        if (!comparison.includes(title)) {
            return;
        }
        List<LockClient> opened = Collections.synchronizedList(new ArrayList<>());
        try {
            Map<String, Measurement> measurements = new LinkedHashMap<>();
            for (Contender contender : contenders) {
                if (selection.peersOnly() && !comparison.comparesDirectly(contender.name())) {
                    continue;
                }
                List<LockClient> clients = new ArrayList<>();
                for (int i = 0; i < clientCount; i++) {
                    clients.add(contender.opener().call());
                }
                opened.addAll(clients);
                measurements.put(contender.name(), load.on(contender.name(), clients));
            }
            comparison.runWhenCompiled(title, unit, measurements);
        } finally {
            for (LockClient client : opened) {
                client.close();
            }
        }
    }
}
