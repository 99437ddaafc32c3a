package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.jdbc.InnoDbSnapshot;
import io.distlock.spring.DeferredCommit;
import io.distlock.txn.autoconfigure.interceptor.HarmlessRejection;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.idempotency.RequestTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records requests on the connection of the current transaction. Thread-safe. */
final class RequestStore {

    private static final String TASK = "Recording a request in distlock_txn_request";

    private static final Duration WAIT_MIN = Duration.ofSeconds(1);

    private interface Step<T> {
        T run(RequestTable table) throws SQLException;
    }

    private final DataSource dataSource;
    private final IdempotencyProperties properties;
    private final boolean isOneDatabase;
    private final RepeatQueue repeats = new RepeatQueue();

    RequestStore(DataSource dataSource, IdempotencyProperties properties, boolean isOneDatabase) {
        this.dataSource = dataSource;
        this.properties = properties;
        this.isOneDatabase = isOneDatabase;
    }

    /** With several tenants, the same key can belong to different databases. */
    boolean queuesRepeats() {
        return isOneDatabase;
    }

    /** Waits, outside a transaction, until no other call with the key runs on this instance. See {@link RepeatQueue#awaitTurn}. */
    Optional<Runnable> awaitTurn(String id) throws InterruptedException {
        return repeats.awaitTurn(id, properties.waitTime());
    }

    /**
     * Returns the result of an earlier call, or reserves the key. A rejected claim leaves nothing in the transaction of a caller. If the
     * database has rolled that transaction back, as InnoDB does after a deadlock, it is marked.
     *
     * @param waited how long the call has already waited for its turn
     */
    Optional<String> claim(Request request, Duration waited, TransactionStatus status, Runnable onMismatch) {
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw IdempotencyProblem.READ_ONLY_TRANSACTION.rejection(IllegalStateException::new, request.name());
        }
        Duration left = properties.waitTime().minus(waited);
        Duration waitTime = left.compareTo(WAIT_MIN) < 0 ? WAIT_MIN : left;
        boolean isUnused = status.isNewTransaction() || !TransactionSynchronizationManager.hasResource(dataSource);
        return inTransaction(table -> {
            // A later lock must be able to tell our insert from a read. A joined connection knows that itself.
            Connection connection = table.connection();
            boolean marks = InnoDbSnapshot.needsMark(connection)
                    && DeferredCommit.joining().isEmpty()
                    && (isUnused
                            || InnoDbSnapshot.isMarked(connection)
                            || !InnoDbSnapshot.hasUsedTable(connection).orElse(true));
            Step<Optional<String>> claim = same -> same.claim(request, properties.retention(), waitTime, onMismatch);
            Optional<String> result =
                    HarmlessRejection.participates(status) ? underSavepoint(claim, table, status) : claim.run(table);
            if (marks && result.isEmpty()) {
                InnoDbSnapshot.mark(connection);
            }
            return result;
        });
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

    /** A wait that times out aborts a PostgreSQL transaction, and a rejection can follow the insert of a first row. */
    private static <T> T underSavepoint(Step<T> step, RequestTable table, TransactionStatus status)
            throws SQLException {
        ClaimSavepoint before = ClaimSavepoint.set(table.connection());
        try {
            T result = step.run(table);
            before.release();
            return result;
        } catch (RuntimeException rejection) {
            try {
                before.rollBack();
                before.release();
            } catch (SQLException | RuntimeException lost) {
                rejection.addSuppressed(lost);
                status.setRollbackOnly();
            }
            throw rejection;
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
