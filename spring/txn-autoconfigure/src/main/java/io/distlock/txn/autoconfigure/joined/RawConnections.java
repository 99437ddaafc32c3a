package io.distlock.txn.autoconfigure.joined;

import io.distlock.spring.LibraryInternals;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.txn.xa.joined.JoinedWork;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Finds connections that Spring has bound to the thread for a raw reference to a pool. The pool and its proxy share one key there, so that
 * both take part in the same local transaction. Such a connection has not joined the distributed one.
 */
final class RawConnections {

    private static final @Nullable Method IS_IN_TRANSACTION =
            ReflectionUtils.findMethod(ConnectionHolder.class, "isTransactionActive");
    private static final @Nullable Method SET_CONNECTION =
            ReflectionUtils.findMethod(ConnectionHolder.class, "setConnection", Connection.class);

    private RawConnections() {}

    static LibraryInternals internals() {
        return LibraryInternals.of("Spring Framework")
                .field(JdbcTemplate.class, "dataSource")
                .field(NamedParameterJdbcTemplate.class, "classicJdbcTemplate")
                .expect(
                        IS_IN_TRANSACTION != null && IS_IN_TRANSACTION.trySetAccessible(),
                        "ConnectionHolder.isTransactionActive")
                .expect(SET_CONNECTION != null && SET_CONNECTION.trySetAccessible(), "ConnectionHolder.setConnection");
    }

    /** Does not ask a JPA session, which might then acquire a connection. */
    static boolean isIn(ConnectionHolder holder) {
        return holder.getConnectionHandle() instanceof SimpleConnectionHandle handle && isRaw(handle.getConnection());
    }

    static boolean isRaw(Connection connection) {
        try {
            return !(connection instanceof JoinedWork.Handle) && !connection.isWrapperFor(JoinedWork.Handle.class);
        } catch (SQLException broken) {
            return false; // its next use fails too
        }
    }

    /** Hibernate or a lazy proxy can delay the connection of a test's transaction, which would then join. A router may have no route yet. */
    static void obtainDelayed() {
        for (Object key : TransactionSynchronizationManager.getResourceMap().keySet()) {
            if (key instanceof DataSource dataSource && DataSourceKind.of(dataSource) != DataSourceKind.ROUTING) {
                new JdbcTemplate(dataSource).execute((ConnectionCallback<?>) Connection::getMetaData);
            }
        }
    }

    /** Makes Spring fetch a new connection for the holder's next user, unless it belongs to a transaction. */
    static void release(ConnectionHolder holder) {
        if (!holder.isSynchronizedWithTransaction()
                || Boolean.TRUE.equals(
                        ReflectionUtils.invokeMethod(Objects.requireNonNull(IS_IN_TRANSACTION), holder))) {
            return;
        }
        Connection connection = holder.getConnection();
        ReflectionUtils.invokeMethod(Objects.requireNonNull(SET_CONNECTION), holder, new Object[1]);
        if (!holder.isOpen()) { // otherwise, its current user closes it
            JdbcUtils.closeConnection(connection);
        }
    }
}
