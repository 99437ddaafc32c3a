package io.distlock.txn.xa;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Applies the lock wait limit of a transaction before a statement executes. The limit can begin after the statement was prepared, with a
 * remote call on any thread, and only here is the connection certain to be free. As thread-safe as the statement.
 */
final class LockWaitStatement implements InvocationHandler {

    private final Statement statement;
    private final Connection handle;
    private final LockWaits limits;
    private final ConnectionLockWait lockWait;

    private LockWaitStatement(Statement statement, Connection handle, LockWaits limits, ConnectionLockWait lockWait) {
        this.statement = statement;
        this.handle = handle;
        this.limits = limits;
        this.lockWait = lockWait;
    }

    /** @param type the interface that the application asked for */
    static Object wrap(
            Class<?> type, Statement statement, Connection handle, LockWaits limits, ConnectionLockWait lockWait) {
        return Proxy.newProxyInstance(
                LockWaitStatement.class.getClassLoader(),
                new Class<?>[] {type},
                new LockWaitStatement(statement, handle, limits, lockWait));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("equals")) {
            return arguments != null && proxy == arguments[0];
        }
        if (method.getName().equals("getConnection")) {
            return handle; // its statements are limited and tracked too
        }
        Invocations.Call call = () -> Invocations.forward(statement, method, arguments);
        return method.getName().startsWith("execute") ? limits.execute(lockWait, call) : call.run();
    }
}
