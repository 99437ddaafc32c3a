package io.distlock.txn.remote;

import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.WarningLimit;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this instance may acknowledge COMMIT for a delivery that another instance prepared. The initiator deletes the decision
 * after an acknowledgement, so a branch in a store that this instance cannot see would then roll back. {@code Deployment.tla} models the rules.
 *
 * <p>Thread-safe: the remembered deliveries are guarded by this object.
 */
final class CommitEvidence {

    /** For a vote that cannot name its store: several recovery passes with the default settings, in which an instance that sees the branch reads the decision. */
    static final Duration RECOVERY_WAIT = Duration.ofSeconds(20);

    /** After this, the initiator records a hazard: it keeps the decision, stops retrying and alerts an operator. */
    static final Duration HAZARD_AFTER = Duration.ofMinutes(10);

    private static final Logger log = LoggerFactory.getLogger(CommitEvidence.class);
    private static final int WAITING_MAX = 100_000;
    private static final int FOUND_MAX = 10_000;

    private final BranchCalls calls;
    private final LongSupplier nanoTime;
    private final WarningLimit warnings;
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();
    private final Set<String> found = new LinkedHashSet<>();

    CommitEvidence(BranchCalls calls, LongSupplier nanoTime) {
        this.calls = calls;
        this.nanoTime = nanoTime;
        this.warnings = new WarningLimit(nanoTime);
    }

    /**
     * Returns the response to a COMMIT after which none of its branches is prepared in the stores that it has visited.
     *
     * @param foundNow whether any of them was found there
     * @param visited with the identities that they had then
     */
    BranchOutcome outcome(BranchCommand commit, boolean foundNow, Stores visited) {
        Stores.Absence absence = visited.absenceOf(commit.branch());
        if (absence == Stores.Absence.PROVES_END) {
            return BranchOutcome.COMMITTED;
        }
        boolean lacksStores = absence == Stores.Absence.IS_OF_OTHER_STORES;
        // A branch that was found is in the vote's only store, whatever its identity. It proves nothing of the others
        // in a sum.
        boolean hasSum = BranchNumber.storesIn(commit.branch())
                .filter(Fingerprint::isSum)
                .isPresent();
        if (!hasSum && wasFound(commit, foundNow)) {
            return BranchOutcome.COMMITTED;
        }
        return lacksStores ? withoutItsStores(commit) : withoutEvidence(commit, visited);
    }

    private BranchOutcome withoutEvidence(BranchCommand commit, Stores visited) {
        // No instance may be able to recover a branch behind a replica, however long this one waits.
        if (visited.all().stream().anyMatch(Store::isReplica)) {
            return withoutItsStores(commit);
        }
        if (!waitFor(commit).hasLasted(RECOVERY_WAIT)) {
            return BranchOutcome.UNFINISHED;
        }
        warnings.warn(
                log,
                commit.audience(),
                ("Acknowledging the commit of branch %s/%s without evidence: it is not prepared in %s, and its vote does not identify its"
                                + " database. Another instance has normally committed it. If this service was moved to another database,"
                                + " check the former one for prepared branches, which would roll back")
                        .formatted(commit.transaction(), commit.branch(), visited));
        return BranchOutcome.COMMITTED;
    }

    private BranchOutcome withoutItsStores(BranchCommand commit) {
        Waiting wait = waitFor(commit);
        if (wait.hasLasted(RECOVERY_WAIT) && wait.reported.compareAndSet(false, true)) {
            log.warn(
                    "Cannot confirm the commit of branch {}/{}: it was prepared in a database or by a participant that this"
                            + " instance lacks (it has {}). Start an instance with the former configuration, or connect this one to the"
                            + " primary. Until then, the initiator keeps the decision",
                    commit.transaction(),
                    commit.branch(),
                    Stores.of(calls));
        }
        return wait.hasLasted(HAZARD_AFTER) ? BranchOutcome.HAZARD : BranchOutcome.UNFINISHED;
    }

    /** Remembers the evidence, because a retry after a lost response finds nothing in a store that forgets. */
    private synchronized boolean wasFound(BranchCommand commit, boolean now) {
        if (now && found.add(key(commit)) && found.size() > FOUND_MAX) {
            found.remove(found.iterator().next());
        }
        return found.contains(key(commit));
    }

    private static String key(BranchCommand commit) {
        return commit.transaction() + "/" + commit.branch();
    }

    /** Forgetting the oldest delivery only restarts its wait. */
    private synchronized Waiting waitFor(BranchCommand commit) {
        Waiting wait = waiting.computeIfAbsent(key(commit), key -> new Waiting());
        if (waiting.size() > WAITING_MAX) {
            waiting.remove(waiting.keySet().iterator().next());
        }
        return wait;
    }

    private final class Waiting {

        final AtomicBoolean reported = new AtomicBoolean();
        private final long sinceNanos = nanoTime.getAsLong();

        boolean hasLasted(Duration duration) {
            return nanoTime.getAsLong() - sinceNanos >= duration.toNanos();
        }
    }
}
