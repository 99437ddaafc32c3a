package io.distlock.txn.xa;

import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.DatabaseWrites;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Statement;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the statements of an {@link EnlistedConnection} to the {@link DatabaseWrites} of its transaction. Thread-safe. */
final class EnlistedWrites {

    private static final Logger log = LoggerFactory.getLogger(EnlistedWrites.class);
    private static final Set<String> CREATORS = Set.of("createStatement", "prepareStatement", "prepareCall");

    private final @Nullable DatabaseWrites writes;
    private final DatabaseWrites.Database database;
    private volatile boolean hasWritten;

    EnlistedWrites(Transaction transaction, DatabaseWrites.Database database) {
        this.writes = transaction instanceof AdoptingTransaction adopting ? adopting.writes() : null;
        this.database = database;
        if (writes != null) {
            writes.track(database, () -> hasWritten);
        }
    }

    /** Calls a method of the connection. Only a plain statement is wrapped, because its text is not known yet. */
    @Nullable
    Object call(Method method, @Nullable Object @Nullable [] arguments, Invocations.Call call) throws Throwable {
        if (writes == null || !CREATORS.contains(method.getName())) {
            return call.run();
        }
        writes.checkUse(database);
        if (!hasWritten && SqlEffect.ofCreation(method, arguments) != SqlEffect.READ) {
            written(arguments);
        }
        Object result = call.run();
        return !hasWritten && method.getName().equals("createStatement") && result instanceof Statement plain
                ? watch(plain)
                : result;
    }

    /** The state of the session reveals a later commit, but not one that the first statement contains. */
    private void written(@Nullable Object @Nullable [] arguments) {
        hasWritten = true;
        if (arguments != null && arguments[0] instanceof String sql && SqlEffect.isCommittingScript(sql)) {
            log.warn(
                    "A transaction runs a script that contains COMMIT in '{}', so a rollback does not undo its changes. Remove BEGIN and"
                            + " COMMIT from it, or run it with propagation NOT_SUPPORTED",
                    database.name());
        }
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private Object watch(Statement statement) {
        return Proxy.newProxyInstance(
                EnlistedWrites.class.getClassLoader(), new Class<?>[] {Statement.class}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("equals")) {
                        return proxy == arguments[0];
                    }
                    if ((name.startsWith("execute") || name.equals("addBatch"))
                            && arguments != null
                            && arguments[0] instanceof String sql
                            && SqlEffect.of(sql) != SqlEffect.READ) {
                        written(arguments);
                    }
                    return Invocations.forward(statement, method, arguments);
                });
    }
}
