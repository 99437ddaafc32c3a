package io.distlock.txn.recovery;

import io.distlock.txn.BranchId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the branches that recovery could not finish, and rations their retries so that they do not occupy the threads and connections
 * that other branches need. Thread-safe: guarded by itself.
 */
final class FailingBranches {

    /** For each participant. */
    static final int RETRIES_PER_PASS = 16;

    private static final int SIZE_MAX = 20_000;

    /** The least recently attempted branch comes first. */
    private final Map<BranchId, BranchFailure> failures = new LinkedHashMap<>();

    private final Set<BranchId> deferred = new HashSet<>();
    private final Set<String> recoveredParticipants = new HashSet<>();
    private Set<BranchId> seenInThisPass = new HashSet<>();
    private Set<BranchId> seenInLastPass = new HashSet<>();

    /** Selects the retries of a pass. A successful retry suggests that an outage has ended, and lifts its participant's limit once. */
    synchronized void beginPass() {
        seenInLastPass = seenInThisPass;
        seenInThisPass = new HashSet<>();
        deferred.clear();
        Map<String, Integer> retries = new HashMap<>();
        for (BranchId branch : failures.keySet()) {
            if (seenInLastPass.contains(branch)
                    && !recoveredParticipants.contains(branch.participant())
                    && retries.merge(branch.participant(), 1, Integer::sum) > RETRIES_PER_PASS) {
                deferred.add(branch);
            }
        }
        recoveredParticipants.clear();
    }

    /** Returns whether the branch may be called in this pass. */
    synchronized boolean admit(BranchId branch) {
        if (failures.containsKey(branch)) {
            seenInThisPass.add(branch);
        }
        return !deferred.contains(branch);
    }

    /** Returns the number of failed attempts, including this one. */
    synchronized int failed(BranchId branch, Throwable failure) {
        BranchFailure previous = failures.remove(branch);
        int attempts = previous == null ? 1 : previous.attempts() + 1;
        failures.put(branch, new BranchFailure(attempts, MissingDecision.describe(failure)));
        seenInThisPass.add(branch);
        if (failures.size() > SIZE_MAX) {
            BranchId eldest = failures.keySet().iterator().next();
            failures.remove(eldest);
            seenInThisPass.remove(eldest);
        }
        return attempts;
    }

    synchronized void succeeded(BranchId branch) {
        seenInThisPass.remove(branch);
        if (failures.remove(branch) != null) {
            recoveredParticipants.add(branch.participant());
        }
    }

    /** Omits a branch that recovery no longer encounters, because another instance may have finished it. */
    synchronized Optional<BranchFailure> find(BranchId branch) {
        return seenInThisPass.contains(branch) || seenInLastPass.contains(branch)
                ? Optional.ofNullable(failures.get(branch))
                : Optional.empty();
    }
}
