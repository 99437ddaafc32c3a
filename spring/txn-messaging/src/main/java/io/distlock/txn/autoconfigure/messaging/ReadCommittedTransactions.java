package io.distlock.txn.autoconfigure.messaging;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.Sql;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import io.distlock.txn.tcc.LocalTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Transactions of a reserved pool at READ COMMITTED. On PostgreSQL, that pool keeps the database's default level, and a stricter one would
 * let the relay's scans and updates fail, or abort the application's transactions. The level is set for each transaction, which leaves
 * nothing behind in a pooler. Thread-safe.
 */
final class ReadCommittedTransactions implements LocalTransactions {

    private final LocalTransactions transactions;

    /** Determined once, because asking costs a round trip. */
    private volatile @Nullable Boolean needsStatement;

    ReadCommittedTransactions(DataSource dataSource) {
        this.transactions = new JdbcLocalTransactions(dataSource);
    }

    @Override
    public <T extends @Nullable Object> T inTransaction(LocalWork<T> work) throws Exception {
        return transactions.inTransaction(connection -> {
            if (needsStatement(connection)) {
                Sql.execute(connection, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
            }
            return work.run(connection);
        });
    }

    private boolean needsStatement(Connection connection) throws SQLException {
        Boolean known = needsStatement;
        if (known == null) {
            known = DatabaseProduct.POSTGRESQL.isBehind(connection)
                    && connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED;
            needsStatement = known;
        }
        return known;
    }
}
