package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import javax.sql.DataSource;

/**
 * Reserves connections of a pool for the calls of transactions that already have a branch in it. Otherwise, first calls that wait for the
 * rows of such a transaction could take all connections, and it could not finish. First calls are admitted in the order of their arrival.
 * Thread-safe.
 */
public final class FirstCallLimit {

    /** A smaller pool would run one first call at a time. */
    private static final int SIZE_FOR_ONE_RESERVED = 3;

    private static final int SIZE_FOR_TWO_RESERVED = 10;
    private static final int UNLIMITED = 1_000_000;

    private final DataSource pool;
    private final IntSupplier share;
    private final Permits permits = new Permits();
    private final Set<TransactionId> admitted = ConcurrentHashMap.newKeySet();
    private final Set<TransactionId> initiators = ConcurrentHashMap.newKeySet();

    /** Creates the limit of a pool that distributed transactions may use in full. */
    public FirstCallLimit(DataSource pool) {
        this(pool, () -> Integer.MAX_VALUE);
    }

    /** @param share how many connections a {@link JoinedWorkLimit} leaves to distributed transactions, or {@link Integer#MAX_VALUE} */
    FirstCallLimit(DataSource pool, IntSupplier share) {
        this.pool = pool;
        this.share = share;
    }

    int poolSize() {
        return PoolSettings.size(pool);
    }

    /** Exempts the calls of a transaction whose initiator has a connection of this pool, until the returned action runs. */
    Runnable exempt(TransactionId id) {
        initiators.add(id);
        return () -> initiators.remove(id);
    }

    /**
     * Waits for a permit as long as the call would wait for a connection, and at most until the deadline. A call needs none while another
     * call of its transaction, which may be waiting for it, has one.
     *
     * @return releases the permit; must be run once
     */
    Runnable enter(Transaction call, String resource) throws SQLException {
        TransactionId id = call.id();
        if (admitted.contains(id) || initiators.contains(id)) {
            return () -> {};
        }
        int limit = limitOf(Math.min(poolSize(), share.getAsInt()));
        permits.resize(limit);
        try {
            if (!permits.tryAcquire(0, TimeUnit.MILLISECONDS)) {
                await(call.remaining(), resource, limit);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for a connection of '%s'".formatted(resource), e);
        }
        admitted.add(id);
        return () -> {
            admitted.remove(id);
            permits.release();
        };
    }

    private void await(Duration remaining, String resource, int limit) throws SQLException, InterruptedException {
        Duration timeout = share.getAsInt() == Integer.MAX_VALUE
                ? PoolSettings.timeout(pool).orElse(remaining)
                : remaining;
        long millis = Math.min(remaining.toMillis(), timeout.toMillis());
        if (!permits.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
            throw CallProblem.POOL_EXHAUSTED.rejection(SQLTransientConnectionException::new, resource, millis, limit);
        }
    }

    private static int limitOf(int capacity) {
        if (capacity <= 0) {
            return UNLIMITED;
        }
        int reserved = capacity >= SIZE_FOR_TWO_RESERVED ? 2 : capacity >= SIZE_FOR_ONE_RESERVED ? 1 : 0;
        return Math.min(capacity - reserved, UNLIMITED);
    }

    /** A pool can be resized while it runs. */
    private static final class Permits extends Semaphore {

        private static final long serialVersionUID = 1L;

        private int size; // guarded by this

        Permits() {
            super(0, true);
        }

        synchronized void resize(int wanted) {
            if (wanted > size) {
                release(wanted - size);
            } else {
                reducePermits(size - wanted);
            }
            size = wanted;
        }
    }
}
