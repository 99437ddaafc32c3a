package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.idempotency.RequestTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records requests on the connection of the current transaction. Thread-safe. */
final class RequestStore {

    private static final String TASK = "Recording a request in distlock_txn_request";

    private interface Step<T> {
        T run(RequestTable table) throws SQLException;
    }

    private final DataSource dataSource;
    private final IdempotencyProperties properties;

    RequestStore(DataSource dataSource, IdempotencyProperties properties) {
        this.dataSource = dataSource;
        this.properties = properties;
    }

    /** Returns the result of an earlier call, or reserves the key. */
    Optional<String> claim(Request request) {
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw IdempotencyProblem.READ_ONLY_TRANSACTION.rejection(IllegalStateException::new, request.name());
        }
        return inTransaction(table -> table.claim(request, properties.retention(), properties.waitTime()));
    }

    void complete(Request request, String result) {
        var unused = inTransaction(table -> {
            table.complete(request, result, properties.retention());
            return request;
        });
    }

    /** Whether the work of a failed call could commit without its record. True if the database cannot tell. */
    boolean hasLostClaim(Request request) {
        try {
            return inTransaction(table -> table.hasLostClaim(request));
        } catch (DataAccessException e) {
            return true;
        }
    }

    private <T> T inTransaction(Step<T> step) {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            if (connection.getAutoCommit()) {
                throw new IllegalStateException(
                        "The transaction of an @Idempotent method does not expose its JDBC connection, so the request cannot commit with"
                                + " its work. With JPA, set the JpaDialect of the transaction manager");
            }
            return step.run(new RequestTable(connection));
        } catch (SQLException e) {
            throw Objects.requireNonNullElseGet(
                    new SQLExceptionSubclassTranslator().translate(TASK, null, e),
                    () -> new UncategorizedSQLException(TASK, null, e));
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }
}
