package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.DriverConnection;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a pool whose connections hide those of the driver, as ShardingSphere-JDBC's do. */
final class WrapperCheck {

    private static final Logger log = LoggerFactory.getLogger(WrapperCheck.class);

    private WrapperCheck() {}

    /** Fails on PostgreSQL, whose branches need the driver's API. Other databases take XA statements through a wrapper of one session. */
    static void run(JoinedDatabase database, Problems problems) {
        Optional<String> wrapper;
        String product;
        boolean isPostgres;
        try (Connection connection = database.target().getConnection()) {
            wrapper = DriverConnection.hiddenBy(connection);
            product = DatabaseProduct.nameOf(connection);
            isPostgres = DatabaseProduct.POSTGRESQL.isBehind(connection);
        } catch (SQLException | RuntimeException e) {
            log.debug("DataSource '{}' was not checked for wrappers", database.name(), e); // XaServerChecks reports it
            return;
        }
        if (wrapper.isEmpty()) {
            return;
        }
        String problem = "DataSource '%s' uses the unsupported wrapper %s, which hides the connection of the %s driver"
                .formatted(database.name(), wrapper.get(), product);
        String action = ("Set distlock.txn.xa.non-xa-data-sources=%s, so that its work commits independently, and point"
                        + " distlock.txn.log.jdbc.url directly at one database. For work that must roll back, declare a plain pool for"
                        + " each database, behind an AbstractRoutingDataSource if needed. A wrapper of a single connection only has"
                        + " to delegate isWrapperFor and unwrap.")
                .formatted(database.name());
        if (isPostgres) {
            throw new TransactionConfigurationException(problem, action);
        }
        problems.report(JoinedProblem.UNSUPPORTED_WRAPPER, problem, action);
    }
}
