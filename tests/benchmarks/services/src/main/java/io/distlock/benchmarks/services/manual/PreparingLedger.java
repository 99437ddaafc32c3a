package io.distlock.benchmarks.services.manual;

import io.distlock.benchmarks.services.shop.Tables;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A ledger that prepares its update before it responds. Thread-safe. */
@RestController
final class PreparingLedger {

    private final Tables tables;
    private final JdbcTemplate jdbc;
    private final TransactionOperations transactions;

    PreparingLedger(Tables tables, JdbcTemplate jdbc, TransactionOperations transactions) {
        this.tables = tables;
        this.jdbc = jdbc;
        this.transactions = transactions;
    }

    /** The driver sends nothing for Spring's commit, because the session has no transaction by then. */
    @PostMapping("/take")
    void take(int id, int amount, UUID branch) {
        transactions.executeWithoutResult(status -> {
            tables.take(id, amount);
            jdbc.execute("PREPARE TRANSACTION '" + branch + "'");
        });
    }

    @PostMapping("/commit")
    void commit(UUID branch) {
        jdbc.execute("COMMIT PREPARED '" + branch + "'");
    }

    @PostMapping("/rollback")
    void rollback(UUID branch) {
        jdbc.execute("ROLLBACK PREPARED '" + branch + "'");
    }
}
