package io.distlock.txn.engine;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the rollbacks of participants that {@linkplain io.distlock.txn.spi.TransactionParticipant#rollsBackInReverseOrder need reverse
 * order}. The participants enforce that order; this class only saves the retry delays. It runs one rollback per transaction at a time, latest
 * branch first, and repeats a failed one as soon as a later one has succeeded.
 *
 * <p>It never rolls back a branch without a request, because a later branch may have to commit. Thread-safe: guarded by itself, and no call is
 * made under that lock.
 */
final class ReverseRollbacks {

    /** Beyond this, the failures of the oldest transaction are forgotten, and its rollbacks wait for their regular retries. */
    private static final int TRANSACTIONS_MAX = 1000;

    private final Function<BranchId, CompletionStage<Void>> rollback;
    private final Map<TransactionId, Sequence> sequences = new BoundedMap<>(TRANSACTIONS_MAX);

    /** @param rollback makes one call; reports a failure through the stage */
    ReverseRollbacks(Function<BranchId, CompletionStage<Void>> rollback) {
        this.rollback = rollback;
    }

    CompletionStage<Void> request(BranchId branch) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Sequence sequence;
        synchronized (this) {
            sequence = sequences.computeIfAbsent(branch.transaction(), id -> new Sequence());
            sequence.queue(branch).add(result);
        }
        runNext(branch.transaction(), sequence);
        return result;
    }

    private void runNext(TransactionId transaction, Sequence sequence) {
        Map.Entry<BranchId, List<CompletableFuture<Void>>> next;
        synchronized (this) {
            if (sequence.running) {
                return;
            }
            next = sequence.queued.pollLastEntry();
            if (next == null) {
                if (sequence.failed.isEmpty()) {
                    sequences.remove(transaction, sequence);
                }
                return;
            }
            sequence.running = true;
        }
        var unused = rollback.apply(next.getKey())
                .whenComplete((done, failure) -> finished(sequence, next.getKey(), next.getValue(), failure));
    }

    private void finished(
            Sequence sequence, BranchId branch, List<CompletableFuture<Void>> results, @Nullable Throwable failure) {
        boolean overtaken;
        synchronized (this) {
            sequence.running = false;
            overtaken = failure != null && sequence.queued.higherKey(branch) != null;
            if (overtaken) {
                sequence.queue(branch).addAll(results);
            } else if (failure != null) {
                sequence.failed.add(branch);
            } else {
                List.copyOf(sequence.failed.headSet(branch)).forEach(sequence::queue);
            }
        }
        runNext(branch.transaction(), sequence);
        if (failure == null) {
            results.forEach(result -> result.complete(null));
        } else if (!overtaken) {
            results.forEach(result -> result.completeExceptionally(failure));
        }
    }

    private static int compare(BranchId one, BranchId other) {
        if (one.branch().equals(other.branch())) {
            return one.participant().compareTo(other.participant());
        }
        return one.isAfter(other) ? 1 : -1;
    }

    /** The rollbacks of one transaction. */
    private static final class Sequence {

        private final NavigableMap<BranchId, List<CompletableFuture<Void>>> queued =
                new TreeMap<>(ReverseRollbacks::compare);
        private final NavigableSet<BranchId> failed = new TreeSet<>(ReverseRollbacks::compare);
        private boolean running;

        /** Returns the results that wait for the branch. */
        private List<CompletableFuture<Void>> queue(BranchId branch) {
            failed.remove(branch);
            return queued.computeIfAbsent(branch, key -> new ArrayList<>());
        }
    }
}
