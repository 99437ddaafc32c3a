package io.distlock.txn.conflict;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Counts the writing statements of a branch, except those that were rolled back or matched no row. Confined to one thread. */
public final class RowChanges {

    private final Map<Object, Integer> atSavepoints = new WeakHashMap<>();
    private int count;
    private boolean awaitsUpdateCount;

    /** Records a successful statement, with the result of its {@code execute} method. */
    public void executed(boolean isWrite, @Nullable Object result) {
        if (isWrite && !isZero(result)) {
            count++;
        }
        awaitsUpdateCount = isWrite && Boolean.FALSE.equals(result);
    }

    /** Records the update count that the application has read after {@code execute}, as MyBatis does. */
    public void updateCountRead(@Nullable Object rows) {
        if (awaitsUpdateCount && isZero(rows)) {
            count--;
        }
        awaitsUpdateCount = false;
    }

    public int count() {
        return count;
    }

    void savepointSet(Object savepoint) {
        atSavepoints.put(savepoint, count);
    }

    void rolledBackTo(Object savepoint) {
        count = atSavepoints.getOrDefault(savepoint, count);
    }

    void clear() {
        count = 0;
    }

    private static boolean isZero(@Nullable Object rows) {
        return (rows instanceof Number single && single.longValue() == 0)
                || (rows instanceof int[] batch && IntStream.of(batch).allMatch(each -> each == 0))
                || (rows instanceof long[] large && LongStream.of(large).allMatch(each -> each == 0));
    }
}
