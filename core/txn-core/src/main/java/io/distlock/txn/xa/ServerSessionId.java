package io.distlock.txn.xa;

import io.distlock.jdbc.DriverConnection;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the server's session behind a MySQL or MariaDB connection, without a round trip. With a failover URL, their drivers replace a
 * lost session and keep the connection open. As thread-safe as the connection.
 */
final class ServerSessionId {

    private static final ClassValue<Optional<Method>> GETTERS = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> driver) {
            return Stream.of(driver.getMethods())
                    .filter(method -> method.getName().equals("getThreadId")
                            || method.getName().equals("getId"))
                    .filter(method -> method.getParameterCount() == 0 && method.getReturnType() == long.class)
                    .filter(Method::trySetAccessible)
                    .findFirst();
        }
    };

    private final Connection driver;
    private final @Nullable Object first;

    ServerSessionId(Connection pooled) throws SQLException {
        this.driver = DriverConnection.of(pooled);
        this.first = current();
    }

    /** Always false for other drivers. */
    boolean hasChanged() {
        return first != null && !first.equals(current());
    }

    private @Nullable Object current() {
        Method getter = GETTERS.get(driver.getClass()).orElse(null);
        try {
            return getter == null ? null : getter.invoke(driver);
        } catch (ReflectiveOperationException closed) {
            return null;
        }
    }
}
