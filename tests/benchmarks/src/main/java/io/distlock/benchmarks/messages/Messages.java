package io.distlock.benchmarks.messages;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.JitWarmUp;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.PostgresCpu;
import io.distlock.benchmarks.measure.Reading;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.devservers.PostgresNode;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Orders that each commit a row and a Kafka event on PostgreSQL, compared with Spring Modulith and a hand-written batch poller.
 *
 * @param drained the size of the large backlog, which is compared with a tenth of it
 */
public record Messages(int drained) implements Subject {

    private static final int ORDERS = 8000;
    private static final String RATE = "events/s";
    private static final String MANY_THREADS = Workloads.THREADS + " threads";
    private static final String ONE_THREAD = "1 thread";
    private static final String LATENCY = "latency, call to consumer";
    private static final String BURST = "burst";
    private static final String FAR = "broker %d ms away".formatted(Broker.FAR_LATENCY.toMillis());
    private static final String BACKLOG = "backlog";
    private static final String DRAIN = "drain";

    /** Two threads leave CPU time to the compiler. The full load then reaches the code that only contention uses. */
    private static final List<Integer> WARM_UP_THREADS = List.of(2, Workloads.THREADS);

    /** For the workloads that take long. Under load, Modulith is faster with a blocking send. */
    private static final List<Contender> FASTEST =
            List.of(Contender.POLLER, Contender.DISTLOCK, Contender.BLOCKING_MODULITH);

    private static final Map<String, String> POSTGRES =
            Map.of("fsync", "on", "max_connections", "300", "shared_buffers", "512MB", "max_wal_size", "4GB");

    /** Without a broker, Modulith's executor logs a stack trace for every event. */
    private static final List<String> SILENCED = List.of(
            "org.springframework.aop.interceptor", "org.springframework.kafka.support", "org.springframework.modulith");

    @Override
    public void compare(Comparison comparison) throws Exception {
        SILENCED.forEach(name -> System.setProperty("org.slf4j.simpleLogger.log." + name, "off"));
        try (PostgresNode postgres = PostgresNode.start(POSTGRES);
                Broker broker = new Broker();
                Receiver receiver = new Receiver(broker)) {
            Shops shops = new Shops(postgres, broker);
            Workloads workloads = new Workloads(shops, receiver);
            Comparison rates = PostgresCpu.with(postgres.dataSource(), comparison)
                    .withPeers(Contender.MODULITH.title(), Contender.BLOCKING_MODULITH.title());
            if (Stream.of(MANY_THREADS, ONE_THREAD, LATENCY, BURST).anyMatch(rates::includes)) {
                compareNear(rates, shops, workloads);
            }
            if (rates.includes(FAR)) {
                compareFar(rates, shops, workloads);
            }
            run(once(rates), BACKLOG, RATE, FASTEST, contender -> length -> workloads.backlog(contender, ORDERS));
            if (rates.includes(DRAIN)) {
                compareDrains(once(rates).reportingTo("messages-drain"), workloads);
            }
        }
    }

    private static void compareNear(Comparison rates, Shops shops, Workloads workloads) throws Exception {
        List<Contender> all = List.of(Contender.values());
        try (Running running = new Running(all, shops::withNearBroker)) {
            for (int threads : WARM_UP_THREADS) {
                JitWarmUp.run(
                        rates,
                        all.stream().map(sustained(workloads, running, threads)).toList());
            }
            Comparison warm = rates.withWarmUp(Duration.ZERO);
            run(warm, MANY_THREADS, RATE, all, sustained(workloads, running, Workloads.THREADS));
            run(warm, ONE_THREAD, RATE, all, sustained(workloads, running, 1));
            run(
                    warm.reportingTo("messages-latency"),
                    LATENCY,
                    "µs",
                    all,
                    contender -> length -> workloads.latency(running.shop(contender), length));
            run(
                    warm.withRounds(1),
                    BURST,
                    RATE,
                    FASTEST,
                    contender -> length -> workloads.burst(running.shop(contender), ORDERS));
        }
    }

    private static void compareFar(Comparison rates, Shops shops, Workloads workloads) throws Exception {
        try (Running running = new Running(FASTEST, shops::withFarBroker)) {
            run(rates.withWarmUp(rates.length()), FAR, RATE, FASTEST, sustained(workloads, running, Workloads.THREADS));
        }
    }

    /** Drains each backlog once, and reports both of its figures. */
    private void compareDrains(Comparison comparison, Workloads workloads) throws Exception {
        Map<String, Measurement> rates = new LinkedHashMap<>();
        Map<String, Measurement> heaps = new LinkedHashMap<>();
        for (int events : List.of(drained / 10, drained)) {
            String name = String.format(Locale.ROOT, "%,d events", events);
            rates.put(name, length -> {
                Workloads.Drain drain = workloads.drain(events);
                heaps.put(name, same -> new Reading(drain.heapBytes() / 1024.0, events, 1));
                return drain.rate();
            });
        }
        comparison.run(DRAIN, RATE, rates);
        comparison.run("live heap", "kB", heaps);
    }

    private static Function<Contender, Measurement> sustained(Workloads workloads, Running running, int threads) {
        return contender -> length -> workloads.sustain(running.shop(contender), threads, length);
    }

    private static Comparison once(Comparison comparison) {
        return comparison.withRounds(1).withWarmUp(Duration.ZERO);
    }

    private static void run(
            Comparison comparison,
            String title,
            String unit,
            Collection<Contender> contenders,
            Function<Contender, Measurement> measurement)
            throws Exception {
        if (comparison.includes(title)) {
            Map<String, Measurement> measurements = new LinkedHashMap<>();
            contenders.forEach(contender -> measurements.put(contender.title(), measurement.apply(contender)));
            comparison.run(title, unit, measurements);
        }
    }

    /** Applications that stay open between their turns. */
    private static final class Running implements AutoCloseable {

        private final Map<Contender, Shop> shops = new EnumMap<>(Contender.class);

        Running(List<Contender> contenders, Function<Contender, Shop> start) {
            contenders.forEach(contender -> shops.put(contender, start.apply(contender)));
        }

        Shop shop(Contender contender) {
            return Objects.requireNonNull(shops.get(contender));
        }

        @Override
        public void close() {
            shops.values().forEach(Shop::close);
        }
    }
}
