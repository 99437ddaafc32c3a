package io.distlock.txn.xa.joined;

import io.distlock.txn.xa.Invocations;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * A result set or database metadata that leads back to its {@link JoinedHandle}. Otherwise, it would expose the pooled connection, and
 * closing that would return it to the pool inside a branch. As thread-safe as its target.
 */
final class JoinedChild implements InvocationHandler {

    private final Object target;
    private final Object parent;

    private JoinedChild(Object target, Object parent) {
        this.target = target;
        this.parent = parent;
    }

    /** @param parent the statement of a result set, or the connection of metadata */
    static @Nullable Object wrap(Class<?> type, @Nullable Object target, Object parent) {
        return target == null
                ? null
                : Proxy.newProxyInstance(
                        JoinedChild.class.getClassLoader(), new Class<?>[] {type}, new JoinedChild(target, parent));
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
