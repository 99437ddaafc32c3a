package io.distlock.lock.jdbc;

import io.distlock.lock.LockKey;
import io.distlock.lock.rules.Hint;
import io.distlock.lock.rules.LockSlot;
import io.distlock.lock.rules.SlotRules;
import io.distlock.lock.rules.VersionSlot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Applies the common rules to rows.
 *
 * @param tokenMargin how long tokens are remembered beyond their need
 * @param offer how long an offer lasts
 */
record RowRules(KeySpace keySpace, Duration tokenMargin, Duration offer) {

    /** What a step does to one lock. */
    @FunctionalInterface
    interface LockChange<R> {
        R apply(SlotRules rules, LockSlot slot, long now);
    }

    <R> R lock(Rows rows, LockKey key, LockChange<R> change) {
        LockRow row = rows.row(keySpace.lock(key));
        LockSlot slot = look(row, rows.now());
        boolean isWanted = slot.head(rows.now()).isPresent();
        List<String> evicted = new ArrayList<>();
        SlotRules rules = new SlotRules(tokenMargin, offer, (hint, about, owner) -> {
            if (hint == Hint.CONTENDED && isWanted) {
                return; // who waits asks again and again; the holder was told the first time
            }
            rows.give(new Rows.GivenHint(row.id(), hint, about, owner));
            if (hint == Hint.REVOKED) {
                evicted.add(owner.value());
            }
        });
        R result = change.apply(rules, slot, rows.now());
        String lastEvicted = evicted.isEmpty() ? row.evicted() : String.join(" ", evicted);
        rows.put(RowFormat.row(row, slot, lastEvicted, rows.now()));
        return result;
    }

    /** The lock as it was read, to look at. */
    LockSlot look(LockRow row, long now) {
        return read(row, read -> RowFormat.lock(read, now));
    }

    <R> R version(Rows rows, LockKey key, Function<VersionSlot, R> change) {
        LockRow row = rows.row(keySpace.version(key));
        VersionSlot slot = read(row, RowFormat::version);
        R result = change.apply(slot);
        rows.put(RowFormat.row(row, slot));
        return result;
    }

    private static <S> S read(LockRow row, Function<LockRow, S> format) {
        try {
            return format.apply(row);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "row '%s' of table %s was not written by distlock: %s"
                            .formatted(row.id(), LockTable.NAME, e.getMessage()),
                    e);
        }
    }
}
