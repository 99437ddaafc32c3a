package io.distlock.neighbours.differential;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.logging.Logger;

/** Records what a thread asks of the real driver, below every pool and proxy. */
public final class RecordingDriver implements Driver {

    /** Each connection unwraps to this. */
    record Physical(Connection connection) {}

    /** Pools call these to validate a connection, depending on the time. */
    private static final Set<String> IGNORED =
            Set.of("isValid", "isClosed", "getNetworkTimeout", "setNetworkTimeout", "hashCode", "equals", "toString");

    private static final ThreadLocal<List<String>> CALLS = new ThreadLocal<>();

    /** Returns the calls of connection methods, and the executions of statements. */
    static List<String> callsOf(Runnable work) {
        List<String> calls = new ArrayList<>();
        CALLS.set(calls);
        try {
            work.run();
            return calls;
        } finally {
            CALLS.remove();
        }
    }

    @Override
    public Connection connect(String url, Properties properties) throws SQLException {
        return (Connection) recording(Connection.class, DriverManager.getConnection(url, properties));
    }

    private static Object recording(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                RecordingDriver.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> invoke(target, method, arguments));
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        Object first = arguments == null ? null : arguments[0];
        if (Physical.class.equals(first)) {
            return name.equals("unwrap") ? new Physical((Connection) target) : true;
        }
        boolean matters = target instanceof Connection ? !IGNORED.contains(name) : name.startsWith("execute");
        if (matters && CALLS.get() != null) {
            boolean isValue = first instanceof String || first instanceof Boolean || first instanceof Integer;
            CALLS.get().add(isValue ? name + " " + first : name);
        }
        try {
            Object result = method.invoke(target, arguments);
            return Statement.class.isAssignableFrom(method.getReturnType())
                    ? recording(method.getReturnType(), result)
                    : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    @Override
    public boolean acceptsURL(String url) {
        return true;
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties properties) {
        return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
        return 1;
    }

    @Override
    public int getMinorVersion() {
        return 0;
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }
}
