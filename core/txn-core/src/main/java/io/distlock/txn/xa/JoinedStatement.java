package io.distlock.txn.xa;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Passes each execution of a statement, with its effect, to the handle that created it. As thread-safe as the statement. */
final class JoinedStatement implements InvocationHandler {

    /** Runs the execution of a statement. */
    interface Runner {
        @Nullable
        Object run(SqlEffect effect, Invocations.Call execution) throws Throwable;
    }

    private final Statement statement;
    private final SqlEffect created;
    private final Connection handle;
    private final Runner runner;

    private SqlEffect batch = SqlEffect.READ;

    private JoinedStatement(Statement statement, SqlEffect created, Connection handle, Runner runner) {
        this.statement = statement;
        this.created = created;
        this.handle = handle;
        this.runner = runner;
    }

    /** @param type the interface that the application asked for */
    static Object wrap(Class<?> type, Statement statement, SqlEffect created, Connection handle, Runner runner) {
        return Proxy.newProxyInstance(
                JoinedStatement.class.getClassLoader(),
                new Class<?>[] {type},
                new JoinedStatement(statement, created, handle, runner));
    }

    /** The least effect of the statement that a method of {@link Connection} creates. An updatable result set can write. */
    static SqlEffect effectOf(Method creator, @Nullable Object @Nullable [] arguments) {
        if (arguments == null) {
            return SqlEffect.READ;
        }
        int concurrency = creator.getName().equals("createStatement") ? 1 : 2;
        boolean isUpdatable =
                arguments.length > concurrency && Objects.equals(arguments[concurrency], ResultSet.CONCUR_UPDATABLE);
        return effectOfText(arguments).and(isUpdatable ? SqlEffect.UNKNOWN : SqlEffect.READ);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        if (name.equals("equals")) {
            return arguments != null && proxy == arguments[0];
        }
        if (name.equals("getConnection")) {
            return handle;
        }
        if (name.equals("addBatch")) {
            batch = batch.and(effectOfText(arguments));
        }
        if (!name.startsWith("execute")) {
            return Invocations.forward(statement, method, arguments);
        }
        SqlEffect effect = created.and(name.endsWith("Batch") ? batch : effectOfText(arguments));
        return runner.run(effect, () -> Invocations.forward(statement, method, arguments));
    }

    private static SqlEffect effectOfText(@Nullable Object @Nullable [] arguments) {
        return arguments != null && arguments[0] instanceof String sql ? SqlEffect.of(sql) : SqlEffect.READ;
    }
}
