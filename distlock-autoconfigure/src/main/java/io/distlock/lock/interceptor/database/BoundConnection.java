package io.distlock.lock.interceptor.database;

import io.distlock.lock.interceptor.session.BoundSession;
import io.distlock.lock.interceptor.session.SessionCaches;
import io.distlock.spring.DeferredCommit;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Predicate;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Inspects a connection that Spring has bound to the thread, without opening it. */
record BoundConnection(ConnectionHolder holder) {

    /** Whether the thread is known to hold a connection, in a transaction or in Hibernate's session. */
    static boolean isAnyOpen() {
        if (DeferredCommit.bound().isPresent()) {
            return false; // a joined connection would borrow from the pool to answer
        }
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            try {
                if (resource instanceof ConnectionHolder holder
                        ? holder.getConnectionHandle() != null && new BoundConnection(holder).isOpen()
                        : SessionCaches.HAS_HIBERNATE && Sessions.isConnected(resource)) {
                    return true;
                }
            } catch (SQLException closed) {
                return false;
            }
        }
        return false;
    }

    /** False while the application's first statement has yet to obtain the connection, and may choose its route. */
    boolean isOpen() throws SQLException {
        if (!isPlain() && !(SessionCaches.HAS_HIBERNATE && Sessions.areConnected())) {
            return false;
        }
        return hasTarget(holder.getConnection());
    }

    /** Whether the thread still has the connection after the commit. */
    boolean outlastsCommit() {
        return isPlain() || (SessionCaches.HAS_HIBERNATE && Sessions.keepTheirConnections());
    }

    /** A lazy proxy reveals its state only in this text. */
    private static boolean hasTarget(Connection connection) throws SQLException {
        return !connection.isWrapperFor(ConnectionProxy.class)
                || !connection.unwrap(ConnectionProxy.class).toString().startsWith("Lazy Connection proxy");
    }

    /** Any other handle is that of a JPA provider. */
    private boolean isPlain() {
        return holder.getConnectionHandle() instanceof SimpleConnectionHandle;
    }

    /** Loaded only with Hibernate. A handle does not reveal its session, so all sessions with a transaction must agree. */
    private static final class Sessions {

        static boolean isConnected(Object resource) throws SQLException {
            SessionImplementor session = BoundSession.of(resource);
            LogicalConnectionImplementor logical =
                    session == null ? null : session.getJdbcCoordinator().getLogicalConnection();
            return logical != null && logical.isPhysicallyConnected() && hasTarget(logical.getPhysicalConnection());
        }

        static boolean areConnected() {
            return all(LogicalConnectionImplementor::isPhysicallyConnected);
        }

        static boolean keepTheirConnections() {
            return all(
                    logical -> logical.getConnectionHandlingMode().getReleaseMode() == ConnectionReleaseMode.ON_CLOSE);
        }

        private static boolean all(Predicate<LogicalConnectionImplementor> condition) {
            boolean hasAny = false;
            for (Object resource :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                SessionImplementor session = BoundSession.of(resource);
                if (session != null && session.isTransactionInProgress()) {
                    if (!condition.test(session.getJdbcCoordinator().getLogicalConnection())) {
                        return false;
                    }
                    hasAny = true;
                }
            }
            return hasAny;
        }
    }
}
