package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.jdbc.SqlScript;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.tcc.BranchTable;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.DatabaseRouting;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A DataSource that selects the schema of a tenant, with one URL for all of them. */
@Tag("database")
class TenantSchemaIT {

    private static final String POSTGRES = "io.distlock.devservers.DatabaseServer#isPostgres";
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private static final List<String> STOCKS = List.of("stock", "north.stock", "south.stock");

    private static DatabaseServer server;

    private volatile String defaultTenant = "";
    private volatile boolean available = true;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(TccDatabaseIT.CONFIGURATION)
            .withBean(DataSource.class, Tenants::new)
            .withBean(Stock.class)
            .withBean(StockWithIntent.class)
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    /** North has its own branch table. South and east have none. */
    @BeforeAll
    static void start() throws SQLException {
        // A pooler in transaction mode would pass the schema of one tenant on to other connections.
        server = DatabaseServer.isPooled() ? PostgresServer.start() : DatabaseServer.start();
        SqlScript table = SqlScript.of(
                SqlScript.read(BranchTable.class, "/io/distlock/txn/branch-%s.sql".formatted(server.platform())));
        try (Connection connection = server.dataSource().getConnection()) {
            SqlScript.of("CREATE SCHEMA north; CREATE SCHEMA south; CREATE SCHEMA east")
                    .run(connection);
            table.run(connection);
            for (String stock : STOCKS) {
                SqlScript.of("CREATE TABLE %1$s (free INT); INSERT INTO %1$s VALUES (10)".formatted(stock))
                        .run(connection);
            }
            select(connection, "north");
            table.run(connection);
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void reset() {
        STOCKS.forEach(stock -> new JdbcTemplate(server.dataSource()).update("UPDATE " + stock + " SET free = 10"));
        TENANT.remove();
    }

    @Test
    void tryInASchemaThatRecoveryDoesNotReadIsRejected() {
        runner.run(TenantSchemaIT::assertThatNorthIsRejected);
    }

    @Test
    void tryIsAlsoRejectedIfTheDatabaseWasUnavailableAtStartup() {
        available = false;
        runner.run(context -> {
            available = true;

            assertThatNorthIsRejected(context);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Stock.class, StockWithIntent.class})
    @EnabledIf(POSTGRES)
    void searchPathThatLeadsToTheSameBranchTableIsRejected(Class<? extends Steps> participant) {
        runner.run(context -> {
            TENANT.set("south");

            assertThatThrownBy(() ->
                            decline(context, () -> context.getBean(participant).take(null)))
                    .hasMessageContainingAll(TccProblem.OTHER_SCHEMA.tag(), "south", "DatabaseRouting");

            assertThat(free()).containsOnly(10);
        });
    }

    @Test
    @EnabledIf(POSTGRES)
    void tenantThatIsSecondOnTheSearchPathIsRejected() {
        defaultTenant = "east";
        runner.run(context -> {
            TENANT.set("east, south");

            assertThatThrownBy(() ->
                            decline(context, () -> context.getBean(Stock.class).take(null)))
                    .hasMessageContainingAll(TccProblem.OTHER_SCHEMA.tag(), "south");

            assertThat(free()).containsOnly(10);
        });
    }

    /** As an aspect does that runs inside the transaction. */
    @ParameterizedTest
    @CsvSource({"north, true", "north, false", "south, true", "south, false"})
    void tryThatSelectsASchemaItselfIsRejected(String tenant, boolean withSql) {
        runner.run(context -> {
            ConnectionCallback<String> selection = connection -> {
                if (withSql) {
                    select(connection, tenant);
                } else if (DatabaseServer.isPostgres()) {
                    connection.setSchema(tenant);
                } else {
                    connection.setCatalog(tenant);
                }
                return tenant;
            };
            Stock stock = context.getBean(Stock.class);
            stock.beforeTry(selection);

            assertThatThrownBy(() -> decline(context, () -> stock.take(null)))
                    .hasMessageContaining(DatabaseServer.isPostgres() ? TccProblem.OTHER_SCHEMA.tag() : "branch");

            assertThat(free()).containsOnly(10);
        });
    }

    @Test
    void tryInTheDefaultSchemaIsCancelledThere() {
        runner.run(context -> assertThatThrownBy(() ->
                        decline(context, () -> context.getBean(Stock.class).take(null)))
                .hasMessage("declined"));

        assertThat(free()).containsOnly(10);
    }

    /** South has no branch table, so on PostgreSQL it shares that of the default schema. */
    @ParameterizedTest
    @ValueSource(classes = {Stock.class, StockWithIntent.class})
    void anotherInstanceCancelsInTheSchemaOfTheTry(Class<? extends Steps> participant) {
        String tenant = DatabaseServer.isPostgres() ? "south" : "north";
        ApplicationContextRunner routed =
                runner.withBean(DatabaseRouting.class, () -> new Routing(List.of("", tenant)));
        routed.run(first -> {
            TENANT.set(tenant);
            assertThatThrownBy(() -> decline(first, () -> {
                        BranchId branch = first.getBean(participant).take(null);
                        assertThat(free()).containsOnlyOnce(9);
                        CompletableFuture.runAsync(() -> routed.run(second -> rollBack(second, branch)))
                                .join();
                        assertThat(free()).containsOnly(10);
                    }))
                    .hasMessage("declined");
        });

        assertThat(free()).containsOnly(10);
    }

    @Test
    void defaultRouteThatChangesItsSchemaIsRejected() throws SQLException {
        try (DefaultRouteDataSource pinned = new DefaultRouteDataSource(new Tenants(), "distlock_txn_branch")) {
            pinned.getConnection().close();
            defaultTenant = "north";

            assertThatThrownBy(pinned::getConnection).hasMessageContainingAll("north", "but distlock uses");
        }
    }

    private static void assertThatNorthIsRejected(ApplicationContext context) {
        TENANT.set("north");
        assertThatThrownBy(() ->
                        decline(context, () -> context.getBean(Stock.class).take(null)))
                .hasMessageContainingAll(TccProblem.OTHER_DATABASE.tag(), "north", "DatabaseRouting");
        assertThat(new JdbcTemplate(server.dataSource())
                        .queryForList("SELECT branch FROM north.distlock_txn_branch WHERE state = 'TRIED'"))
                .isEmpty();
    }

    private static void decline(ApplicationContext context, Runnable work) throws Exception {
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order").withTimeout(TestTimeout.NEVER), () -> {
                    work.run();
                    throw new IllegalStateException("declined");
                });
    }

    private static void rollBack(ApplicationContext instance, BranchId branch) throws Exception {
        TransactionParticipant participant = instance.getBean(TccBeans.class).participants().stream()
                .filter(one -> one.name().equals(branch.participant()))
                .findFirst()
                .orElseThrow();
        participant.rollback(branch);
    }

    private static List<Integer> free() {
        JdbcTemplate jdbc = new JdbcTemplate(server.dataSource());
        return STOCKS.stream()
                .map(stock -> Objects.requireNonNull(jdbc.queryForObject("SELECT free FROM " + stock, Integer.class)))
                .toList();
    }

    /** Uses SQL, which the drivers do not track. */
    private static void select(Connection connection, String tenant) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(
                    DatabaseServer.isPostgres() ? "SET search_path = %s, public".formatted(tenant) : "USE " + tenant);
        }
    }

    private final class Tenants extends DelegatingDataSource {

        Tenants() {
            super(server.dataSource());
        }

        @Override
        public Connection getConnection() throws SQLException {
            if (!available) {
                throw new SQLException("Connection refused", "08001");
            }
            Connection connection = super.getConnection();
            String tenant = TENANT.get() == null ? defaultTenant : TENANT.get();
            if (!tenant.isEmpty()) {
                select(connection, tenant);
            }
            return connection;
        }
    }

    private record Routing(Collection<String> all) implements DatabaseRouting {

        @Override
        public String current() {
            return TENANT.get();
        }

        @Override
        public <T> T within(String key, Callable<T> work) throws Exception {
            String before = TENANT.get();
            TENANT.set(key);
            try {
                return work.call();
            } finally {
                TENANT.set(before);
            }
        }
    }

    abstract static class Steps {

        private final JdbcTemplate jdbc;
        private volatile ConnectionCallback<String> beforeTry = connection -> "";

        Steps(DataSource dataSource) {
            this.jdbc = new JdbcTemplate(dataSource);
        }

        void beforeTry(ConnectionCallback<String> action) {
            beforeTry = action;
        }

        @Try
        public BranchId take(@Nullable BranchId branch) {
            jdbc.execute(beforeTry);
            jdbc.update("UPDATE stock SET free = free - 1");
            return Objects.requireNonNull(branch);
        }

        @Confirm
        public void ship() {}

        @Cancel
        public void putBack() {
            jdbc.update("UPDATE stock SET free = free + 1");
        }
    }

    @TccParticipant("stock")
    static class Stock extends Steps {

        Stock(DataSource dataSource) {
            super(dataSource);
        }
    }

    /** Its SQL stands for an external effect, so it does not join the transaction. */
    @TccParticipant(name = "intent", fence = Fence.INTENT)
    static class StockWithIntent extends Steps {

        StockWithIntent(DataSource dataSource) {
            super(dataSource);
        }
    }
}
