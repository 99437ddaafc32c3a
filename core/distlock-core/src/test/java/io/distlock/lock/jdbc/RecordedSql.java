package io.distlock.lock.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Records the statements and commits sent through a data source; each entry of a JDBC batch counts. Thread-safe. */
final class RecordedSql {

    private static final Set<String> REQUESTS =
            Set.of("execute", "executeQuery", "executeUpdate", "addBatch", "commit");

    /** In H2, the write of an existing row begins by locking it. */
    private static final String H2_WRITE = "SELECT lock_id FROM distlock_lock WHERE (lock_id = ?";

    private final List<String> statements = new CopyOnWriteArrayList<>();
    private final AtomicReference<Runnable> beforeWrite = new AtomicReference<>(() -> {});
    private volatile Consumer<String> beforeEachWrite = sql -> {};
    private volatile UnaryOperator<String> rewrite = UnaryOperator.identity();

    DataSource record(DataSource target) {
        return (DataSource) proxy(DataSource.class, target, "");
    }

    /** Runs an action on the store's thread, just before its next INSERT or UPDATE. */
    void beforeNextWrite(Runnable action) {
        beforeWrite.set(action);
    }

    /** As {@link #beforeNextWrite}, for every write. The action receives the statement. */
    void beforeEachWrite(Consumer<String> action) {
        beforeEachWrite = action;
    }

    /** Changes statements on their way to the database, as a proxy could. The original text is recorded. */
    void rewrite(UnaryOperator<String> rewrite) {
        this.rewrite = rewrite;
    }

    List<String> all() {
        return List.copyOf(statements);
    }

    /** The first word of each statement that an action causes, except those for session settings. */
    List<String> verbsOf(Runnable action) {
        int before = statements.size();
        action.run();
        return statements.stream()
                .skip(before)
                .map(sql -> sql.split("\\s", 2)[0])
                .filter(verb -> !verb.equals("SET") && !verb.equals("SHOW"))
                .toList();
    }

    private Object proxy(Class<?> type, Object target, String prepared) {
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
            String sql = arguments != null && arguments[0] instanceof String text ? text : prepared;
            if (REQUESTS.contains(method.getName())) {
                statements.add(sql.isEmpty() ? "COMMIT" : sql);
                if (sql.startsWith("INSERT") || sql.startsWith("UPDATE")) {
                    beforeWrite.getAndSet(() -> {}).run();
                }
                if (sql.startsWith("INSERT") || sql.startsWith("UPDATE") || sql.startsWith(H2_WRITE)) {
                    beforeEachWrite.accept(sql);
                }
            }
            boolean takesSql = method.getName().equals("prepareStatement")
                    || method.getName().startsWith("execute");
            if (takesSql && arguments != null) {
                arguments[0] = rewrite.apply(sql);
            }
            try {
                Object result = method.invoke(target, arguments);
                Class<?> returned = method.getReturnType();
                return returned == Connection.class || Statement.class.isAssignableFrom(returned)
                        ? proxy(returned, result, sql)
                        : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}
