package io.distlock.txn.autoconfigure.jdbc;

import io.distlock.concurrent.Waits;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.spring.jdbc.ReservedPool;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.autoconfigure.DecisionLogFactory;
import io.distlock.txn.autoconfigure.DecisionLogFactory.Created;
import io.distlock.txn.autoconfigure.MissingTables;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.StartupRecovery;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.database.TableSetup;
import io.distlock.txn.log.jdbc.DecisionLogSchema;
import io.distlock.txn.log.jdbc.JdbcDecisionLog;
import io.distlock.txn.log.jdbc.JdbcDecisionLogOptions;
import io.distlock.txn.log.jdbc.LogPlacement;
import io.distlock.txn.remote.ServiceLogIds;
import io.distlock.txn.spi.DecisionLog;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * Makes logs in a database of the application. Thread-safe.
 *
 * @param owner the name of this service if the log is its own
 * @param initialization of its tables
 * @param inUse receives the database of each log
 */
record JdbcDecisionLogFactory(
        LogDataSources dataSources,
        JdbcDecisionLogOptions options,
        Optional<String> owner,
        SchemaInitialization initialization,
        Consumer<DataSource> inUse)
        implements DecisionLogFactory, StartupRecovery.LogFactory {

    @Override
    public String type() {
        return "jdbc";
    }

    @Override
    public boolean isConfigured() {
        return dataSources.isClear();
    }

    @Override
    public void validate() {
        dataSources.validate();
    }

    @Override
    public Created create(String process, ScheduledExecutorService timer) {
        DataSource dataSource = dataSources.prepare(true);
        Optional<ReservedPool> reserved = owner.flatMap(service -> dataSources.reserve(dataSource, options));
        Created opened = open(process, dataSource, reserved);
        DecisionLog log = opened.log();
        Runnable close = opened.close();
        String place = "a database that is not available yet";
        // The calling thread may have selected a tenant.
        try (DefaultRouteDataSource database = new DefaultRouteDataSource(dataSource)) {
            if (TableSetup.isWanted(initialization, database)) {
                DecisionLogSchema.create(database, options.tablePrefix());
            }
            Waits.join(log.ping());
            if (owner.isPresent()) {
                Waits.join(log.incarnation()); // checks the id
            }
            place = product(database);
        } catch (CompletionException | DecisionLogException e) {
            startupFailure(dataSource, e).ifPresent(failure -> {
                close.run();
                throw failure;
            });
        }
        if (reserved.isEmpty()) {
            inUse.accept(dataSource);
        }
        return new Created(log, close, place);
    }

    @Override
    public Created open(String process) {
        DataSource dataSource = dataSources.prepare(false);
        // Using the pool itself would start it, and later beans could not configure it.
        // An unknown wrapper may select the schema of a shared log, so it is not bypassed.
        boolean copies = owner.isPresent() || DataSourceKind.of(dataSource) == DataSourceKind.FIXED;
        return open(process, dataSource, copies ? dataSources.copy(dataSource, options) : Optional.empty());
    }

    private Created open(String process, DataSource dataSource, Optional<ReservedPool> reserved) {
        DataSource home = dataSources.forLog(dataSource);
        JdbcDecisionLog log = new LogPlacement(
                        home,
                        reserved.map(ReservedPool::dataSource).orElse(home),
                        owner.map(ServiceLogIds::prefixOf).orElse(""))
                .open(process, options);
        return new Created(log, () -> {
            log.close();
            reserved.ifPresent(ReservedPool::close);
        });
    }

    private static String product(DataSource dataSource) {
        try (Connection connection = dataSource.getConnection()) {
            DatabaseMetaData database = connection.getMetaData();
            return DatabaseProduct.nameOf(connection) + " " + database.getDatabaseProductVersion();
        } catch (SQLException e) {
            return "an unidentified database";
        }
    }

    /** A database that does not answer may come back; one that has no such tables will not get them by itself. */
    private Optional<RuntimeException> startupFailure(DataSource dataSource, RuntimeException failure) {
        if (failure.getCause() instanceof LogPlacement.OtherServiceException other) {
            return Optional.of(
                    new TransactionConfigurationException(
                            String.valueOf(other.getMessage()),
                            "If the service was renamed, set distlock.txn.http.service to its former name. If services share this database, give each its own distlock.txn.log.jdbc.table-prefix."));
        }
        String what = "The tables %s... of the decision log 'jdbc' cannot be read".formatted(options.tablePrefix())
                + (owner.isPresent() ? " (in the script, replace the prefix distlock_txn_ with this one)" : "");
        return MissingTables.in(failure, what, dataSource)
                .map(RuntimeException.class::cast)
                .or(() -> Optional.of(failure).filter(DecisionLogException.class::isInstance));
    }
}
