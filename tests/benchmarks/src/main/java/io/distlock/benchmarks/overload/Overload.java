package io.distlock.benchmarks.overload;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.benchmarks.overload.Clients.Load;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;

/** Measures how goodput changes when more clients order a popular item than the pools and request threads can serve. Confined to one thread. */
public final class Overload implements Subject {

    private static final int NORMAL_CLIENTS = 8;
    private static final int RETRYING_CLIENTS = 200;
    private static final List<Integer> WAITING_CLIENTS = List.of(16, 200, 300, Sale.CLIENTS_MAX);
    private static final double RECOVERED_SHARE = 0.7;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(15);

    private final List<String> databases;
    private final List<String> table = new ArrayList<>(List.of(
            "| Deployment | Clients | Orders/s | Relative to 8 clients | Failed requests | Recovery |",
            "|---|---|---:|---:|---:|---:|"));

    /** @param databases {@code postgresql}, {@code mysql} or both */
    public Overload(List<String> databases) {
        this.databases = databases;
    }

    @Override
    public void compare(Comparison comparison) throws Exception {
        for (String database : databases) {
            run(database, 1, comparison);
            run(database, 2, comparison);
        }
        table.forEach(System.out::println);
        Files.write(Files.createDirectories(Path.of("target", "benchmarks")).resolve("overload.txt"), table);
    }

    private void run(String database, int stockInstances, Comparison comparison) throws Exception {
        String deployment = "%s, stock instances: %d".formatted(database, stockInstances);
        if (!comparison.includes(deployment)) {
            return;
        }
        try (DatabaseServer server = start(database);
                Sale sale = new Sale(server, stockInstances);
                Clients clients = new Clients(sale)) {
            measureWaiting(deployment, clients, comparison);
            if (stockInstances == 1) {
                measureRetrying(deployment, clients, comparison);
            }
            sale.audit(clients.acknowledged());
        } finally {
            System.clearProperty(DatabaseServer.KIND);
        }
    }

    /** Each load is compared with the normal one after it, so that a JVM that is still getting faster does not favor it. */
    private void measureWaiting(String deployment, Clients clients, Comparison comparison) throws Exception {
        var unused = clients.run(NORMAL_CLIENTS, false, comparison.warmUp());
        for (int count : WAITING_CLIENTS) {
            Load load = clients.run(count, false, comparison.length());
            Load normal = clients.run(NORMAL_CLIENTS, false, comparison.length().dividedBy(2));
            add(deployment, String.valueOf(count), load, normal, "");
            add(deployment, "8", normal, normal, "");
        }
    }

    private void measureRetrying(String deployment, Clients clients, Comparison comparison) throws Exception {
        var unused = clients.run(NORMAL_CLIENTS, true, comparison.length());
        Load normal = clients.run(NORMAL_CLIENTS, true, comparison.length());
        Load surge = clients.run(RETRYING_CLIENTS, true, comparison.length());
        Load after = clients.run(NORMAL_CLIENTS, true, RECOVERY_MAX);
        add(deployment, "8 that retry", normal, normal, "");
        add(deployment, RETRYING_CLIENTS + " that retry", surge, normal, recovery(after, normal));
    }

    /** The time until the first second in which the normal number of clients has most of its former goodput again. */
    private static String recovery(Load after, Load normal) {
        return LongStream.range(0, RECOVERY_MAX.toSeconds())
                .filter(second ->
                        after.goodput(Duration.ofSeconds(second), SECOND) >= RECOVERED_SHARE * normal.goodput())
                .mapToObj(second -> second + " s")
                .findFirst()
                .orElse("over " + RECOVERY_MAX.toSeconds() + " s");
    }

    private void add(String deployment, String clients, Load load, Load normal, String recovery) {
        table.add(String.format(
                Locale.ROOT,
                "| %s | %s | %.0f | %.2f | %d | %s |",
                deployment,
                clients,
                load.goodput(),
                load.goodput() / normal.goodput(),
                load.failed(),
                recovery));
    }

    /** Commits are durable. */
    private static DatabaseServer start(String database) {
        return switch (database) {
            case "postgresql" ->
                PostgresServer.start(
                        Map.of("fsync", "on", "max_connections", "200", "max_prepared_transactions", "200"));
            case "mysql" -> {
                System.setProperty(DatabaseServer.KIND, "mysql");
                yield DatabaseServer.start(
                        Map.of("innodb_flush_log_at_trx_commit", "1", "sync_binlog", "1", "max_connections", "200"));
            }
            default -> throw new IllegalArgumentException("Database must be postgresql or mysql, not " + database);
        };
    }
}
