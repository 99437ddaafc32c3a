package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.txn.autoconfigure.database.PoolSettings;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.idempotency.RequestTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records requests on the connection of the current transaction. Thread-safe. */
final class RequestStore {

    private static final String TASK = "Recording a request in distlock_txn_request";

    private static final Duration WAIT_MIN = Duration.ofSeconds(1);
    private static final int USUAL_POOL_SIZE = 10;

    private interface Step<T> {
        T run(RequestTable table) throws SQLException;
    }

    private final DataSource dataSource;
    private final IdempotencyProperties properties;
    private final boolean isOneDatabase;
    private final RepeatQueue repeats = new RepeatQueue();
    private final AtomicInteger claiming = new AtomicInteger();

    RequestStore(DataSource dataSource, IdempotencyProperties properties) {
        this.dataSource = dataSource;
        this.properties = properties;
        this.isOneDatabase = DataSourceKind.of(dataSource) != DataSourceKind.ROUTING;
    }

    /** Behind a router, the same key can belong to different databases. */
    boolean queuesRepeats() {
        return isOneDatabase;
    }

    /** Waits, outside a transaction, until no other call with the key runs on this instance. See {@link RepeatQueue#awaitTurn}. */
    Optional<Runnable> awaitTurn(String id) throws InterruptedException {
        return repeats.awaitTurn(id, properties.waitTime());
    }

    /**
     * Returns the result of an earlier call, or reserves the key.
     *
     * @param waited how long the call has already waited for its turn
     */
    Optional<String> claim(Request request, Duration waited, Runnable onMismatch) {
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw IdempotencyProblem.READ_ONLY_TRANSACTION.rejection(IllegalStateException::new, request.name());
        }
        int others = claiming.getAndIncrement();
        try {
            Duration left = properties.waitTime().minus(waited);
            Duration waitTime = left.compareTo(WAIT_MIN) < 0 || holdHalfOfThePool(others) ? WAIT_MIN : left;
            return inTransaction(table -> table.claim(request, properties.retention(), waitTime, onMismatch));
        } finally {
            claiming.decrementAndGet();
        }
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

    /** A repeat of a call on another instance waits in the database. Only that wait shows that it is a repeat, so it cannot be turned away. */
    private boolean holdHalfOfThePool(int claims) {
        if (claims == 0) {
            return false;
        }
        int size = PoolSettings.size(PoolSettings.poolOf(dataSource));
        return 2 * claims >= (size > 0 ? size : USUAL_POOL_SIZE);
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
