package io.distlock.lock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerEvent;
import io.distlock.devservers.WorkerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/** One process with 64 threads and one with a single thread want the same lock all the time. */
class FairnessIT {

    private static final int THREADS = 64;
    private static final long HOLD_MICROS = 1_000;
    private static final Duration WARM_UP = Duration.ofMillis(1500);

    /** The length of the measurement, without the pauses of the workers and the server. */
    private static final Duration TIME = Duration.ofSeconds(4);

    private static final Duration PAUSE_MIN = Duration.ofMillis(500);

    /** So many locks more or less are chance, where a slow machine comes to few of them. */
    private static final long CHANCE = 3;

    @ParameterizedTest
    @StoresOfBuild
    void singleThreadGetsItsShareAndNobodyIsPassedOver(Store store) {
        try (LockServer server = store.start();
                WorkerProcess many = LockWorker.start("fairness-many-" + store, server.address());
                WorkerProcess one = LockWorker.start("fairness-one-" + store, server.address())) {
            contend(many, THREADS);
            contend(one, 1);
            List<WorkerProcess> workers = List.of(many, one);
            workers.forEach(worker -> worker.await("measuring", "fair"));
            List<Span> unpaused = measure(server, workers);
            workers.forEach(worker -> worker.send("stop", "fair"));

            List<WorkerEvent> shares =
                    Stream.concat(shares(many).stream(), shares(one).stream()).toList();
            // A paused process requests nothing, so only grants count that were made while both were running.
            LongPredicate bothRan =
                    nanos -> unpaused.stream().anyMatch(span -> span.from() <= nanos && nanos < span.until());
            long single = grants(one, bothRan).sum();
            LongSummaryStatistics grants = LongStream.concat(grants(many, bothRan), LongStream.of(single))
                    .summaryStatistics();
            assertThat(grants.getSum()).isPositive();
            long holdNanos = shares.stream()
                            .mapToLong(share -> share.number("hold"))
                            .sum()
                    / shares.stream().mapToLong(share -> share.number("grants")).sum();
            long waitNanos = shares.stream()
                    .mapToLong(share -> share.number("wait"))
                    .max()
                    .orElseThrow();
            System.out.printf(
                    "measured: %s: %d grants, per thread %d to %d (max/min %.2f), single thread %d; hold %.2f ms,"
                            + " longest wait %d ms%n",
                    store,
                    grants.getSum(),
                    grants.getMin(),
                    grants.getMax(),
                    grants.getMax() / (double) grants.getMin(),
                    single,
                    holdNanos / 1e6,
                    RedisProbe.millis(waitNanos));

            assertThat(shares).hasSize(THREADS + 1).allMatch(share -> share.number("failures") == 0);
            // in a database a holder looks once a second whether others wait, and passes the lock on within its process
            // until then
            boolean looksForOthers = store == Store.JDBC || store == Store.H2;
            assertThat(single + CHANCE)
                    .isGreaterThanOrEqualTo(grants.getSum() / shares.size() * (looksForOthers ? 1 : 3) / 4);
            assertThat(grants.getMax()).isLessThanOrEqualTo((looksForOthers ? 4 : 2) * grants.getMin() + CHANCE);
        }
    }

    private static void contend(WorkerProcess worker, int threads) {
        worker.send("contend", "fair", threads, HOLD_MICROS, WARM_UP.toMillis(), TestTimeout.NEVER.toMillis());
    }

    private static List<WorkerEvent> shares(WorkerProcess worker) {
        worker.await("contended", "fair");
        return events(worker, "share");
    }

    /** Probes the workers and the server until they have run for {@link #TIME}, and returns when they did. */
    private static List<Span> measure(LockServer server, List<WorkerProcess> workers) {
        PauseMonitor monitor = new PauseMonitor(server);
        List<Span> unpaused = new ArrayList<>();
        AtomicLong lastProbe = new AtomicLong(System.nanoTime());
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(50))
                .atMost(TestTimeout.LIMIT)
                .until(() -> {
                    monitor.probe(workers);
                    long now = System.nanoTime();
                    Span span = new Span(lastProbe.getAndSet(now), now);
                    if (span.nanos() < PAUSE_MIN.toNanos()) {
                        unpaused.add(span);
                    }
                    return unpaused.stream().mapToLong(Span::nanos).sum() >= TIME.toNanos();
                });
        return unpaused;
    }

    /** The number of grants of each thread at the given times. */
    private static LongStream grants(WorkerProcess worker, LongPredicate counted) {
        List<WorkerEvent> grants = events(worker, "granted");
        return shares(worker).stream().mapToLong(share -> grants.stream()
                .filter(grant -> grant.is("granted", share.value("id")) && counted.test(grant.number("when")))
                .count());
    }

    private static List<WorkerEvent> events(WorkerProcess worker, String name) {
        return worker.told().stream().filter(event -> event.name().equals(name)).toList();
    }

    /** A period by {@link System#nanoTime()}. */
    private record Span(long from, long until) {

        long nanos() {
            return until - from;
        }
    }
}
