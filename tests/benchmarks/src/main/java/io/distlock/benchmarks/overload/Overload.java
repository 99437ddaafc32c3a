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

/** Measures how goodput changes when more clients order a popular item than the pools can serve. Confined to one thread. */
public final class Overload implements Subject {

    private static final int NORMAL_CLIENTS = 8;
    private static final double RECOVERED_SHARE = 0.7;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(30);

    private final List<String> databases;
    private final List<String> table = new ArrayList<>(List.of(
            "| Database | Clients | Orders/s | Relative to 8 clients | Failed requests | Recovery |",
            "|---|---|---:|---:|---:|---:|"));

    /** @param databases {@code postgresql}, {@code mysql} or both */
    public Overload(List<String> databases) {
        this.databases = databases;
    }

    @Override
    public void compare(Comparison comparison) throws Exception {
        for (String database : databases) {
            try (DatabaseServer server = start(database);
                    Sale sale = new Sale(server);
                    Clients clients = new Clients(sale)) {
                for (boolean retries : List.of(false, true)) {
                    var unused = clients.run(NORMAL_CLIENTS, retries, comparison.warmUp());
                }
                measure(database, clients, comparison.length());
                sale.audit(clients.acknowledged());
            } finally {
                System.clearProperty(DatabaseServer.KIND);
            }
        }
        table.forEach(System.out::println);
        Files.write(Files.createDirectories(Path.of("target", "benchmarks")).resolve("overload.txt"), table);
    }

    private void measure(String database, Clients clients, Duration length) throws Exception {
        Load normal = clients.run(NORMAL_CLIENTS, false, length);
        add(database, "8", normal, normal, "");
        for (int count : List.of(2 * NORMAL_CLIENTS, Sale.CLIENTS_MAX)) {
            add(database, String.valueOf(count), clients.run(count, false, length), normal, "");
        }

        Load retrying = clients.run(NORMAL_CLIENTS, true, length);
        Load surge = clients.run(Sale.CLIENTS_MAX, true, length);
        Load after = clients.run(NORMAL_CLIENTS, true, RECOVERY_MAX);
        add(database, "8 that retry", retrying, retrying, "");
        add(database, Sale.CLIENTS_MAX + " that retry", surge, retrying, recovery(after, retrying));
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

    private void add(String database, String clients, Load load, Load normal, String recovery) {
        table.add(String.format(
                Locale.ROOT,
                "| %s | %s | %.0f | %.2f | %d | %s |",
                database,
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
