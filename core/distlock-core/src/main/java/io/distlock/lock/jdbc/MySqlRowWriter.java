package io.distlock.lock.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows in MySQL and MariaDB. Subqueries lock the rows without waiting; they force the primary key, because a scan of a small table
 * would touch the rows of other locks. Waits for gap and table locks remain, and {@link MySqlSessions} bounds them.
 */
final class MySqlRowWriter implements RowWriter {

    private static final String COUNT = " AND (SELECT COUNT(*) FROM distlock_lock l FORCE INDEX (PRIMARY) WHERE ";
    private static final String NEXT_ROW =
            " UNION ALL SELECT ?, ?" + ", ?".repeat(LockTable.COLUMNS.size()) + " FROM DUAL";
    private static final String ON_DUPLICATE = " ON DUPLICATE KEY UPDATE distlock_lock.revision = VALUES(revision)"
            + " + CASE WHEN distlock_lock.revision = v.expected THEN 0 ELSE " + OVERFLOW + " END, "
            + LockTable.eachStateColumn("distlock_lock.%1$s = VALUES(%1$s)");

    private final String now;
    private final String firstRow;

    MySqlRowWriter(String now) {
        this.now = now;
        this.firstRow =
                "INSERT INTO distlock_lock (%s) SELECT %s FROM (SELECT %s, ? AS lease_micros, ? AS expected FROM DUAL"
                        .formatted(LockTable.eachColumn("%s"), Write.values(now), LockTable.eachColumn("? AS %s"));
    }

    @Override
    public boolean write(Session session, Write write) throws SQLException {
        List<@Nullable Object> parameters = new ArrayList<>();
        List<Write.Change> existing = new ArrayList<>();
        List<String> absent = new ArrayList<>();
        for (Write.Change change : write.changes()) {
            parameters.addAll(change.after().values());
            parameters.add(change.leaseMicros());
            parameters.add(change.before().revision());
            if (change.before().isAbsent()) {
                absent.add(change.before().id());
            } else {
                existing.add(change);
            }
        }
        StringBuilder sql = new StringBuilder(firstRow)
                .append(NEXT_ROW.repeat(write.changes().size() - 1));
        sql.append(") v WHERE ").append(now).append(" BETWEEN ? AND ?");
        parameters.add(write.notBeforeMicros());
        parameters.add(write.notAfterMicros());
        if (!existing.isEmpty()) {
            sql.append(COUNT)
                    .append(existing.stream().map(Write.Change::condition).collect(Collectors.joining(" OR ")));
            sql.append(" FOR UPDATE SKIP LOCKED) = ?");
            existing.forEach(change -> parameters.addAll(change.conditionParameters()));
            parameters.add((long) existing.size());
        }
        if (!absent.isEmpty()) { // SKIP LOCKED would overlook an uncommitted insert, and the write would wait for it
            sql.append(COUNT).append(LockTable.idIn(absent.size())).append(" FOR UPDATE NOWAIT) = 0");
            parameters.addAll(absent);
        }
        // An updated row counts twice. Its revision always changes, so useAffectedRows makes no difference.
        return RowWriter.upsert(
                session,
                absent.size() + 2 * existing.size(),
                sql.append(ON_DUPLICATE).toString(),
                parameters);
    }

    /** LIMIT keeps the optimizer from merging the derived table, which would discard its locking clause. */
    @Override
    public void deleteExpired(Session session, List<String> ids) throws SQLException {
        session.update(
                "DELETE l FROM (SELECT lock_id FROM distlock_lock FORCE INDEX (PRIMARY) WHERE "
                        + LockTable.idIn(ids.size())
                        + " LIMIT " + ids.size() + " FOR UPDATE SKIP LOCKED) unlocked"
                        + " STRAIGHT_JOIN distlock_lock l FORCE INDEX (PRIMARY) ON l.lock_id = unlocked.lock_id"
                        + " WHERE l.keep_until_micros <= " + now,
                ids);
    }
}
