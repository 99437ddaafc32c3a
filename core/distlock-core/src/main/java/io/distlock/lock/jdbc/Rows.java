package io.distlock.lock.jdbc;

import io.distlock.lock.LockKey;
import io.distlock.lock.rules.Hint;
import io.distlock.lock.spi.Owner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rows as they were read together, and what steps make of them before they are written. Confined to the thread of {@link StepRunner}.
 */
final class Rows {

    /**
     * Something to tell once the step has taken effect.
     *
     * @param id of the row that says the same
     */
    record GivenHint(String id, Hint hint, LockKey key, Owner owner) {}

    private final long now;
    private final long lagMaxMicros;
    private final Map<String, LockRow> before;
    private final Map<String, LockRow> after =
            new TreeMap<>(); // in one order for all, so that no two writers wait for each other
    private final List<GivenHint> hints = new ArrayList<>();

    /**
     * Rows of one moment.
     *
     * @param now microseconds by the clock of the database
     * @param before by their ids; what is missing does not exist
     * @param lagMaxMicros how far a {@linkplain RowCache predicted} time may lag; 0 if rows and time were read
     */
    Rows(long now, Map<String, LockRow> before, long lagMaxMicros) {
        this.lagMaxMicros = lagMaxMicros;
        this.now = now;
        this.before = before;
    }

    long now() {
        return now;
    }

    /** The row as the steps have changed it so far. */
    LockRow row(String id) {
        LockRow changed = after.get(id);
        return changed == null ? asRead(id) : changed;
    }

    /** All that were read. */
    Collection<LockRow> all() {
        return before.values();
    }

    void put(LockRow row) {
        after.put(row.id(), row);
    }

    void give(GivenHint hint) {
        hints.add(hint);
    }

    /** Forgets what was done to these rows. */
    void undo(Collection<String> ids) {
        after.keySet().removeAll(ids);
        hints.removeIf(hint -> ids.contains(hint.id()));
    }

    Write toWrite() {
        boolean isPredicted = lagMaxMicros > 0;
        List<Write.Change> changes = new ArrayList<>();
        for (LockRow row : after.values()) {
            LockRow original = asRead(row.id());
            if (!row.equals(original)) {
                long leaseMicros = isPredicted && row.owner() != null ? row.leaseEndMicros() - now : 0;
                changes.add(new Write.Change(original, row.written(now), leaseMicros));
            }
        }
        return isPredicted ? new Write(changes, now, now + lagMaxMicros) : new Write(changes, 0, Long.MAX_VALUE);
    }

    /** The notifications to send once the changes are written. */
    List<GivenHint> hints() {
        return hints;
    }

    /** The row without the changes of the steps. */
    LockRow asRead(String id) {
        return before.getOrDefault(id, LockRow.absent(id));
    }
}
