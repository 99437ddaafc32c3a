package io.distlock.txn.autoconfigure.incoming;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.txn.autoconfigure.manager.CacheCallback;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.engine.TransactionProblems;
import java.util.Map;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Reports the ways in which a handler behaves differently as a branch than when called alone. Thread-safe. */
public final class CallWarnings {

    private final BooleanSupplier hasRouter;

    private final Map<DataSource, Boolean> routers = new ConcurrentReferenceHashMap<>();

    /** @param hasRouter whether any data source of the application routes */
    public CallWarnings(BooleanSupplier hasRouter) {
        this.hasRouter = hasRouter;
    }

    void separateTransaction(String method, TransactionProblems problems) {
        problems.reportAtCommit(CallProblem.SEPARATE_TRANSACTION, method);
    }

    /** Called alone, callbacks run as their method returns, while its route is still selected. */
    void checkCallbacks(TransactionProblems problems) {
        if (hasRouter.getAsBoolean()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(synchronization -> !(synchronization instanceof CacheCallback))
                        .map(SynchronizationKind::of)
                        .anyMatch(SynchronizationKind::runsApplicationCode)) {
            problems.reportAtCommit(CallProblem.ROUTE_OF_CALLBACK);
        }
    }

    /** To be called outside transactional methods, where Spring keeps the first connection of a data source. */
    void checkRouters(TransactionProblems problems) {
        if (TransactionSynchronizationManager.getSynchronizations().stream()
                .noneMatch(SynchronizationKind.CONNECTION::matches)) {
            return;
        }
        for (Object key : TransactionSynchronizationManager.getResourceMap().keySet()) {
            if (key instanceof DataSource dataSource
                    && routers.computeIfAbsent(dataSource, any -> DataSourceKind.of(any) == DataSourceKind.ROUTING)) {
                problems.reportAtCommit(
                        CallProblem.ROUTE_WITHOUT_TRANSACTION,
                        dataSource.getClass().getName());
            }
        }
    }
}
