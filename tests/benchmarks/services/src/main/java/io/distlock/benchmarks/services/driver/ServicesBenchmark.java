package io.distlock.benchmarks.services.driver;

import io.distlock.benchmarks.services.protocol.Slice;
import io.distlock.devservers.PostgresNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Measures all contenders in turns, on one network after another. The script {@code run} starts it in its work folder. Confined to one thread. */
public final class ServicesBenchmark {

    private static final int FIRST_PORT = 26_000;
    private static final Path POSTGRES_LOG = Path.of("postgres.log");

    private static final double IDLE_COMPILER_SHARE = 0.1;
    private static final Duration WARM_UP_SECOND = Duration.ofSeconds(1);

    /** Two delays that are long enough to hide all other variation in the time of an order. */
    private static final Duration SHORT_DELAY = Duration.ofMillis(20);

    private static final Duration LONG_DELAY = Duration.ofMillis(70);
    private static final int DELAYED_ORDERS = 7;
    private static final int WARM_UP_ORDERS = 50;

    /** At long delays, HikariCP would add a round trip to validate most connections that it lends. */
    private static final String NO_IDLE_VALIDATION = "-Dcom.zaxxer.hikari.aliveBypassWindowMs=600000";

    private interface Phase {

        void run(List<Contender> contenders, Network network, PostgresNode server) throws Exception;
    }

    private final Settings settings = Settings.fromEnvironment();
    private final Results results = new Results(settings);
    private final List<String> statements = new ArrayList<>();
    private int nextPort = FIRST_PORT;

    private ServicesBenchmark() {}

    /** Takes the path of the schema as its argument. */
    public static void main(String... arguments) throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(ServicesBenchmark::stopContenders, "stop-contenders"));
        new ServicesBenchmark().run(Files.readString(Path.of(arguments[0])));
    }

    private void run(String schema) throws Exception {
        for (Duration latency : settings.latencies()) {
            deploy(schema, latency, List.of(), this::compare);
        }
        deploy(schema, SHORT_DELAY, List.of(NO_IDLE_VALIDATION), (contenders, network, server) -> {
            for (Contender contender : contenders) {
                countRoundTrips(contender, network);
            }
        });
        List<String> lines = new ArrayList<>(results.tables());
        lines.addAll(statements);
        lines.forEach(System.out::println);
        Files.write(Path.of("services.txt"), lines);
        System.out.println("The books balance.");
    }

    /** Runs a phase on new databases and processes. */
    private void deploy(String schema, Duration latency, List<String> jvmOptions, Phase phase) throws Exception {
        List<Contender> contenders = new ArrayList<>();
        try (PostgresNode server = startPostgres();
                Network network = new Network(latency)) {
            try {
                network.delay(Duration.ZERO);
                for (String name : settings.contenders()) {
                    contenders.add(new Contender(name, nextPort, server, schema, network, jvmOptions));
                    nextPort += 10;
                }
                for (Contender contender : contenders) {
                    contender.awaitStart();
                }
                phase.run(contenders, network, server);
                for (Contender contender : contenders) {
                    contender.audit();
                }
            } finally {
                for (Contender contender : contenders) {
                    contender.stop();
                }
            }
        }
    }

    private void compare(List<Contender> contenders, Network network, PostgresNode server) throws Exception {
        for (Contender contender : contenders) {
            warmUp(contender, network);
        }
        network.delay(network.latency());
        for (int round = 1; round <= settings.rounds(); round++) {
            measure(contenders, network, round);
        }
        if (Settings.isSet("COUNT") && statements.isEmpty()) {
            statements.addAll(new StatementCounts(server, POSTGRES_LOG).table(contenders));
        }
    }

    private void warmUp(Contender contender, Network network) throws Exception {
        Slice cold = contender.run(Workload.DISTINCT_ROWS.lasting(settings.cold()));
        if (network.latency().isZero()) {
            results.addCold(contender.name(), cold);
        }
        contender.placeOrders(1, false);
        if (!contender.name().equals("baseline")) {
            contender.placeOrders(1, true); // the audit finds a trace of it if there is no transaction
        }
        contender.audit();
        long start = System.nanoTime();
        double share = 1;
        while ((share >= IDLE_COMPILER_SHARE || Settings.isSet("FULL_WARMUP"))
                && System.nanoTime() - start < settings.warmUp().toNanos()) {
            share = compilerShareOfALoad(contender);
        }
        System.err.printf(
                "Warm-up of %s, %s: %d s, and the compiler was last busy for %.0f%%%n",
                contender.name(),
                Network.title(network.latency()),
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                100 * share);
    }

    /** One thread gets most of the time, because it leaves a core to the compiler. */
    private static double compilerShareOfALoad(Contender contender) throws Exception {
        List<Slice> slices = List.of(
                contender.run(Workload.HOT_ROW.lasting(WARM_UP_SECOND)),
                contender.run(Workload.DISTINCT_ROWS.lasting(WARM_UP_SECOND)),
                contender.run(Workload.ONE_THREAD.lasting(WARM_UP_SECOND.multipliedBy(4))));
        return 1e6
                * (double) slices.stream().mapToLong(Slice::jitMillis).sum()
                / (double) slices.stream().mapToLong(Slice::nanos).sum();
    }

    private void measure(List<Contender> contenders, Network network, int round) throws Exception {
        System.err.println("Round " + round);
        List<Contender> turns = new ArrayList<>(contenders);
        if (round % 2 == 0) {
            Collections.reverse(turns);
        }
        for (Workload workload : Workload.values()) {
            for (Contender contender : turns) {
                Duration compilerBefore = CompilerCpu.used();
                Duration before = MachineCpu.used();
                Slice slice = contender.run(workload.lasting(settings.slice()));
                results.add(
                        new Results.Cell(network.latency(), workload, contender.name()),
                        slice,
                        MachineCpu.used().minus(before),
                        CompilerCpu.used().minus(compilerBefore));
            }
        }
    }

    /** Each round trip that an order waits for adds the delay once. */
    private void countRoundTrips(Contender contender, Network network) throws Exception {
        contender.run(Workload.DISTINCT_ROWS.lasting(WARM_UP_SECOND)); // opens the connections
        contender.placeOrders(WARM_UP_ORDERS, false);
        network.delay(SHORT_DELAY);
        long fast = nanosOfFastestOrder(contender);
        network.delay(LONG_DELAY);
        long slow = nanosOfFastestOrder(contender);
        network.delay(Duration.ZERO);
        results.addRoundTrips(
                contender.name(),
                (double) (slow - fast) / (double) LONG_DELAY.minus(SHORT_DELAY).toNanos());
    }

    private static long nanosOfFastestOrder(Contender contender) throws Exception {
        long fastest = Long.MAX_VALUE;
        for (int order = 0; order < DELAYED_ORDERS; order++) {
            fastest = Math.min(fastest, contender.placeOrders(1, false).nanos());
        }
        return fastest;
    }

    private static PostgresNode startPostgres() {
        return PostgresNode.start(Map.of(
                "fsync", "on",
                "max_connections", "600",
                "max_prepared_transactions", "200",
                "shared_buffers", "512MB",
                "checkpoint_timeout", "1h",
                "max_wal_size", "8GB",
                "logging_collector", "on",
                "log_directory", "'" + Path.of("").toAbsolutePath() + "'",
                "log_filename", POSTGRES_LOG.toString(),
                "log_line_prefix", "'%d '"));
    }

    /** Covers a driver that is terminated while a contender is busy or hangs. */
    private static void stopContenders() {
        ProcessHandle.current()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("java"))
                .forEach(ProcessHandle::destroyForcibly);
    }
}
