package io.distlock.txn.xa;

import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The limits on the row lock waits of one transaction. Thread-safe. */
public final class LockWaits {

    private final Transaction transaction;

    private volatile @Nullable Duration always;
    private volatile @Nullable Duration acrossServices;

    public LockWaits(Transaction transaction) {
        this.transaction = transaction;
    }

    /** Limits the waits of statements that are created from now on. */
    public void limit(Duration limit) {
        always = limit;
    }

    /** As {@link #limit}, but only once the transaction spans services. The shorter of both limits applies. */
    public void limitAcrossServices(Duration limit) {
        acrossServices = limit;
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
            if (isLimitedAcrossServices()) {
                ConnectionLockWait.explain(transaction, limit.get(), before.minus(transaction.remaining()), e);
            }
            throw e;
        }
    }

    private Optional<Duration> current() {
        boolean spansServices = transaction instanceof AdoptingTransaction adopting && adopting.spansServices();
        return Stream.concat(Stream.ofNullable(always), Stream.ofNullable(spansServices ? acrossServices : null))
                .min(Comparator.naturalOrder());
    }
}
