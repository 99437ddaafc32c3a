package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.Problems;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/** Holds the {@link JoinedWorkLimit} of each connection pool. Thread-safe. */
public final class PoolLimits {

    private final Map<DataSource, JoinedWorkLimit> limits = new ConcurrentHashMap<>();

    /** Records that participants borrow from this pool while the application's work holds connections of it. */
    public void leaveRoomForParticipants(DataSource pool, Problems problems) {
        of(pool).leaveRoomForParticipants(problems);
    }

    /** Records that the decision log borrows from this pool. */
    public void leaveRoomForLog(DataSource pool) {
        of(pool).leaveRoomForLog();
    }

    /** Returns the same limit for a pool and for its wrappers. */
    public JoinedWorkLimit of(DataSource dataSource) {
        return limits.computeIfAbsent(PoolSettings.poolOf(dataSource), JoinedWorkLimit::new);
    }
}
