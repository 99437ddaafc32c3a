package io.distlock.txn.xa;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * A result set or database metadata that leads back to the application's handle. Otherwise, it would expose the pooled connection, whose
 * statements are not tracked, and which returns to the pool when it is closed. Internal. As thread-safe as its target.
 */
public final class ChildProxy implements InvocationHandler {

    private final Object target;
    private final Object parent;

    private ChildProxy(Object target, Object parent) {
        this.target = target;
        this.parent = parent;
    }

    /** Wraps a result set with its statement as the parent, or metadata with its connection. */
    public static @Nullable Object wrap(Class<?> type, @Nullable Object target, Object parent) {
        return target == null
                ? null
                : Proxy.newProxyInstance(
                        ChildProxy.class.getClassLoader(), new Class<?>[] {type}, new ChildProxy(target, parent));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        return switch (method.getName()) {
            case "equals" -> arguments != null && proxy == arguments[0];
            case "getStatement", "getConnection" -> parent;
            default -> Invocations.forward(target, method, arguments);
        };
    }
}
