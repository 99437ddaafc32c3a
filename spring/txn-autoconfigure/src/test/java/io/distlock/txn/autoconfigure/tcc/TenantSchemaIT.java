package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.PostgresServer;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.jdbc.SqlScript;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.tcc.BranchTable;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.DatabaseRouting;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A DataSource that selects the schema of a tenant, with one URL for all of them. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class TenantSchemaIT {

    private static final String POSTGRES = "io.distlock.devservers.DatabaseServer#isPostgres";
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private static DatabaseServer server;

    private volatile String defaultTenant = "";
    private volatile boolean available = true;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems");
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(TccDatabaseIT.CONFIGURATION)
            .withBean(DataSource.class, Tenants::new)
            .withBean(Stock.class)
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
        TENANT.remove();
        logger.setLevel(null);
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

    /** The same happens if a role has a schema of its own. */
    @Test
    @EnabledIf(POSTGRES)
    void searchPathThatLeadsToTheSameTableIsAcceptedWithAWarning(CapturedOutput output) {
        logger.setLevel(Level.WARN);

        runner.run(context -> assertThat(order(context, "south")).isEqualTo("taken"));

        assertThat(output).containsOnlyOnce(TccProblem.OTHER_SCHEMA.tag());
    }

    @Test
    void databaseRoutingAllowsATablePerSchema(CapturedOutput output) {
        logger.setLevel(Level.WARN);
        runner.withBean(DatabaseRouting.class, () -> new Routing(List.of("", "north")))
                .run(context -> assertThat(order(context, "north")).isEqualTo("taken"));

        assertThat(output).doesNotContain(TccProblem.SHARED_BRANCH_TABLE.tag());
    }

    @Test
    @EnabledIf(POSTGRES)
    void routedSchemasThatShareABranchTableAreReported(CapturedOutput output) {
        logger.setLevel(Level.WARN);
        runner.withBean(DatabaseRouting.class, () -> new Routing(List.of("south", "east")))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains(TccProblem.SHARED_BRANCH_TABLE.tag(), "'south' and 'east'");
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
        assertThatThrownBy(() -> order(context, "north"))
                .hasMessageContainingAll(TccProblem.OTHER_DATABASE.tag(), "north", "DatabaseRouting");
        assertThat(new JdbcTemplate(server.dataSource())
                        .queryForList("SELECT branch FROM north.distlock_txn_branch WHERE state = 'TRIED'"))
                .isEmpty();
    }

    private static String order(ApplicationContext context, String tenant) throws Exception {
        TENANT.set(tenant);
        return context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order"), context.getBean(Stock.class)::take);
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

    @TccParticipant("stock")
    static class Stock {

        @Try(compensating = true)
        public String take() {
            return "taken";
        }

        @Cancel
        public void putBack() {}
    }
}
