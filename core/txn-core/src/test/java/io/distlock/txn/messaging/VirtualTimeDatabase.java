package io.distlock.txn.messaging;

import io.distlock.jdbc.SqlScript;
import io.distlock.simulation.VirtualTime;
import io.distlock.txn.tcc.LocalTransactions;
import io.distlock.txn.tcc.OutboxTable;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;

/** The branch table in a private H2 database whose clock is virtual. Any exception fails the simulation. Confined to one thread. */
final class VirtualTimeDatabase implements LocalTransactions, AutoCloseable {

    private static final Instant ORIGIN = Instant.parse("2020-01-01T00:00:00Z");

    private final VirtualTime time;
    private final Connection connection;

    VirtualTimeDatabase(VirtualTime time) throws SQLException {
        this.time = time;
        this.connection = withVirtualClock(DriverManager.getConnection("jdbc:h2:mem:;QUERY_CACHE_SIZE=64"));
        SqlScript.of(SqlScript.read(OutboxTable.class, "/io/distlock/txn/branch-h2.sql"))
                .run(connection);
    }

    @Override
    public <T> T inTransaction(LocalWork<T> work) throws Exception {
        try (PreparedStatement clock = connection.prepareStatement("SET @NOW = ?")) {
            clock.setObject(1, ORIGIN.plusNanos(time.nanoTime()));
            clock.execute();
            return work.run(connection);
        } catch (Exception e) {
            time.fail(e); // the relay would only log it
            throw e;
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }

    private static Connection withVirtualClock(Connection target) {
        return (Connection) Proxy.newProxyInstance(
                VirtualTimeDatabase.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("prepareStatement")) {
                        arguments[0] = ((String) arguments[0]).replace("CURRENT_TIMESTAMP", "@NOW");
                    }
                    return method.invoke(target, arguments);
                });
    }
}
