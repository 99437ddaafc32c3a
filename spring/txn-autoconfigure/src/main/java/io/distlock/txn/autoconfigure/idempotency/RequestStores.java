package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.jdbc.SqlFailure;
import io.distlock.jdbc.UnsupportedDatabaseException;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.jdbc.DatabaseInitializers;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.spring.jdbc.SchemaMode;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.database.TableSetup;
import io.distlock.txn.idempotency.RequestTable;
import io.distlock.txn.tcc.DatabaseRouting;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/** Prepares the request table of each database that idempotent methods use. Thread-safe. */
final class RequestStores implements AutoCloseable {

    private static final Log logger = LogFactory.getLog(RequestStores.class);

    private final IdempotencyProperties properties;
    private final ConfigurableListableBeanFactory beans;
    private final SchemaInitialization initialization;
    private final RequestCleaner cleaner;
    private final Map<DataSource, RequestStore> stores = new ConcurrentHashMap<>();

    RequestStores(IdempotencyProperties properties, ConfigurableListableBeanFactory beans, Environment environment) {
        this.properties = properties;
        this.beans = beans;
        this.initialization = SchemaMode.of(environment, SchemaInitialization.EMBEDDED);
        this.cleaner = new RequestCleaner(properties.retention());
    }

    RequestStore of(DataSource dataSource) {
        RequestStore known = stores.get(dataSource);
        if (known != null) {
            return known;
        }
        DatabaseInitializers.run(beans);
        prepare(dataSource);
        DatabaseRouting routing = beans.getBeanProvider(DatabaseRouting.class).getIfAvailable();
        boolean isRouter = DataSourceKind.of(dataSource) == DataSourceKind.ROUTING;
        RequestStore store = new RequestStore(dataSource, properties, routing == null && !isRouter);
        if (stores.putIfAbsent(dataSource, store) == null) {
            if (routing == null && isRouter) {
                ApplicationProblems.of(beans).report(IdempotencyProblem.UNLISTED_DATABASES);
            }
            if (DataSourceKind.routesLazily(dataSource)) {
                ApplicationProblems.of(beans).report(IdempotencyProblem.LAZY_ROUTING);
            }
            cleaner.add(dataSource, routing);
        }
        return store;
    }

    @Override
    public void close() {
        cleaner.close();
    }

    /** The first call can precede the end of startup, and its transaction must not contain DDL. A database that is down only warns. */
    private void prepare(DataSource dataSource) {
        try (DefaultRouteDataSource outside = new DefaultRouteDataSource(dataSource);
                Connection connection = outside.getConnection()) {
            RequestTable table = new RequestTable(connection);
            if (TableSetup.isWanted(initialization, outside)) {
                create(table);
            }
            requireReadable(table);
        } catch (UnsupportedDatabaseException e) {
            throw new ConfigurationException(
                    "@Idempotent cannot record requests: " + e.getMessage(), "Use one of these databases.");
        } catch (SQLException | IllegalStateException e) {
            logger.warn("Table distlock_txn_request was neither created nor checked: " + e.getMessage());
        }
    }

    private static void create(RequestTable table) {
        try {
            table.create();
        } catch (SQLException e) {
            throw new ConfigurationException(
                    "Table distlock_txn_request cannot be created: " + e.getMessage(),
                    "Let the user of the DataSource create tables, or run %s in a migration and set distlock.initialize-schema=never."
                            .formatted(table.script()));
        }
    }

    private static void requireReadable(RequestTable table) throws SQLException {
        try {
            table.requireReadable();
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.CONNECTION) {
                throw e;
            }
            throw new ConfigurationException(
                    "@Idempotent needs the table distlock_txn_request, which cannot be read: " + e.getMessage(),
                    ("Set distlock.initialize-schema=always, or have Flyway or Liquibase run %s from the jar of txn-core. If the"
                                    + " table exists, grant the user of the DataSource privileges on it.")
                            .formatted(table.script()));
        }
    }
}
