package io.distlock.benchmarks.services.driver;

import io.distlock.devservers.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts the SQL statements per single-threaded order in PostgreSQL's log. */
record StatementCounts(PostgresServer server, Path log) {

    private static final int ORDERS = 200;
    private static final double LISTED_FROM_PER_ORDER = 0.05;

    /** PostgreSQL reloads its configuration and writes its log asynchronously. */
    private static final Duration LOG_DELAY = Duration.ofMillis(500);

    List<String> table(List<Contender> contenders) throws Exception {
        Database admin = Database.connect(server, "postgres");
        admin.execute("ALTER SYSTEM SET log_statement = 'all'");
        admin.execute("SELECT pg_reload_conf()");
        Thread.sleep(LOG_DELAY.toMillis());
        List<String> lines = new ArrayList<>(List.of("", "| contender | statement | per order |", "|---|---|---:|"));
        for (Contender contender : contenders) {
            double total = 0;
            for (Map.Entry<String, Integer> statement : count(contender).entrySet()) {
                double perOrder = statement.getValue() / (double) ORDERS;
                if (perOrder >= LISTED_FROM_PER_ORDER) {
                    lines.add(row(contender, statement.getKey(), perOrder));
                }
                if (!statement.getKey().endsWith(": BEGIN")) {
                    total += perOrder;
                }
            }
            lines.add(row(contender, "**all except BEGIN, including rare ones**", total));
        }
        return lines;
    }

    private Map<String, Integer> count(Contender contender) throws Exception {
        int start = Files.readString(log).length();
        contender.placeOrders(ORDERS, false);
        Thread.sleep(LOG_DELAY.toMillis());
        String entries = Files.readString(log).substring(start).replaceAll("\n\t\\s*", " ");
        Pattern statement =
                Pattern.compile("(?m)^" + contender.name() + "_(\\w+) LOG: +(?:execute [^:]*|statement): (.+)");
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Matcher entry = statement.matcher(entries); entry.find(); ) {
            String sql = entry.group(2)
                    .replaceAll("'[^']*'|(?<== )\\d+", "?")
                    .replace("|", "\\|")
                    .strip();
            counts.merge("%s: %.130s".formatted(entry.group(1), sql), 1, Integer::sum);
        }
        return counts;
    }

    private static String row(Contender contender, String statement, double perOrder) {
        return String.format(Locale.ROOT, "| %s | %s | %.2f |", contender.name(), statement, perOrder);
    }
}
