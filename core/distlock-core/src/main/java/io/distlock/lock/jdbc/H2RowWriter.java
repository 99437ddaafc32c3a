package io.distlock.lock.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes rows in H2, which runs in the process of a test. Unlike the writers for database servers, it uses a transaction. */
record H2RowWriter(String now) implements RowWriter {

    private static final String INTO =
            " INTO distlock_lock (" + LockTable.eachColumn("%s") + ") VALUES (" + LockTable.eachColumn("?") + ")";

    @Override
    public boolean write(Session session, Write write) throws SQLException {
        Connection connection = session.connection();
        connection.setAutoCommit(false);
        try {
            boolean written = writeEach(session, write);
            if (written) {
                connection.commit();
            }
            return written;
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    @Override
    public void deleteExpired(Session session, List<String> ids) throws SQLException {
        List<String> unlocked = session.strings(
                "SELECT lock_id FROM distlock_lock WHERE " + LockTable.idIn(ids.size()) + " FOR UPDATE SKIP LOCKED",
                ids);
        if (!unlocked.isEmpty()) {
            session.update(
                    "DELETE FROM distlock_lock WHERE " + LockTable.idIn(unlocked.size()) + " AND keep_until_micros <= "
                            + now,
                    unlocked);
        }
    }

    private boolean writeEach(Session session, Write write) throws SQLException {
        long time = Long.parseLong(session.strings("SELECT " + now, List.of()).get(0));
        if (time < write.notBeforeMicros() || time > write.notAfterMicros()) {
            return false;
        }
        for (Write.Change change : write.changes()) {
            boolean isNew = change.before().isAbsent();
            String lock = "SELECT lock_id FROM distlock_lock WHERE " + change.condition() + " FOR UPDATE SKIP LOCKED";
            if (!isNew && session.strings(lock, change.conditionParameters()).isEmpty()) {
                return false;
            }
            List<@Nullable Object> values = change.after().values();
            if (change.leaseMicros() > 0) {
                values.set(LockTable.COLUMNS.indexOf("lease_end_micros"), time + change.leaseMicros());
            }
            session.update((isNew ? "INSERT" : "MERGE") + INTO, values);
        }
        return true;
    }
}
