package io.distlock.spring.jdbc;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.Waits;
import io.distlock.jdbc.DatabaseLocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Obtains connections on threads that have no thread-local state of the application, so that a router always selects its default target.
 * Rejects connections once the {@link DatabaseLocation} of that target has changed. Thread-safe.
 */
public final class DefaultRouteDataSource extends AbstractDataSource implements AutoCloseable {

    private final DataSource target;
    private final @Nullable String table;
    private final AtomicReference<@Nullable DatabaseLocation> database = new AtomicReference<>();

    /** Has one thread for each caller that is waiting for a connection. */
    private final ExecutorService threads = Executors.newCachedThreadPool(isolatedThreads());

    private final Function<Connection, Optional<String>> identify;
    private volatile @Nullable String identity;

    /** Creates a data source that stays in the current schema of its first connection. */
    public DefaultRouteDataSource(DataSource target) {
        this(target, null, connection -> Optional.empty());
    }

    /** Creates a data source whose connections all find the same table. */
    public DefaultRouteDataSource(DataSource target, String table) {
        this(target, table, connection -> Optional.empty());
    }

    /**
     * Creates a data source that follows its database to another address, as after a failover.
     *
     * @param identify reads a value that only this database and its replicas contain; empty if there is none yet
     */
    public DefaultRouteDataSource(
            DataSource target, @Nullable String table, Function<Connection, Optional<String>> identify) {
        this.target = target;
        this.table = table;
        this.identify = identify;
    }

    /** Creates threads that inherit no {@link InheritableThreadLocal} values. */
    static ThreadFactory isolatedThreads() {
        return DaemonThreads.named("distlock-default-route").withoutThreadLocals();
    }

    @Override
    public Connection getConnection() throws SQLException {
        CompletableFuture<Connection> result = new CompletableFuture<>();
        try {
            threads.execute(() -> connect(result));
            return Waits.get(result);
        } catch (InterruptedException e) {
            if (!result.cancel(false) && !result.isCompletedExceptionally()) {
                JdbcUtils.closeConnection(result.join());
            }
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for a connection", e);
        } catch (RejectedExecutionException e) {
            throw new SQLException("The DataSource is closed", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SQLException failure
                    ? failure
                    : new SQLException(
                            "The DataSource provides no connection to a background thread: " + e.getCause(), e);
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The target DataSource provides the credentials");
    }

    /** Stops the threads. The target stays open. */
    @Override
    public void close() {
        threads.shutdown();
    }

    /** Rejects a connection to another database than the first one. Makes a lazy connection select its target. */
    private void requireSameDatabase(Connection connection) throws SQLException {
        DatabaseLocation actual =
                table == null ? DatabaseLocation.of(connection) : DatabaseLocation.of(connection, table);
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
        DatabaseLocation expected = database.compareAndExchange(null, actual);
        if (expected == null || expected.equals(actual)) {
            if (identity == null) {
                identify.apply(connection).ifPresent(found -> identity = found);
            }
        } else if (identify.apply(connection)
                .filter(found -> found.equals(identity))
                .isPresent()) {
            database.set(actual);
        } else {
            throw new SQLException("The DataSource connected to %s, but distlock uses %s".formatted(actual, expected));
        }
    }

    private void connect(CompletableFuture<Connection> result) {
        Connection connection = null;
        try {
            connection = target.getConnection();
            requireSameDatabase(connection);
            if (!result.complete(connection)) {
                connection.close();
            }
        } catch (Throwable e) {
            JdbcUtils.closeConnection(connection);
            result.completeExceptionally(e);
        }
    }
}
