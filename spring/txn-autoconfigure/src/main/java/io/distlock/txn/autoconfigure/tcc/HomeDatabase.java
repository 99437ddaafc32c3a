package io.distlock.txn.autoconfigure.tcc;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.jdbc.DatabaseLocation;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.tcc.LocalTransactionException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * The database that a thread gets without a tenant or other state of a caller. Confirm, cancel and recovery run on such threads, so they
 * would never find a branch that is recorded elsewhere, or would change another tenant's data. Thread-safe.
 */
final class HomeDatabase {

    private static final Logger log = LoggerFactory.getLogger(HomeDatabase.class);

    private final String manager;
    private final DataSource dataSource;
    private final AtomicReference<@Nullable Locations> home = new AtomicReference<>();
    private final Problems problems;
    private final Supplier<List<Object>> tenants;
    private volatile @Nullable List<Object> homeTenants;

    /** The setting and its existing schemas. Each can differ for the same tenant: through another spelling, or a schema that is created later. */
    private record SearchPath(String setting, String schemas) {}

    /** @param searchPath has empty parts unless the database is PostgreSQL */
    private record Locations(DatabaseLocation current, DatabaseLocation branchTable, SearchPath searchPath) {}

    private HomeDatabase(String manager, DataSource dataSource, Supplier<List<Object>> tenants, Problems problems) {
        this.tenants = tenants;
        this.problems = problems;
        this.manager = manager;
        this.dataSource = dataSource;
    }

    /**
     * Locates the database now if it is available, and otherwise with its first use.
     *
     * @param tenants returns the tenants that an ORM selects for the calling thread
     * @throws TransactionConfigurationException if the DataSource has no database for such a thread
     */
    static HomeDatabase of(String manager, DataSource dataSource, Supplier<List<Object>> tenants, Problems problems) {
        HomeDatabase database = new HomeDatabase(manager, dataSource, tenants, problems);
        try {
            database.locate();
        } catch (LocalTransactionException e) {
            if (NestedExceptionUtils.getRootCause(e) instanceof IllegalStateException none) {
                throw new TransactionConfigurationException(
                        "Confirm and cancel would have no database: the DataSource of '%s' has none for threads without a caller: %s"
                                .formatted(manager, none.getMessage()),
                        database.advice());
            }
            log.debug("The database of '{}' does not respond yet", manager, e);
        }
        return database;
    }

    /** Borrows a connection unless the location is known. Call it before taking one, so that a full pool cannot deadlock. */
    void locate() {
        if (home.get() != null) {
            return;
        }
        try (DefaultRouteDataSource defaultRoute = new DefaultRouteDataSource(dataSource);
                Connection connection = defaultRoute.getConnection()) {
            home.compareAndSet(
                    null,
                    new Locations(
                            DatabaseLocation.of(connection),
                            DatabaseLocation.of(connection, BranchSchema.TABLE),
                            searchPathOf(connection)));
        } catch (SQLException e) {
            throw new LocalTransactionException(
                    "The default database of '%s' is unavailable: %s".formatted(manager, e.getMessage()), e);
        }
    }

    /** Rejects a connection that uses another branch table or schema. Requires {@link #locate}. */
    void require(Connection connection, DatabaseLocation current) throws SQLException {
        Locations expected = Objects.requireNonNull(home.get());
        if (current.equals(expected.current())) {
            return;
        }
        if (!DatabaseLocation.of(connection, BranchSchema.TABLE).equals(expected.branchTable())) {
            throw TccProblem.OTHER_DATABASE.rejection(
                    IllegalStateException::new, current, expected.current(), advice());
        }
        reportOther(current, expected.current());
    }

    /** Also finds a tenant that is not first on the path, or that the try has selected itself. Requires {@link #locate}. */
    void requireSearchPath(Connection connection) throws SQLException {
        SearchPath expected = Objects.requireNonNull(home.get()).searchPath();
        SearchPath current = searchPathOf(connection);
        if (!current.schemas().equals(expected.schemas()) && !current.setting().equals(expected.setting())) {
            reportOther("the search path " + current.schemas(), expected.schemas());
        }
    }

    /** Rejects a thread for which an ORM selects another tenant. */
    void requireTenant() {
        List<Object> current = tenants.get();
        if (current.isEmpty()) {
            return;
        }
        List<Object> expected = homeTenants;
        if (expected == null) {
            ThreadFactory threads =
                    DaemonThreads.named("distlock-default-tenant").withoutThreadLocals();
            Executor plainThread = task -> threads.newThread(task).start();
            expected = Waits.join(CompletableFuture.supplyAsync(tenants, plainThread));
            homeTenants = expected;
        }
        if (!current.equals(expected)) {
            reportOther("Hibernate's tenant " + current, expected);
        }
    }

    private void reportOther(Object current, Object expected) {
        problems.report(TccProblem.OTHER_SCHEMA, new Detail(current), expected, advice());
    }

    private static SearchPath searchPathOf(Connection connection) throws SQLException {
        if (DatabaseProduct.of(connection) != DatabaseProduct.POSTGRESQL) {
            return new SearchPath("", "");
        }
        // The role is part of the setting, because "$user" in it names another schema after SET ROLE.
        try (PreparedStatement select = connection.prepareStatement(
                        "SELECT current_user || ' ' || current_setting('search_path'), current_schemas(false)");
                ResultSet row = select.executeQuery()) {
            return row.next() ? new SearchPath(row.getString(1), row.getString(2)) : new SearchPath("", "");
        }
    }

    private String advice() {
        return "Define a bean of io.distlock.txn.tcc.DatabaseRouting that routes them there; or a transaction manager with one"
                + " database, and name it in distlock.txn.tcc.transaction-manager instead of '%s'.".formatted(manager);
    }
}
