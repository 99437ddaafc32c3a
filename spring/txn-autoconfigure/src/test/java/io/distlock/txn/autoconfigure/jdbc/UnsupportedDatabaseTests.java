package io.distlock.txn.autoconfigure.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("slow")
class UnsupportedDatabaseTests {

    @Test
    void endsTheStartAndIsToldWhichAreSupported() throws SQLException {
        DataSource oracle = mock(DataSource.class, RETURNS_DEEP_STUBS);
        when(oracle.getConnection().getMetaData().getDatabaseProductName()).thenReturn("Oracle");

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionJdbcAutoConfiguration.class))
                .withBean(DataSource.class, () -> oracle)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                TransactionConfigurationException.class,
                                failure -> assertThat(failure.action()).contains("distlock.txn.log.type"))
                        .hasMessageContainingAll(
                                "Oracle is not supported", "PostgreSQL 12", "MySQL 8.0", "MariaDB 10.6"));
    }
}
