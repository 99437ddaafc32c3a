package io.distlock.lock.interceptor.session;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.hibernate.LockMode;
import org.hibernate.ScrollableResults;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.query.spi.QueryParameterBindings;
import org.hibernate.sql.ast.tree.expression.JdbcParameter;
import org.hibernate.sql.exec.internal.BaseExecutionContext;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.exec.spi.JdbcParameterBinding;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.hibernate.sql.results.spi.ManagedResultConsumer;
import org.hibernate.sql.results.spi.RowTransformer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** One execution of a select in a session that has state. Confined to one thread. */
final class Select {

    private final LockedSession state;
    private final Call call;
    private final Fetches fetches;
    private final boolean isNative;

    /** A call of Hibernate's executor, whose arguments begin with the select, and have the context between the parameters and the row transformer. */
    @SuppressWarnings("ArrayRecordComponent")
    record Call(Object executor, Method method, Object[] arguments, int contextAt) {

        ExecutionContext context() {
            return (ExecutionContext) arguments[contextAt];
        }
    }

    Select(LockedSession state, Call call, Fetches fetches, boolean isNative) {
        this.state = state;
        this.call = call;
        this.fetches = isNative || fetches.restricted().isEmpty() ? fetches : fetches.by(textAndParameters(call));
        this.isNative = isNative;
    }

    Fetches fetches() {
        return fetches;
    }

    boolean isNative() {
        return isNative;
    }

    @Nullable
    Object run() throws Throwable {
        List<PersistentCollection<?>> unfilled = state.origins().beforeSelect(fetches);
        List<Object> rowsRead = new ArrayList<>();
        Object result = load(call.executor(), call.method(), collectingUnreturned(rowsRead));
        if (result instanceof ScrollableResults<?> rows) {
            return reading(rows, state.origins().watch(unfilled, fetches));
        }
        if (!fetches.restricted().isEmpty()) {
            // A lock mode can increment versions.
            if (!isNative && call.context().getQueryOptions().getLockOptions().getLockMode() == LockMode.NONE) {
                state.refill(this);
            }
            state.origins().restrictFilled(unfilled, fetches);
        }
        state.read(rowsRead.isEmpty() ? result : rowsRead, fetches.depth());
        return result;
    }

    /** Runs it again in another session. */
    void runIn(SessionImplementor other) {
        ExecutionContext original = call.context();
        Object[] arguments = call.arguments().clone();
        arguments[call.contextAt()] = new BaseExecutionContext(other) {
            @Override
            public QueryOptions getQueryOptions() {
                return original.getQueryOptions();
            }

            @Override
            public QueryParameterBindings getQueryParameterBindings() {
                return original.getQueryParameterBindings();
            }
        };
        ReflectionUtils.invokeMethod(call.method(), call.executor(), arguments);
    }

    /** A load of several keys returns nothing, and leaves its rows in the session. */
    private Object[] collectingUnreturned(List<Object> rows) {
        if (!state.hasHoldings() || !Arrays.asList(call.arguments()).contains(ManagedResultConsumer.INSTANCE)) {
            return call.arguments();
        }
        Object[] arguments = call.arguments().clone();
        if (arguments[call.contextAt() + 1] instanceof RowTransformer<?> transformer) {
            arguments[call.contextAt() + 1] = (RowTransformer<Object>) row -> {
                rows.addAll(Arrays.asList(row));
                return transformer.transformRow(row);
            };
        }
        return arguments;
    }

    private Object reading(ScrollableResults<?> rows, Runnable closed) {
        return SelectInterceptor.proxy(rows, (proxy, method, arguments) -> {
            Object row = load(rows, method, arguments);
            if (method.getName().equals("get")) {
                state.read(row, fetches.depth());
            } else if (method.getName().equals("close")) {
                closed.run();
            }
            return row;
        });
    }

    private @Nullable Object load(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        Select outer = state.setRunning(this);
        try {
            return SelectInterceptor.proceed(target, method, arguments);
        } finally {
            state.setRunning(outer);
        }
    }

    private static List<@Nullable Object> textAndParameters(Call call) {
        JdbcOperation select = (JdbcOperation) call.arguments()[0];
        var parameters = (JdbcParameterBindings) call.arguments()[call.contextAt() - 1];
        List<@Nullable Object> all = new ArrayList<>(List.of(select.getSqlString()));
        for (Object binder : select.getParameterBinders()) {
            JdbcParameterBinding binding = binder instanceof JdbcParameter each ? parameters.getBinding(each) : null;
            all.add(binding == null ? binder : binding.getBindValue());
        }
        return all;
    }
}
