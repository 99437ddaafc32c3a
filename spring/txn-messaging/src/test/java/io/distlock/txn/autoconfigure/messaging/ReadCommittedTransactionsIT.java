package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.PostgresServer;
import io.distlock.txn.tcc.LocalTransactions;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

class ReadCommittedTransactionsIT {

    @Test
    void overridesAStricterDefaultWithoutChangingTheSession() throws Exception {
        try (PostgresServer postgres = PostgresServer.start(Map.of("default_transaction_isolation", "serializable"));
                HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(postgres.dataSource());
            pool.setMaximumPoolSize(1);
            LocalTransactions transactions = new ReadCommittedTransactions(pool);

            int first = transactions.inTransaction(Connection::getTransactionIsolation);
            int second = transactions.inTransaction(Connection::getTransactionIsolation);

            assertThat(first).isEqualTo(second).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
            assertThat(new JdbcTemplate(pool).queryForObject("SHOW transaction_isolation", String.class))
                    .isEqualTo("serializable");
        }
    }
}
