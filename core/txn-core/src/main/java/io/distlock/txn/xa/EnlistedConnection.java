package io.distlock.txn.xa;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The one connection of a data source in a JTA transaction. The application gets handles on it, and may close each of them. As thread-safe
 * as the connection.
 */
final class EnlistedConnection {

    private final BranchConnection branch;
    private final Connection connection;
    private final XaTransaction owner;
    private final EnlistedWrites writes;

    EnlistedConnection(BranchConnection branch, XaTransaction owner, XaParticipant participant) {
        this.branch = branch;
        this.connection = branch.connection();
        this.owner = owner;
        this.writes = new EnlistedWrites(owner.transaction(), participant.sessions(), connection);
    }

    Connection connection() {
        return connection;
    }

    EnlistedWrites writes() {
        return writes;
    }

    /** For the application. */
    Connection handle() {
        AtomicBoolean closed = new AtomicBoolean();
        return (Connection) Proxy.newProxyInstance(
                EnlistedConnection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "close", "abort" -> {
                        closed.set(true);
                        yield null;
                    }
                    case "isClosed" -> closed.get() || branch.isBack();
                    case "isValid" -> !closed.get() && !branch.isBack() && connection.isValid((int) arguments[0]);
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "toString" -> "Connection of " + owner;
                    case "isWrapperFor" ->
                        ((Class<?>) arguments[0]).isInstance(proxy) || connection.isWrapperFor((Class<?>) arguments[0]);
                    case "unwrap" ->
                        ((Class<?>) arguments[0]).isInstance(proxy) ? proxy : unwrap((Class<?>) arguments[0]);
                    default -> call((Connection) proxy, closed.get(), method, arguments);
                });
    }

    private @Nullable Object call(
            Connection handle, boolean closed, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (closed) {
            throw new SQLException("This connection is closed", "08003");
        }
        branch.requireUsable(owner, owner.transaction());
        if (Statement.class.isAssignableFrom(method.getReturnType())) {
            branch.requireSameSession(owner, owner.transaction());
        }
        switch (method.getName()) {
            case "commit" -> throw managed("commit");
            case "rollback" -> {
                if (arguments == null) {
                    throw managed("rollback");
                }
                branch.lockWait().rolledBackToSavepoint();
            }
            case "setAutoCommit" -> {
                if (arguments != null && Boolean.TRUE.equals(arguments[0])) {
                    throw managed("setAutoCommit");
                }
                return null;
            }
            case "getAutoCommit" -> {
                return false;
            }
            default -> {}
        }
        Object result = writes.call(method, arguments, () -> Invocations.forward(connection, method, arguments));
        if (!owner.lockWaits().mayApply()) {
            return result; // applications without services keep the statements of their driver
        }
        if (result instanceof Statement statement) {
            String sql = arguments != null && arguments[0] instanceof String prepared ? prepared : null;
            return EnlistedStatement.wrap(
                    method.getReturnType(),
                    statement,
                    new EnlistedStatement.Owner(handle, writes, sql),
                    owner.lockWaits(),
                    branch.lockWait());
        }
        return result instanceof DatabaseMetaData ? ChildProxy.wrap(DatabaseMetaData.class, result, handle) : result;
    }

    private Object unwrap(Class<?> type) throws SQLException {
        writes.unwrapped();
        return connection.unwrap(type);
    }

    private SQLException managed(String method) {
        return new SQLException(
                "%s() is rejected: the connection works for %s, which ends with it".formatted(method, owner), "2D000");
    }
}
