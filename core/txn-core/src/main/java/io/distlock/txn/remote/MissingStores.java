package io.distlock.txn.remote;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.Confirmations;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to a COMMIT that names a store which this instance lacks. The initiator keeps its decision. Thread-safe: guarded by itself. */
final class MissingStores {

    /** After this, the initiator records a hazard: it stops retrying and alerts an operator. */
    static final Duration HAZARD_AFTER = Duration.ofMinutes(10);

    private static final Logger log = LoggerFactory.getLogger(MissingStores.class);

    private static final int WAITING_MAX = 100_000;

    private final BranchCalls calls;
    private final LongSupplier nanoTime;
    private final Map<String, Waiting> waiting = new BoundedMap<>(WAITING_MAX);

    MissingStores(BranchCalls calls, LongSupplier nanoTime) {
        this.calls = calls;
        this.nanoTime = nanoTime;
    }

    BranchOutcome respondTo(BranchCommand commit) {
        Waiting wait = waitFor(commit);
        if (wait.hasLasted(Confirmations.WITNESS_WAIT) && wait.reported.compareAndSet(false, true)) {
            log.warn(
                    "Cannot confirm the commit of branch {}: it was prepared in a database or by a participant that this"
                            + " instance lacks (it has {}). Start an instance with the former configuration, or connect this one to the"
                            + " primary. Until then, the initiator keeps the decision",
                    commit.vote(),
                    Stores.of(calls));
        }
        return wait.hasLasted(HAZARD_AFTER) ? BranchOutcome.HAZARD : BranchOutcome.ELSEWHERE;
    }

    /** Forgetting the oldest vote only restarts its wait. */
    private synchronized Waiting waitFor(BranchCommand commit) {
        return waiting.computeIfAbsent(commit.vote(), key -> new Waiting());
    }

    private final class Waiting {

        final AtomicBoolean reported = new AtomicBoolean();
        private final long sinceNanos = nanoTime.getAsLong();

        boolean hasLasted(Duration duration) {
            return nanoTime.getAsLong() - sinceNanos >= duration.toNanos();
        }
    }
}
