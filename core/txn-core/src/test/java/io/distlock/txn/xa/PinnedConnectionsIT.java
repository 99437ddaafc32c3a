package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.engine.ProtocolProbe.Point;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With {@code pinGlobalTxToPhysicalConnection}, the drivers of MySQL and MariaDB send the commands of a branch over the connection that has
 * prepared it. PostgreSQL's driver ignores the option.
 */
@Tag("database")
class PinnedConnectionsIT extends XaDatabasesTests {

    @Test
    void phaseTwoLeavesTheNextUserOfTheConnectionAlone() throws Exception {
        databases.putProxyBeforeOrders(
                url -> url + (url.contains("?") ? "&" : "?") + "pinGlobalTxToPhysicalConnection=true");
        XaDatabase pinned = databases.orders();
        CompletableFuture<Connection> nextUser = new CompletableFuture<>();
        databases.at(Point.AFTER_DECISION, () -> nextUser.complete(insertWithoutCommit(pinned)));

        manager().begin();
        databases.insertInBoth(1);
        manager().commit();
        try (Connection connection = nextUser.join()) {
            connection.commit();
        }

        assertThat(pinned.count("id IN (1, 2)")).isEqualTo(2);
    }

    private static Connection insertWithoutCommit(XaDatabase database) {
        try {
            Connection connection = database.pool.getConnection();
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement()) {
                statement.execute("insert into entry (id) values (2)");
            }
            return connection;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
