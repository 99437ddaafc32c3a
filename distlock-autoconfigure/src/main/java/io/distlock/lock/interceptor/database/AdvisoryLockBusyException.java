package io.distlock.lock.interceptor.database;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockNotAcquiredException;
import java.util.List;

/** The store has granted a lock, but the transaction of another holder is still open. */
public final class AdvisoryLockBusyException extends LockNotAcquiredException {

    private static final long serialVersionUID = 1L;

    /** @param session the database session that has the advisory lock, or 0 */
    AdvisoryLockBusyException(LockKey key, long session) {
        super(
                ("Lock '%s' was not acquired: %s of another holder is still open. That follows a pause or a failover, or another"
                                + " application uses this database with another lock store: give each its own distlock.key-prefix,"
                                + " or both the same store if they share the data")
                        .formatted(
                                key,
                                session == 0
                                        ? "a prepared or ending transaction"
                                        : "the transaction in database session " + session),
                List.of(key),
                null);
    }
}
