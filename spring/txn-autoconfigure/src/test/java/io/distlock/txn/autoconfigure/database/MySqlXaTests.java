package io.distlock.txn.autoconfigure.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;

class MySqlXaTests {

    @Test
    void nodeOfAGaleraClusterIsRefusedWithAWayOut() throws SQLException {
        Connection galera = server("MariaDB", "10.11.14-MariaDB", "ON");

        assertThatExceptionOfType(TransactionConfigurationException.class)
                .isThrownBy(() -> MySqlXa.require("orders", galera))
                .withMessageContaining("'orders' is a node of a Galera cluster")
                .satisfies(refused -> assertThat(refused.action()).contains("TCC participant"));
    }

    @Test
    void serverThatForgetsPreparedTransactionsIsRefused() throws SQLException {
        Connection old = server("MySQL", "5.5.5-10.4.34-MariaDB", "OFF");

        assertThatExceptionOfType(TransactionConfigurationException.class)
                .isThrownBy(() -> MySqlXa.require("orders", old))
                .withMessageContaining("MariaDB 10.4 is not supported");
    }

    @Test
    void othersAreWelcome() throws SQLException {
        Connection server = server("MySQL", "8.4.7", "OFF");

        assertThatCode(() -> MySqlXa.require("orders", server)).doesNotThrowAnyException();
    }

    @Test
    void transactionReplayIsReported() throws SQLException {
        Connection server = server("MariaDB", "10.11.14-MariaDB", "OFF");
        when(server.getMetaData().getURL()).thenReturn("jdbc:mariadb:sequential://a,b/orders?transactionReplay=true");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(
                        () -> MySqlXa.reportReplay("orders", server, ApplicationProblems.create(new MockEnvironment())))
                .withMessageContainingAll(DatabaseProblem.TRANSACTION_REPLAY.tag(), "'orders'");
    }

    private static Connection server(String product, String version, String variables) throws SQLException {
        Connection connection = mock(Connection.class, RETURNS_DEEP_STUBS);
        when(connection.getMetaData().getDatabaseProductName()).thenReturn(product);
        when(connection.getMetaData().getDatabaseProductVersion()).thenReturn(version);
        ResultSet row = connection.createStatement().executeQuery(anyString());
        when(row.next()).thenReturn(true);
        when(row.getString(2)).thenReturn(variables);
        return connection;
    }
}
