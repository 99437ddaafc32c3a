package io.distlock.txn.xa;

import io.distlock.txn.Transaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the lock wait limit of a transaction before a statement executes. The limit can begin after the statement was prepared, with a
 * remote call on any thread, and only here is the connection certain to be free. As thread-safe as the statement.
 */
final class LockWaitStatement implements InvocationHandler {

    private final Statement statement;
    private final XaTransaction transaction;
    private final ConnectionLockWait lockWait;

    private LockWaitStatement(Statement statement, XaTransaction transaction, ConnectionLockWait lockWait) {
        this.statement = statement;
        this.transaction = transaction;
        this.lockWait = lockWait;
    }

    /** @param type the interface that the application asked for */
    static Object wrap(Class<?> type, Statement statement, XaTransaction transaction, ConnectionLockWait lockWait) {
        return Proxy.newProxyInstance(
                LockWaitStatement.class.getClassLoader(),
                new Class<?>[] {type},
                new LockWaitStatement(statement, transaction, lockWait));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("equals")) {
            return arguments != null && proxy == arguments[0];
        }
        Optional<Duration> limit = method.getName().startsWith("execute") ? transaction.lockWait() : Optional.empty();
        if (limit.isEmpty()) {
            return call(method, arguments);
        }
        lockWait.limit(limit.get());
        Transaction timed = transaction.transaction();
        Duration before = timed.remaining();
        try {
            return call(method, arguments);
        } catch (SQLException e) {
            if (transaction.hasLockWaitAcrossServices()) {
                ConnectionLockWait.explain(timed, limit.get(), before.minus(timed.remaining()), e);
            }
            throw e;
        }
    }

    private @Nullable Object call(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(statement, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }
}
