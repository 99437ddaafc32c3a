package io.distlock.lock.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows in PostgreSQL. Parameters are arrays, so that one prepared statement serves every batch size. They are wrapped in subqueries
 * that hide their length from the planner, which would otherwise plan each small batch again.
 *
 * <p>Existing rows are locked without waiting. Only an uncommitted insert of the same id causes a wait, which is bounded by a
 * transaction-local setting; this also works behind a transaction pooler.
 */
final class PostgresRowWriter implements RowWriter {

    /** A relation that limits the lock waits of the statement that reads {@code s.bound}. */
    static final String BOUND = "(SELECT set_config('lock_timeout', '50ms', true) AS bound) s";

    private static final String TEXTS = "(SELECT CAST(? AS TEXT[]))";
    private static final String NUMBERS = "(SELECT CAST(? AS BIGINT[]))";

    private final String upsert;
    private final String delete;

    PostgresRowWriter(String now) {
        this.upsert =
                """
                INSERT INTO distlock_lock (%3$s) SELECT %4$s
                FROM %8$s,
                unnest(%1$s, %2$s, %1$s, %1$s, %2$s, %2$s, %2$s, %2$s, %1$s, %1$s, %2$s, %2$s) AS v (%3$s, lease_micros)
                WHERE s.bound IS NOT NULL
                AND (SELECT %5$s) BETWEEN ? AND ?
                AND (SELECT COUNT(*) FROM unnest(%1$s, %2$s, %2$s, %2$s) AS e (id, revision, token, claimed)
                  WHERE e.revision = CASE WHEN e.revision = 0
                  THEN (SELECT COUNT(*) FROM distlock_lock l WHERE l.lock_id = e.id)
                  ELSE (SELECT l.revision FROM distlock_lock l WHERE l.lock_id = e.id AND l.revision = e.revision
                    AND l.last_token = e.token AND num_nonnulls(l.claims) = e.claimed FOR UPDATE SKIP LOCKED) END) = ?
                ON CONFLICT (lock_id) DO UPDATE SET %6$s,
                revision = excluded.revision + CASE WHEN array_position(%1$s, CAST(excluded.lock_id AS TEXT)) > 0 THEN %7$s ELSE 0 END"""
                        .formatted(
                                TEXTS,
                                NUMBERS,
                                LockTable.eachColumn("%s"),
                                Write.values(now),
                                now,
                                LockTable.eachStateColumn("%1$s = excluded.%1$s"),
                                OVERFLOW,
                                BOUND);
        this.delete = "DELETE FROM distlock_lock WHERE lock_id IN (SELECT lock_id FROM distlock_lock"
                + " WHERE lock_id BETWEEN ? AND ? AND keep_until_micros <= " + now
                + " FOR UPDATE SKIP LOCKED) AND lock_id BETWEEN ? AND ?";
    }

    @Override
    public boolean write(Session session, Write write) throws SQLException {
        List<Write.Change> changes = write.changes();
        return RowWriter.upsert(
                session,
                changes.size(),
                upsert,
                List.<Object>of(
                        texts(changes, LockRow::id),
                        numbers(changes, change -> change.after().revision()),
                        texts(changes, LockRow::owner),
                        texts(changes, LockRow::holder),
                        numbers(changes, change -> change.after().firstToken()),
                        numbers(changes, change -> change.after().lastToken()),
                        numbers(changes, change -> change.after().sinceMicros()),
                        numbers(changes, change -> change.after().leaseEndMicros()),
                        texts(changes, LockRow::claims),
                        texts(changes, LockRow::evicted),
                        numbers(changes, change -> change.after().keepUntilMicros()),
                        numbers(changes, Write.Change::leaseMicros),
                        write.notBeforeMicros(),
                        write.notAfterMicros(),
                        texts(changes, LockRow::id),
                        numbers(changes, change -> change.before().revision()),
                        numbers(changes, change -> change.before().lastToken()),
                        numbers(changes, change -> change.before().claims() == null ? 0 : 1),
                        (long) changes.size(),
                        texts(
                                changes.stream()
                                        .filter(change -> change.before().isAbsent())
                                        .toList(),
                                LockRow::id)));
    }

    @Override
    public void deleteExpired(Session session, List<String> ids) throws SQLException {
        String first = ids.get(0);
        String last = ids.get(ids.size() - 1);
        session.update(delete, List.of(first, last, first, last));
    }

    private static Object texts(List<Write.Change> changes, Function<LockRow, @Nullable String> column) {
        @Nullable String[] values = new String[changes.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = column.apply(changes.get(i).after());
        }
        return values;
    }

    private static Object numbers(List<Write.Change> changes, ToLongFunction<Write.Change> column) {
        long[] values = new long[changes.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = column.applyAsLong(changes.get(i));
        }
        return values;
    }
}
