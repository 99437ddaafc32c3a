package io.distlock.txn.xa;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Forwards the calls of JDBC proxies. */
public final class Invocations {

    private Invocations() {}

    /** Throws what the target throws. */
    public static @Nullable Object forward(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /** A call of a JDBC method. */
    public interface Call {
        @Nullable
        Object run() throws Throwable;
    }
}
