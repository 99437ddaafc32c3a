package io.distlock.lock.jdbc;

import io.distlock.lock.LockKey;
import io.distlock.lock.spi.Owner;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A step that reads rows and changes all or none of them. It is computed again whenever its write is rejected. Confined to the thread of
 * {@link StepRunner} once submitted, except for its result.
 */
final class RowStep<R> extends Step<R> {

    /** An owner on whose behalf a step changes a lock. */
    record Party(LockKey key, Owner owner) {}

    private static final long BACKOFF_MIN_NANOS = 250_000;
    private static final long BACKOFF_MAX_NANOS = 250_000_000;

    /** One rejection is normal under contention. */
    private static final int REJECTIONS_BEFORE_OVERTAKEN = 2;

    private final List<String> ids;
    private final Function<Rows, R> change;
    private List<Party> parties = List.of();
    private BiPredicate<LockRow, Long> predictable = (row, now) -> false;
    private BiPredicate<LockRow, Long> yielding = (row, now) -> false;
    private Predicate<R> certain = result -> true;
    private Optional<SQLException> doubt = Optional.empty();
    private boolean attempted;
    private int batchRowsMax = StepQueue.BATCH_MAX;
    private List<Long> rejectedRevisions = List.of();
    private int rejections;
    private long backoffNanos;

    RowStep(String name, List<String> ids, Function<Rows, R> change) {
        super(name);
        this.ids = ids;
        this.change = change;
    }

    RowStep<R> onBehalfOf(List<Party> parties) {
        this.parties = parties;
        return this;
    }

    /**
     * Allows the first attempt to use a {@linkplain RowCache predicted} row and time that match the condition. The step must then change the
     * row, and either start a new lease or leave none.
     */
    RowStep<R> predictableIf(BiPredicate<LockRow, Long> predictable) {
        this.predictable = predictable;
        return this;
    }

    /** Lets another process write first while the row and the time match the condition, which must soon become false. */
    RowStep<R> yieldingIf(BiPredicate<LockRow, Long> yielding) {
        this.yielding = yielding;
        return this;
    }

    /** Selects the results that are certain even if an earlier attempt may have taken effect; by default all are. */
    RowStep<R> certainIf(Predicate<R> certain) {
        this.certain = certain;
        return this;
    }

    /** Records that the outcome of the last attempt is unknown. */
    void doubt(SQLException cause) {
        doubt = Optional.of(cause);
    }

    List<String> ids() {
        return ids;
    }

    List<Party> parties() {
        return parties;
    }

    boolean isSingle() {
        return ids.size() == 1;
    }

    boolean canUse(Rows predicted) {
        return !attempted && predictable.test(predicted.row(ids.get(0)), predicted.now());
    }

    boolean yields(Rows read) {
        return yielding.test(read.row(ids.get(0)), read.now());
    }

    int batchRowsMax() {
        return batchRowsMax;
    }

    void limitBatch(int rows) {
        batchRowsMax = Math.min(batchRowsMax, rows);
    }

    /**
     * Retries without steps on other rows: at once if the rows keep changing, and with exponential backoff if they stay the same, which
     * means that they are locked.
     */
    void isolate(Rows rejected, Duration delayMin) {
        List<Long> revisions = revisionsIn(rejected);
        rejections++;
        backoffNanos = revisions.equals(rejectedRevisions)
                ? Math.min(2 * backoffNanos + BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS)
                : 0;
        rejectedRevisions = revisions;
        limitBatch(1);
        postpone(delayMin.plusNanos(backoffNanos));
        explainTimeout(". Another session has locked or keeps changing its row in table " + LockTable.NAME);
    }

    /** Whether other processes keep changing the row between this step's read and its write. */
    boolean isOvertaken(Rows read) {
        return rejections >= REJECTIONS_BEFORE_OVERTAKEN && !revisionsIn(read).equals(rejectedRevisions);
    }

    private List<Long> revisionsIn(Rows rows) {
        return ids.stream().map(id -> rows.asRead(id).revision()).toList();
    }

    /** Computes the changes, and returns the action that completes the step once they are written. */
    Runnable applyTo(Rows rows) {
        attempted = true;
        try {
            R result = change.apply(rows);
            return doubt.isEmpty() || certain.test(result)
                    ? () -> complete(result)
                    : () -> fail(String.valueOf(doubt.get().getMessage()), doubt.get());
        } catch (RuntimeException e) {
            rows.undo(ids);
            return () -> fail(String.valueOf(e.getMessage()), e);
        }
    }
}
