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

    /** The connection that the application sees, and its check of each execution. */
    record Owner(Connection handle, Runnable beforeExecution) {}

    private final Statement statement;
    private final Owner owner;
    private final LockWaits limits;
    private final ConnectionLockWait lockWait;

    private LockWaitStatement(Statement statement, Owner owner, LockWaits limits, ConnectionLockWait lockWait) {
        this.statement = statement;
        this.owner = owner;
        this.limits = limits;
        this.lockWait = lockWait;
    }

    /** @param type the interface that the application asked for */
    static Object wrap(Class<?> type, Statement statement, Owner owner, LockWaits limits, ConnectionLockWait lockWait) {
        return Proxy.newProxyInstance(
                LockWaitStatement.class.getClassLoader(),
                new Class<?>[] {type},
                new LockWaitStatement(statement, owner, limits, lockWait));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("equals")) {
            return arguments != null && proxy == arguments[0];
        }
        if (method.getName().equals("getConnection")) {
            return owner.handle(); // its statements are limited and tracked too
        }
        Invocations.Call call = () -> Invocations.forward(statement, method, arguments);
        if (!method.getName().startsWith("execute")) {
            return call.run();
        }
        owner.beforeExecution().run();
        return limits.execute(lockWait, call);
    }
}
