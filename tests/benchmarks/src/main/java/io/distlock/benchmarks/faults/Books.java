package io.distlock.benchmarks.faults;

import io.distlock.devservers.Await;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/** The tables of both services. Thread-safe. */
final class Books {

    private final DatabaseServer server;
    private final JdbcTemplate orders;
    private final JdbcTemplate stock;

    Books(DatabaseServer server) {
        this.server = server;
        this.orders = create(server, ServiceMain.ORDERS);
        this.stock = create(server, ServiceMain.STOCK);
        stock.execute("CREATE TABLE item AS SELECT 0::bigint AS sold");
    }

    /** Fails unless both services have the same sales, including each acknowledged one, and the item's count matches them. */
    void audit(List<String> acknowledged) {
        Await.until("no branch is prepared", TestTimeout.LIMIT, () -> server.preparedTransactions() == 0);
        Set<String> ordered = sales(orders);
        Set<String> delivered = sales(stock);
        List<String> incomplete = Stream.of(acknowledged, ordered, delivered)
                .flatMap(ids -> ids.stream())
                .filter(id -> !ordered.contains(id) || !delivered.contains(id))
                .distinct()
                .toList();
        if (!incomplete.isEmpty()) {
            throw new IllegalStateException("These orders are missing in a database: " + incomplete);
        }
        Long sold = stock.queryForObject("SELECT sold FROM item", Long.class);
        if (sold == null || sold != ordered.size()) {
            throw new IllegalStateException("%d orders were stored, but %d items sold".formatted(ordered.size(), sold));
        }
    }

    private static Set<String> sales(JdbcTemplate database) {
        return Set.copyOf(database.query("SELECT id FROM sale", (row, number) -> row.getString(1)));
    }

    private static JdbcTemplate create(DatabaseServer server, String database) {
        server.createDatabase(database);
        JdbcTemplate jdbc = new JdbcTemplate(DatabaseUrl.dataSource(server.jdbcUrl(database)));
        jdbc.execute("CREATE TABLE sale (id VARCHAR(40) PRIMARY KEY)");
        return jdbc;
    }
}
