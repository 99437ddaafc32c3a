package io.distlock.txn.autoconfigure.incoming;

import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.autoconfigure.manager.CacheCallback;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import java.util.Map;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Reports, once each, the ways in which a handler behaves differently as a branch than when called alone. Thread-safe. */
public final class CallWarnings {

    private static final Log logger = LogFactory.getLog(CallWarnings.class);

    private final BooleanSupplier hasRouter;

    /** These patterns are often correct, so strict mode does not reject them. */
    private final StrictMode lenient = new StrictMode(false);

    private final Map<DataSource, Boolean> routers = new ConcurrentReferenceHashMap<>();

    /** @param hasRouter whether any data source of the application routes */
    public CallWarnings(BooleanSupplier hasRouter) {
        this.hasRouter = hasRouter;
    }

    void separateTransaction(String method) {
        lenient.report(
                logger,
                ("%s runs outside the transaction of an incoming call, whose earlier @Transactional methods have not committed yet. It does not"
                                + " see their writes, cannot change the same rows, and survives a rollback.")
                        .formatted(method),
                "Use propagation REQUIRED if it depends on that work.");
    }

    /** Called alone, callbacks run as their method returns, while its route is still selected. */
    void checkCallbacks() {
        if (hasRouter.getAsBoolean()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(synchronization -> !(synchronization instanceof CacheCallback))
                        .map(SynchronizationKind::of)
                        .anyMatch(SynchronizationKind::runsApplicationCode)) {
            lenient.report(
                    logger,
                    "An incoming call has transaction callbacks, and the application has a routing DataSource. They run after the handler has"
                            + " returned or on another thread, without the route of the method that registered them.",
                    "If a callback uses the database, pass the routing key in its event and select the route there.");
        }
    }

    /** To be called outside transactional methods, where Spring keeps the first connection of a data source. */
    void checkRouters() {
        if (TransactionSynchronizationManager.getSynchronizations().stream()
                .noneMatch(SynchronizationKind.CONNECTION::matches)) {
            return;
        }
        for (Object key : TransactionSynchronizationManager.getResourceMap().keySet()) {
            if (key instanceof DataSource dataSource
                    && routers.computeIfAbsent(dataSource, any -> DataSourceKind.of(any) == DataSourceKind.ROUTING)) {
                lenient.report(
                        logger,
                        ("An incoming call used the routing DataSource %s outside any @Transactional method. Such statements share the first"
                                        + " connection, even if the route changes.")
                                .formatted(dataSource.getClass().getName()),
                        "Put the work for each route in a @Transactional method.");
            }
        }
    }
}
