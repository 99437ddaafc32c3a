package io.distlock.txn.tcc;

import io.distlock.jdbc.DatabaseLocation;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.tcc.LocalTransactions.LocalWork;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What both fences do with rows: steps in transactions of their own, looked at again when a rival was faster. Thread-safe. */
record RowSteps(LocalTransactions transactions, BranchRows rows) {

    /** A row changes a few times in its life, so whoever loses so often is not losing to rivals. */
    private static final int ATTEMPTS_MAX = 5;

    /** One transaction, in which nobody else changes the row after it was moved. */
    <T extends @Nullable Object> T step(LocalWork<T> work) throws Exception {
        RowRaceException last = new RowRaceException("not tried");
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            try {
                return transactions.inTransaction(work);
            } catch (RowRaceException e) {
                last = e;
            }
        }
        throw new LocalTransactionException(
                "Gave up after %d attempts: %s".formatted(ATTEMPTS_MAX, last.getMessage()), last);
    }

    /** One transaction that is not repeated. */
    <T extends @Nullable Object> T once(LocalWork<T> work) throws Exception {
        return transactions.inTransaction(work);
    }

    /** One transaction that reads many rows without locking them. */
    <T extends @Nullable Object> T scan(LocalWork<T> work) throws Exception {
        return transactions.inTransaction(connection -> {
            Isolation.avoidReadLocks(connection);
            return work.run(connection);
        });
    }

    /** As {@link #scan}, for a listing in which a missing row must prove its absence. */
    <T extends @Nullable Object> T scanPrimary(LocalWork<T> work) throws Exception {
        return onPrimary(true, work);
    }

    /** As {@link #once}, but fails on a replica. */
    <T extends @Nullable Object> T onPrimary(LocalWork<T> work) throws Exception {
        return onPrimary(false, work);
    }

    /** Verifies the database afterwards, because {@link BranchRows#requirePrimary} must precede the first query. */
    private <T extends @Nullable Object> T onPrimary(boolean isScan, LocalWork<T> work) throws Exception {
        VerifiedTransactions verified =
                transactions instanceof VerifiedTransactions own && own.hasFixedDatabase() ? own : null;
        LocalWork<T> checked = connection -> {
            if (isScan) {
                Isolation.avoidReadLocks(connection);
            }
            rows.requirePrimary(connection);
            if (verified != null) {
                verified.verify(connection, DatabaseLocation.of(connection));
            }
            return work.run(connection);
        };
        return verified != null ? verified.inUnverifiedTransaction(checked) : transactions.inTransaction(checked);
    }

    Optional<BranchRow> find(BranchId branch) throws Exception {
        return transactions.inTransaction(connection -> rows.findCommitted(connection, branch));
    }

    /** Returns a status that survives a failover. */
    BranchStatus status(BranchId branch) throws Exception {
        return onPrimary(connection -> {
            BranchStatus status = rows.findCommitted(connection, branch)
                    .map(row -> row.state().status())
                    .orElse(BranchStatus.UNKNOWN);
            if (status == BranchStatus.COMMITTED) {
                rows.awaitStandby(connection, branch);
            }
            return status;
        });
    }

    /** Makes an open branch CANCELLING if the guard allows it, or fences a missing one. Returns the resulting row. */
    BranchRow beginCancel(BranchId branch, boolean isKnown, BranchFence.Guard guard) throws Exception {
        return step(connection -> {
            Optional<BranchRow> row = rows.findForStep(connection, branch);
            if (row.isEmpty() && isKnown) {
                throw unknown(branch);
            }
            if (row.isEmpty()) {
                BranchRow refused = new BranchRow(BranchState.REFUSED, "");
                rows.insert(connection, branch, refused);
                return refused;
            }
            return switch (row.get().state()) {
                case INTENT, TRIED -> {
                    guard.check(connection);
                    rows.move(connection, branch, row.get().state(), BranchState.CANCELLING);
                    yield new BranchRow(BranchState.CANCELLING, row.get().arguments());
                }
                case CANCELLING, RECANCEL, CANCELLED, REFUSED -> row.get();
                case CONFIRMED, SENDING -> throw committed(branch);
            };
        });
    }

    /** Why a try could not insert its row. */
    RuntimeException refusal(BranchId branch, RowRaceException race) throws Exception {
        return find(branch)
                .<RuntimeException>map(row -> new TryRefusedException(
                        "The try of branch %s came too late or twice: the branch is %s".formatted(branch, row.state())))
                .orElseGet(() -> new LocalTransactionException("Branch " + branch + " could not be recorded", race));
    }

    static IllegalStateException unknown(BranchId branch) {
        return new IllegalStateException(("Branch %s is not known to this database: it is the wrong one, has lost data,"
                        + " or the branch ended long ago and was forgotten")
                .formatted(branch));
    }

    static IllegalStateException notPrepared(BranchId branch) {
        return new IllegalStateException(
                "Branch %s is to be confirmed, but its try has not succeeded".formatted(branch));
    }

    static HeuristicException rolledBack(BranchId branch) {
        return new HeuristicException(
                HeuristicOutcome.ROLLED_BACK, "Branch " + branch + " is to be confirmed, but has been cancelled");
    }

    static HeuristicException committed(BranchId branch) {
        return new HeuristicException(
                HeuristicOutcome.COMMITTED, "Branch " + branch + " is to be cancelled, but has been confirmed");
    }
}
