package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.tcc.BranchFence.Attempt;
import io.distlock.txn.tcc.BranchFence.Guard;
import io.distlock.txn.tcc.BranchFence.Returned;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.function.Executable;

/** One new branch on H2, with methods that record their calls, and races that need no threads. Confined to one thread. */
final class FenceFixture implements LocalTransactions {

    static final String ARGUMENTS = "{\"version\":1,\"arguments\":[]}";

    final BranchId branch = new FakeTransaction().enlist("card.charge");
    final BranchRows rows = new BranchRows(TccOptions.defaults().statementTimeout());
    final RowSteps steps = new RowSteps(this, rows);
    final TriedHere triedHere = new TriedHere(null);
    final JdbcLocalTransactions transactions;
    final List<String> calls = new ArrayList<>();
    final List<String> statements = new ArrayList<>();

    /** What another instance does right before the next update. */
    final Queue<Executable> beforeUpdate = new ArrayDeque<>();

    /** The name that connections report. Statements that only PostgreSQL supports are recorded, but have no effect. */
    String product = "H2";

    private final BranchDatabase database;

    FenceFixture(BranchDatabase database) {
        this.database = database;
        this.transactions = new JdbcLocalTransactions(database.dataSource());
    }

    BranchFence fence(Fence kind) {
        return kind == Fence.INTENT ? new IntentFence(steps) : new LocalTxFence(steps, triedHere);
    }

    Attempt attempt(Guard guard, boolean isRetry) {
        return new Attempt(branch, ARGUMENTS, () -> Duration.ofHours(1), guard, isRetry);
    }

    Returned onTry() {
        calls.add("try");
        return new Returned("result", ARGUMENTS);
    }

    BranchFence.Ending method(String name) {
        return arguments -> calls.add(name);
    }

    void put(BranchState state) throws Exception {
        database.put(branch, state, ARGUMENTS);
    }

    Optional<BranchState> state() throws Exception {
        return database.stateOf(branch);
    }

    @Override
    public <T> T inTransaction(LocalWork<T> work) throws Exception {
        return transactions.inTransaction(connection -> work.run(observed(connection)));
    }

    private Connection observed(Connection connection) {
        return proxy(Connection.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "getMetaData" -> renamed(connection.getMetaData());
            case "prepareStatement" -> connection.prepareStatement(intercept((String) arguments[0]));
            default -> invoke(connection, method, arguments);
        });
    }

    private String intercept(String sql) throws Throwable {
        statements.add(sql);
        if (sql.startsWith("UPDATE") && !beforeUpdate.isEmpty()) {
            beforeUpdate.remove().execute();
        }
        return sql.replace("FOR SHARE", "").replace("SET TRANSACTION READ WRITE", "SELECT 1");
    }

    private DatabaseMetaData renamed(DatabaseMetaData metaData) {
        return proxy(
                DatabaseMetaData.class,
                (proxy, method, arguments) -> method.getName().equals("getDatabaseProductName")
                        ? product
                        : invoke(metaData, method, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(FenceFixture.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
