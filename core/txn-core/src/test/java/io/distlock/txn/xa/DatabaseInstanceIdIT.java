package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("database")
class DatabaseInstanceIdIT {

    @Test
    void servicesInDifferentSchemasShareNoDatabase() throws SQLException {
        try (DatabaseServer server = DatabaseServer.start();
                Connection order = server.dataSource().getConnection();
                Connection stock = server.dataSource().getConnection()) {
            assertThat(DatabaseInstanceId.of(stock)).isEqualTo(DatabaseInstanceId.of(order));

            stock.setAutoCommit(false); // a pooler keeps the schema only within a transaction
            if (DatabaseServer.isPostgres()) {
                stock.setSchema("information_schema");
            } else {
                stock.setCatalog("information_schema");
            }

            assertThat(DatabaseInstanceId.of(stock)).isNotEqualTo(DatabaseInstanceId.of(order));
        }
    }
}
