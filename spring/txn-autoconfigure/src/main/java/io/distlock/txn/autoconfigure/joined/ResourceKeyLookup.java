package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.JoinedProblem;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.core.InfrastructureProxy;

/**
 * Returns the key under which Spring binds the connections of a pool's proxy. An AOP proxy around that proxy inherits the key, which
 * matters if the application uses both. Only the call stack reveals this, so the first lookups and a sample of the later ones inspect it.
 * Thread-safe.
 */
final class ResourceKeyLookup {

    private static final int FIRST_LOOKUPS = 1024;
    private static final int SAMPLE_INTERVAL = 16_384;

    private final DataSource target;
    private final Problems problems;
    private final AtomicInteger inspections = new AtomicInteger();

    private volatile boolean isUsedDirectly;
    private volatile boolean isUsedThroughProxy;

    ResourceKeyLookup(DataSource target, Problems problems) {
        this.target = target;
        this.problems = problems;
    }

    Object key() {
        if (inspections.get() < FIRST_LOOKUPS || ThreadLocalRandom.current().nextInt(SAMPLE_INTERVAL) == 0) {
            inspectCaller();
        }
        Object key = target instanceof InfrastructureProxy proxy ? proxy.getWrappedObject() : target;
        JoinedTransaction.current()
                .ifPresent(transaction -> transaction.locals().beforeConnectionLookup(key));
        return key;
    }

    private void inspectCaller() {
        inspections.updateAndGet(count -> Math.min(count + 1, FIRST_LOOKUPS));
        if (CallStack.includesOuterProxy()) {
            isUsedThroughProxy = true;
        } else {
            isUsedDirectly = true;
        }
        if (isUsedDirectly && isUsedThroughProxy) {
            problems.warn(JoinedProblem.SHARED_RESOURCE_KEY, target.getClass().getSimpleName());
        }
    }
}
