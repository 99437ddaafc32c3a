package io.distlock.spring.jdbc;

import io.distlock.concurrent.Waits;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Abandons a login that does not complete in time. HikariCP opens connections on one thread, and Connector/J's connect timeout does not
 * cover the handshake, so one silent socket would block the pool. Also keeps HikariCP from setting the login timeout of a shared data
 * source, or that of the whole JVM. Thread-safe.
 */
final class BoundedLogin extends DelegatingDataSource {

    private static final int PENDING_MAX = 64;

    private final Duration timeout;
    private final ThreadFactory threads = DefaultRouteDataSource.isolatedThreads();
    private final Semaphore pending = new Semaphore(PENDING_MAX);
    private volatile int seconds;

    BoundedLogin(DataSource target, Duration timeout) {
        super(target);
        this.timeout = timeout;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return connect(super::getConnection);
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return connect(() -> super.getConnection(username, password));
    }

    @Override
    public void setLoginTimeout(int seconds) {
        this.seconds = seconds;
    }

    @Override
    public int getLoginTimeout() {
        return seconds;
    }

    private Connection connect(Callable<Connection> login) throws SQLException {
        if (!pending.tryAcquire()) {
            throw unavailable("%d earlier logins are still waiting for the database".formatted(PENDING_MAX));
        }
        CompletableFuture<Connection> result = new CompletableFuture<>();
        threads.newThread(() -> run(login, result)).start();
        try {
            return Waits.get(result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw unavailable("The database did not complete the login within %d ms".formatted(timeout.toMillis()));
            }
            throw e.getCause() instanceof SQLException failure ? failure : new SQLException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (!result.cancel(false) && !result.isCompletedExceptionally()) {
                JdbcUtils.closeConnection(result.join());
            }
            throw unavailable("Interrupted during the login");
        }
    }

    private void run(Callable<Connection> login, CompletableFuture<Connection> result) {
        try {
            Connection connection = login.call();
            if (!result.complete(connection)) {
                JdbcUtils.closeConnection(connection);
            }
        } catch (Exception | Error e) {
            result.completeExceptionally(e);
        } finally {
            pending.release();
        }
    }

    private static SQLException unavailable(String reason) {
        return new SQLTransientConnectionException(reason, "08001");
    }
}
