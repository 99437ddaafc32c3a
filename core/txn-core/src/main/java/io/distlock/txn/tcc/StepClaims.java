package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.tcc.codec.ArgumentRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the calls of a compensating step with {@link Fence#INTENT} from overlapping, as no row lock covers them. In one process this is
 * certain. Other processes wait for the call timeout, after which they must assume a crash. Thread-safe.
 */
final class StepClaims {

    /** The last field of the recorded arguments: the state that a cancel runs for, and when it began. */
    private static final String FIELD = "claim";

    private static final Pattern CLAIM = Pattern.compile(",\"claim\":\"([A-Z]+) ([0-9]{1,18})\"\\}$");

    private final RowSteps steps;
    private final BranchRows rows;
    private final Duration timeout;
    private final Set<BranchId> running = ConcurrentHashMap.newKeySet();

    StepClaims(RowSteps steps, Duration timeout) {
        this.steps = steps;
        this.rows = steps.rows();
        this.timeout = timeout;
    }

    <T> T runTry(BranchId branch, Callable<T> attempt) throws Exception {
        running.add(branch);
        try {
            return attempt.call();
        } finally {
            running.remove(branch);
        }
    }

    /**
     * Runs a rollback, unless the try or another rollback may still be running.
     *
     * @param triedHere whether the try began in this process, which therefore knows if it has ended
     */
    void runRollback(BranchId branch, boolean triedHere, Callable<?> rollback) throws Exception {
        if (!running.add(branch)) {
            throw deferred(branch, "this instance");
        }
        try {
            if (!triedHere && steps.once(connection -> mayBeTrying(connection, branch))) {
                throw deferred(branch, "another instance");
            }
            rollback.call();
        } finally {
            running.remove(branch);
        }
    }

    /** Calls the cancel under a claim on the row; does nothing if the row has ended meanwhile. */
    void runCancel(BranchId branch, BranchFence.Ending cancel) throws Exception {
        Optional<BranchRow> claimed = steps.step(connection -> claim(connection, branch));
        if (claimed.isEmpty()) {
            return;
        }
        String arguments = withoutClaim(claimed.get().arguments());
        try {
            cancel.run(arguments);
        } catch (Throwable failure) {
            try {
                steps.once(connection -> rows.replaceArguments(connection, branch, claimed.get(), arguments));
            } catch (Exception e) {
                failure.addSuppressed(e); // the claim expires
            }
            throw failure;
        }
    }

    private boolean mayBeTrying(Connection connection, BranchId branch) throws SQLException {
        Optional<Instant> begun = rows.enteredAt(connection, branch, BranchState.INTENT);
        return begun.isPresent() && begun.get().plus(timeout).isAfter(rows.now(connection, branch));
    }

    private Optional<BranchRow> claim(Connection connection, BranchId branch) throws SQLException, RowRaceException {
        BranchRow row = rows.findForStep(connection, branch).orElseThrow(() -> RowSteps.unknown(branch));
        if (row.state().hasEnded()) {
            return Optional.empty();
        }
        long now = rows.now(connection, branch).toEpochMilli();
        Matcher other = CLAIM.matcher(row.arguments());
        if (other.find()
                && other.group(1).equals(row.state().name())
                && Long.parseLong(other.group(2)) + timeout.toMillis() > now) {
            throw deferred(branch, "another instance");
        }
        String arguments = withoutClaim(row.arguments());
        String claimed =
                ArgumentRecord.append(arguments, FIELD, row.state() + " " + now).orElse(arguments);
        if (!rows.replaceArguments(connection, branch, row, claimed)) {
            throw new RowRaceException("Branch " + branch + " was claimed concurrently");
        }
        return Optional.of(new BranchRow(row.state(), claimed));
    }

    private static String withoutClaim(String arguments) {
        return CLAIM.matcher(arguments).replaceFirst("}");
    }

    private static CompensationDeferredException deferred(BranchId branch, String where) {
        return new CompensationDeferredException(
                "Step %s or its compensation may still be running in %s".formatted(branch, where));
    }
}
