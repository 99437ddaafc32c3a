package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import io.distlock.devservers.DatabaseServer;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Steps on PostgreSQL, whose row is written together with a mark, under other privileges, wrappers and driver settings. */
class MarkedStepsIT {

    private static DatabaseServer server;

    private final FakeCoordinator coordinator = new FakeCoordinator();
    private final BranchId branch = new BranchId(
            new TransactionId("00000000000000c0", "00000000000000c1", 1), "1", LedgerInDatabase.PARTICIPANT);
    private final String name = "marked_" + UUID.randomUUID().toString().replace("-", "");
    private BranchDatabase database;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createDatabase() throws Exception {
        server.createDatabase(name);
        database = BranchDatabase.create(dataSource("postgres"), "postgresql");
    }

    @Test
    void tryWorksWithoutThePrivilegeForSetConfig() throws Exception {
        attempt(bean(withoutSetConfig()));

        assertThat(database.stepsOf("entry")).containsExactly("try");
        assertThat(database.stateOf(branch)).contains(BranchState.TRIED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"confirm", "cancel"})
    void branchOfAnotherInstanceEndsWithoutThePrivilegeForSetConfig(String step) throws Exception {
        attempt(bean(database.dataSource()));
        TransactionParticipant participant =
                bean(withoutSetConfig()).participants().get(0);

        if (step.equals("confirm")) {
            participant.commit(branch);
        } else {
            participant.rollback(branch);
        }

        assertThat(database.stepsOf("entry")).containsExactly("try", step);
    }

    @Test
    void rowIsWrittenWhereAWrapperSendsTheStatements() throws Exception {
        database.execute(
                "CREATE SCHEMA copy; CREATE TABLE copy.distlock_txn_branch (LIKE distlock_txn_branch INCLUDING ALL)");
        TccBean bean = bean(withBranchTableIn("copy"));
        TransactionParticipant participant = bean.participants().get(0);

        attempt(bean);

        assertThat(participant.inDoubt(10)).extracting(InDoubtBranch::branch).containsExactly(branch);
        assertThat(database.stateOf(branch)).isEmpty();
    }

    @Test
    void stepsPassDruidsWallFilter() throws Exception {
        try (DruidDataSource pool = new DruidDataSource()) {
            pool.setUrl(server.jdbcUrl(name));
            pool.setUsername("postgres");
            pool.setFilters("stat,wall");
            TccBean bean = bean(pool);

            attempt(bean);
            bean.participants().get(0).commit(branch);

            assertThat(database.stepsOf("entry")).containsExactly("try", "confirm");
            assertThat(pool.unwrap(WallFilter.class).getProvider().getViolationCount())
                    .isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ROLLBACK AND CHAIN, extended, never",
        "ROLLBACK; BEGIN, extended, never",
        "ROLLBACK; BEGIN, simple, never",
        "ROLLBACK AND CHAIN, extended, always",
        "ROLLBACK; BEGIN; SET TRANSACTION READ ONLY, extended, conservative"
    })
    void tryThatBeginsAnotherTransactionFails(String sql, String queryMode, String autosave) throws Exception {
        PGSimpleDataSource dataSource = dataSource("postgres");
        dataSource.setProperty("preferQueryMode", queryMode);
        dataSource.setProperty("autosave", autosave);
        JdbcLocalTransactions transactions = new JdbcLocalTransactions(dataSource);
        TccBean bean = bean(transactions, step -> execute(transactions.connection(), sql));

        assertThatException().isThrownBy(() -> attempt(bean)).withMessageContaining("ended the local transaction");

        assertThat(database.stateOf(branch)).isEmpty();
    }

    private DataSource withoutSetConfig() throws SQLException {
        database.execute("CREATE ROLE %s LOGIN".formatted(name));
        database.execute("GRANT ALL ON ALL TABLES IN SCHEMA public TO " + name);
        database.execute("GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO " + name);
        database.execute("REVOKE EXECUTE ON FUNCTION set_config(text, text, boolean) FROM PUBLIC");
        return dataSource(name);
    }

    /** Rewrites statements as a query transformer of datasource-proxy does, and lets {@code unwrap} pass. */
    private DataSource withBranchTableIn(String schema) {
        return proxy(DataSource.class, (method, arguments) -> {
            Object result = method.invoke(database.dataSource(), arguments);
            return result instanceof Connection connection ? withBranchTableIn(schema, connection) : result;
        });
    }

    private static Connection withBranchTableIn(String schema, Connection connection) {
        return proxy(Connection.class, (method, arguments) -> {
            if (method.getName().equals("prepareStatement")) {
                arguments[0] = arguments[0].toString().replace(OutboxTable.NAME, schema + "." + OutboxTable.NAME);
            }
            return method.invoke(connection, arguments);
        });
    }

    private interface Handler {

        Object invoke(Method method, Object[] arguments) throws ReflectiveOperationException;
    }

    private static <T> T proxy(Class<T> type, Handler handler) {
        return type.cast(Proxy.newProxyInstance(
                MarkedStepsIT.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return handler.invoke(method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private PGSimpleDataSource dataSource(String user) {
        PGSimpleDataSource dataSource = new PGSimpleDataSource();
        dataSource.setUrl(server.jdbcUrl(name));
        dataSource.setUser(user);
        return dataSource;
    }

    private static TccBean bean(DataSource dataSource) {
        return bean(new JdbcLocalTransactions(dataSource), step -> {});
    }

    private static TccBean bean(JdbcLocalTransactions transactions, StepHook hook) {
        LedgerInDatabase ledger = new LedgerInDatabase(transactions, hook);
        return TccBean.of(LedgerInDatabase.class, () -> ledger, transactions, TccOptions.defaults());
    }

    private void attempt(TccBean bean) {
        try (Scope scope = coordinator.bind(FakeTransaction.of(branch))) {
            bean.proxy(Ledger.class, coordinator).post("entry");
        }
    }

    private static void execute(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }
}
