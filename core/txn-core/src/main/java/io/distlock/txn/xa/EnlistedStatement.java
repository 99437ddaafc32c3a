package io.distlock.txn.xa;

import io.distlock.txn.sql.StatementText;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * A statement of an {@link EnlistedConnection}. It reports each execution, and first applies the lock wait limit of the transaction. The limit
 * can begin after the statement was prepared, with a remote call on any thread, and only here is the connection certain to be free. As
 * thread-safe as the statement.
 */
final class EnlistedStatement implements InvocationHandler {

    /**
     * @param handle the connection that the application sees
     * @param sql of a prepared statement
     */
    record Owner(Connection handle, EnlistedWrites writes, @Nullable String sql) {}

    private final Statement statement;
    private final Owner owner;
    private final LockWaits limits;
    private final ConnectionLockWait lockWait;
    private final int callsAtCreation;
    private final @Nullable StatementText prepared;

    private EnlistedStatement(Statement statement, Owner owner, LockWaits limits, ConnectionLockWait lockWait) {
        this.statement = statement;
        this.owner = owner;
        this.limits = limits;
        this.lockWait = lockWait;
        this.prepared = owner.sql() == null ? null : owner.writes().read(owner.sql());
        this.callsAtCreation = owner.writes().calleeWriteCount();
    }

    /** @param type the interface that the application asked for */
    static Object wrap(Class<?> type, Statement statement, Owner owner, LockWaits limits, ConnectionLockWait lockWait) {
        return Proxy.newProxyInstance(
                EnlistedStatement.class.getClassLoader(),
                new Class<?>[] {type},
                new EnlistedStatement(statement, owner, limits, lockWait));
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
        Object result = method.getName().startsWith("execute") ? execute(arguments, call) : call.run();
        if (method.getName().endsWith("UpdateCount")) {
            owner.writes().rowChanges().updateCountRead(result);
        }
        return method.getReturnType() == ResultSet.class ? ChildProxy.wrap(ResultSet.class, result, proxy) : result;
    }

    private @Nullable Object execute(@Nullable Object @Nullable [] arguments, Invocations.Call call) throws Throwable {
        if (owner.sql() != null && owner.writes().calleeWriteCount() != callsAtCreation) {
            owner.writes().beforeExecution(owner.sql());
        }
        StatementText text = arguments != null && arguments[0] instanceof String sql
                ? owner.writes().read(sql)
                : prepared;
        return limits.execute(lockWait, () -> owner.writes().execute(text, call));
    }
}
