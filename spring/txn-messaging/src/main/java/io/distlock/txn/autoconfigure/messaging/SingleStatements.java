package io.distlock.txn.autoconfigure.messaging;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.txn.tcc.LocalTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Runs work whose statements need no common transaction, at READ COMMITTED. Each statement commits by itself, which saves a round trip and
 * leaves no lock behind if the process pauses. PostgreSQL at a stricter level gets a transaction instead, because changing the level of a
 * session would affect other clients of a pooler. Thread-safe.
 */
final class SingleStatements implements LocalTransactions {

    private final DataSource dataSource;
    private final LocalTransactions strict;

    /** Determined once, because asking costs a round trip. */
    private volatile @Nullable Defaults defaults;

    private record Defaults(boolean isPostgres, int isolation) {}

    SingleStatements(DataSource dataSource) {
        this.dataSource = dataSource;
        this.strict = new ReadCommittedTransactions(dataSource);
    }

    @Override
    public <T extends @Nullable Object> T inTransaction(LocalWork<T> work) throws Exception {
        Defaults known = defaults();
        if (known.isPostgres() && known.isolation() > Connection.TRANSACTION_READ_COMMITTED) {
            return strict.inTransaction(work);
        }
        boolean changesLevel = !known.isPostgres() && known.isolation() != Connection.TRANSACTION_READ_COMMITTED;
        try (Connection connection = dataSource.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            if (!autoCommit) {
                connection.setAutoCommit(true);
            }
            try {
                if (changesLevel) {
                    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
                }
                return work.run(connection);
            } finally {
                if (changesLevel && !connection.isClosed()) {
                    connection.setTransactionIsolation(known.isolation());
                }
                if (!autoCommit && !connection.isClosed()) {
                    connection.setAutoCommit(false);
                }
            }
        }
    }

    private Defaults defaults() throws SQLException {
        Defaults known = defaults;
        if (known == null) {
            try (Connection connection = dataSource.getConnection()) {
                known = new Defaults(
                        DatabaseProduct.POSTGRESQL.isBehind(connection), connection.getTransactionIsolation());
            }
            defaults = known;
        }
        return known;
    }
}
