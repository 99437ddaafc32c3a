package io.distlock.txn.conflict;

import io.distlock.txn.sql.StatementText;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Counts the application's writing statements in a branch, except those that were rolled back or matched no row. Confined to one thread. */
public final class RowChanges {

    /** A statement is uncertain if its number of rows is unknown, as with {@code UPDATE ... RETURNING}. */
    public record Count(int certain, int uncertain) {

        public static final Count NONE = new Count(0, 0);

        public Count plus(Count other) {
            return new Count(certain + other.certain, uncertain + other.uncertain);
        }
    }

    private final Map<Object, Count> atSavepoints = new WeakHashMap<>();
    private Count count = Count.NONE;

    /** The last statement, if it is a write whose number of rows is not known yet. */
    private @Nullable StatementText uncounted;

    /** Records a successful statement, which is null unless it writes, with the result of its {@code execute} method. */
    public void executed(@Nullable StatementText write, @Nullable Object result) {
        count = count();
        uncounted = write == null || write.isBookkeeping() ? null : write;
        updateCountRead(result);
    }

    /** Records the update count of the last statement. MyBatis reads it after {@code execute}. */
    public void updateCountRead(@Nullable Object result) {
        long rows = rowsOf(result);
        if (uncounted != null && rows >= 0) {
            count = count.plus(new Count(rows > 0 ? 1 : 0, 0));
            uncounted = null;
        }
    }

    /** A plain insert needs no update count. */
    public Count count() {
        return uncounted == null ? count : count.plus(uncounted.alwaysInserts() ? new Count(1, 0) : new Count(0, 1));
    }

    void savepointSet(Object savepoint) {
        atSavepoints.put(savepoint, count());
    }

    void rolledBackTo(Object savepoint) {
        count = atSavepoints.getOrDefault(savepoint, count());
        uncounted = null;
    }

    void clear() {
        count = Count.NONE;
        uncounted = null;
    }

    /** Negative if the result does not say, as with {@code SUCCESS_NO_INFO}. */
    private static long rowsOf(@Nullable Object result) {
        if (result instanceof int[] batch) {
            return IntStream.of(batch).filter(rows -> rows != 0).max().orElse(0);
        }
        if (result instanceof long[] batch) {
            return LongStream.of(batch).filter(rows -> rows != 0).max().orElse(0);
        }
        return result instanceof Number rows ? rows.longValue() : -1;
    }
}
