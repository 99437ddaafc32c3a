package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.CannotCreateTransactionException;

/**
 * Limits how many connections of a pool local work in distributed transactions takes, because participants and the log need some of the same
 * pool. Callers wait in the order in which they came, and hold no connection meanwhile. Thread-safe.
 */
public final class JoinedWorkLimit {

    private static final int CONNECTIONS_OF_LOG = 2;

    private final DataSource pool;
    private final ThreadLocal<@Nullable Boolean> isIn = new ThreadLocal<>();
    private final FirstCallLimit firstCalls;
    private volatile int limit = Integer.MAX_VALUE; // changed under this
    private volatile @Nullable Semaphore places; // changed with it

    JoinedWorkLimit(DataSource pool) {
        this.pool = pool;
        this.firstCalls = new FirstCallLimit(pool, () -> limit);
    }

    public boolean isRestricted() {
        return places != null;
    }

    /** The stricter limit for incoming calls, which they pass before this one. */
    public FirstCallLimit firstCalls() {
        return firstCalls;
    }

    /**
     * Participants work with connections of this pool, too. A caller may hold two then and wait for a third, as with a transaction of its own
     * inside. So fewer than half of the pool's size are let in, and somebody always gets what he waits for.
     */
    void leaveRoomForParticipants(Problems problems) {
        if (size() == 1) {
            problems.report(DatabaseProblem.SINGLE_CONNECTION, pool);
        }
        restrict((size() - 1) / 2);
    }

    /** The log works with connections of this pool, too, and others take over its transactions if it is not heard of for long. */
    void leaveRoomForLog() {
        restrict(size() - CONNECTIONS_OF_LOG);
    }

    private synchronized void restrict(int most) {
        int allowed = Math.max(1, most);
        if (size() > 0 && allowed < limit) {
            limit = allowed;
            places = new Semaphore(allowed, true);
        }
    }

    /**
     * Waits for a place. A thread that has one, for a transaction that is suspended, needs no other.
     *
     * @return gives it back, on the same thread
     * @throws CannotCreateTransactionException if there was none for so long
     */
    public Runnable enter(Duration patience) {
        Semaphore present = places;
        if (present == null || isIn.get() != null) {
            return () -> {};
        }
        try {
            if (!present.tryAcquire(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                throw DatabaseProblem.POOL_EXHAUSTED.rejection(
                        CannotCreateTransactionException::new, patience.toMillis(), size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CannotCreateTransactionException("Interrupted while waiting for other local work to end", e);
        }
        isIn.set(true);
        return () -> {
            isIn.remove();
            present.release();
        };
    }

    private int size() {
        return PoolSettings.size(pool);
    }
}
