package io.distlock.benchmarks.services.driver;

import io.distlock.devservers.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The three databases of one contender. Confined to one thread. */
record Books(Database order, Database stock, Database account) {

    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final String OPEN_BRANCHES =
            """
            SELECT (SELECT count(*) FROM undo_log WHERE log_status = 0)
                 + (SELECT count(*) FROM ledger WHERE reserved <> 0)
                 + (SELECT count(*) FROM pg_prepared_xacts)
            """;
    private static final String TAKEN = "SELECT id, 1000000000 - free FROM ledger WHERE free <> 1000000000 ORDER BY 1";

    static Books create(PostgresServer server, String contender, String schema) throws SQLException {
        return new Books(
                Database.create(server, contender + "_order", schema),
                Database.create(server, contender + "_stock", schema),
                Database.create(server, contender + "_account", schema));
    }

    /** Waits for second phases that run in the background, so that the next turn does not pay for them. */
    void settle() throws SQLException, InterruptedException {
        long start = System.nanoTime();
        for (Database database : List.of(order, stock, account)) {
            while (database.numbers(OPEN_BRANCHES).get(0) > 0) {
                if (System.nanoTime() - start > SETTLE_LIMIT.toNanos()) {
                    throw new IllegalStateException(database.name() + " has open branches after " + SETTLE_LIMIT);
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
    }

    /** Fails unless exactly the reported orders exist, and each ledger row lost what those orders took. */
    void audit(long placed) throws SQLException, InterruptedException {
        settle();
        long rows = order.numbers("SELECT count(*) FROM purchase").get(0);
        if (rows != placed) {
            throw new IllegalStateException(
                    "%s has %d orders, but callers placed %d".formatted(order.name(), rows, placed));
        }
        requireMatch(stock, "SELECT sku, count(*) FROM purchase GROUP BY 1 ORDER BY 1");
        requireMatch(account, "SELECT customer, 10 * count(*) FROM purchase GROUP BY 1 ORDER BY 1");
    }

    private void requireMatch(Database ledger, String ordered) throws SQLException {
        if (!ledger.numbers(TAKEN).equals(order.numbers(ordered))) {
            throw new IllegalStateException(ledger.name() + " does not match the orders");
        }
    }
}
