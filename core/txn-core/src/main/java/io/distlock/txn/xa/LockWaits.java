package io.distlock.txn.xa;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The limits on the row lock waits of one transaction. Thread-safe. */
public final class LockWaits {

    private final Transaction transaction;

    private volatile @Nullable Duration always;
    private volatile @Nullable Duration acrossServices;
    private volatile List<BranchId> earlierCalls = List.of();

    public LockWaits(Transaction transaction) {
        this.transaction = transaction;
    }

    /** Limits the waits of statements that are created from now on. A {@linkplain #limitAcrossServices configured limit} replaces this value. */
    public void limit(Duration limit) {
        always = limit;
    }

    /** As {@link #limit}, but only once the transaction spans services.  */
    public void limitAcrossServices(Duration limit) {
        acrossServices = limit;
    }

    /** Records the prepared branches of the same transaction, which a timeout then names as possible holders. */
    public void follows(List<BranchId> branches) {
        earlierCalls = branches;
    }

    boolean isLimitedAcrossServices() {
        return acrossServices != null;
    }

    boolean mayApply() {
        return always != null || isLimitedAcrossServices();
    }

    /** Executes a statement under the current limit. That can begin with a remote call, after the statement was prepared. */
    @Nullable
    public Object execute(ConnectionLockWait connection, Invocations.Call statement) throws Throwable {
        Optional<Duration> limit = current();
        if (limit.isEmpty()) {
            return statement.run();
        }
        connection.limit(limit.get());
        Duration before = transaction.remaining();
        try {
            return statement.run();
        } catch (SQLException e) {
            ConnectionLockWait.explain(
                    transaction, limit.get(), before.minus(transaction.remaining()), e, earlierCalls);
            throw e;
        }
    }

    private Optional<Duration> current() {
        boolean spansServices = transaction instanceof AdoptingTransaction adopting && adopting.spansServices();
        return Optional.ofNullable(
                isLimitedAcrossServices() && (spansServices || always != null) ? acrossServices : always);
    }
}
