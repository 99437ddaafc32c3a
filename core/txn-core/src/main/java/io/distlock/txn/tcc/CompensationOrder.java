package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.tcc.codec.ArgumentRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Enforces the reverse order of compensations through the branch table, so that it holds in every process and across participants. The rows of
 * compensating steps carry a mark.
 *
 * <p>The row of a running step can be uncommitted, so the step holds a shared lock on the row of its predecessor. A compensation first
 * commits CANCELLING, which it cannot do under that lock, and then looks for later steps in a new transaction. At every isolation level, it
 * therefore sees the later step, or the later step sees it and does not start. Thread-safe.
 */
final class CompensationOrder {

    static final String FIELD = "compensating";

    private final RowSteps steps;
    private final BranchRows rows;

    CompensationOrder(RowSteps steps) {
        this.steps = steps;
        this.rows = steps.rows();
    }

    /** Returns the recorded arguments with the mark of a compensating step. */
    static String mark(String arguments) {
        return ArgumentRecord.extend(arguments, FIELD, true);
    }

    /**
     * Returns what a step must run in the local transaction that records it.
     *
     * @param sinceArrival how long this process has been working on the step's call
     * @throws TryRefusedException if the compensation of earlier steps has begun
     */
    BranchFence.Guard admit(BranchId step, Duration sinceArrival) throws Exception {
        Optional<BranchId> predecessor = isFirst(step)
                ? Optional.empty()
                : steps.scan(connection -> predecessor(connection, step, sinceArrival));
        return connection -> {
            if (predecessor.isPresent()
                    && rows.lockShared(connection, predecessor.get())
                            .filter(BranchRow::isRolledBack)
                            .isPresent()) {
                throw tooLate(step, predecessor.get());
            }
        };
    }

    /**
     * Makes a step CANCELLING, or fences it if it has no row.
     *
     * @param isKnown see {@link BranchFence#cancel}
     * @throws CompensationDeferredException if a later step is open or running
     */
    void takeTurn(BranchId step, boolean isKnown) throws Exception {
        requireNoLaterStep(step);
        steps.beginCancel(step, isKnown, connection -> {
            if (!rows.tryLock(connection, step)) {
                throw new CompensationDeferredException(
                        "Step %s is compensated after a later step that is still running".formatted(step));
            }
        });
        requireNoLaterStep(step);
    }

    private void requireNoLaterStep(BranchId step) throws Exception {
        Optional<BranchId> later = steps.scan(connection -> laterOpenStep(connection, step));
        if (later.isPresent()) {
            throw new CompensationDeferredException("Step %s is compensated after step %s (%s), which is still open"
                    .formatted(step, later.get().branch(), later.get().participant()));
        }
    }

    private Optional<BranchId> laterOpenStep(Connection connection, BranchId step) throws SQLException {
        Map<BranchId, BranchRow> found = rows.mentioning(connection, step.transaction(), FIELD);
        if (Isolation.readsUncommitted(connection)) {
            // A cancel that is still running can roll back.
            found.replaceAll((other, row) -> rows.findForStep(connection, other).orElse(row));
        }
        found.values().removeIf(row -> row.state().hasEnded());
        if (!found.containsKey(step)) {
            return Optional.empty();
        }
        return latest(found.entrySet().stream()
                .filter(row -> row.getKey().isAfter(step) && isMarked(row.getValue()))
                .map(Map.Entry::getKey));
    }

    /** Returns the latest earlier step that is still in effect. The steps before it wait for it, so they need no lock. */
    private Optional<BranchId> predecessor(Connection connection, BranchId step, Duration sinceArrival)
            throws SQLException {
        Map<BranchId, BranchRow> earlier = rows.mentioning(connection, step.transaction(), FIELD);
        earlier.entrySet()
                .removeIf(row -> !step.isAfter(row.getKey())
                        || !isMarked(row.getValue())
                        || areRivalDeliveries(step, row.getKey()));
        for (Map.Entry<BranchId, BranchRow> row : earlier.entrySet()) {
            if (row.getValue().isRolledBack()
                    && provesRollback(connection, row.getKey(), row.getValue(), step, sinceArrival)) {
                throw tooLate(step, row.getKey());
            }
        }
        return latest(earlier.entrySet().stream()
                .filter(row -> !row.getValue().isRolledBack()
                        && !row.getValue().state().hasEnded())
                .map(Map.Entry::getKey));
    }

    /**
     * Whether an earlier compensation means that a step must roll back too. It does if it belongs to the step's own call or one of its
     * callers. Another call can have failed alone, with a caller that continues; that call was compensated before the step's call arrived.
     */
    private boolean provesRollback(
            Connection connection, BranchId earlier, BranchRow row, BranchId step, Duration sinceArrival)
            throws SQLException {
        int common = commonLevels(step, earlier);
        if (common == earlier.levels().size() - 1) {
            return true;
        }
        if (common == step.levels().size() - 1) {
            return false; // the step's own call made that call, and knows whether it can continue
        }
        Optional<Instant> compensated = rows.enteredAt(connection, earlier, row.state());
        return compensated.isPresent() && compensated.get().plus(sinceArrival).isAfter(rows.now(connection, earlier));
    }

    /** Only one delivery of a repeated call commits, and their numbers are random. */
    private static boolean areRivalDeliveries(BranchId one, BranchId other) {
        return commonLevels(one, other) % 2 == 1;
    }

    /** The levels alternate between branches and deliveries: {@code 2.0471193.1} is the first branch of one delivery of call 2. */
    private static boolean isFirst(BranchId step) {
        List<String> levels = step.levels();
        return IntStream.range(0, levels.size())
                .allMatch(i -> i % 2 == 1 || levels.get(i).equals("1"));
    }

    private static int commonLevels(BranchId one, BranchId other) {
        return Arrays.mismatch(one.levels().toArray(), other.levels().toArray());
    }

    private static boolean isMarked(BranchRow row) {
        return ArgumentRecord.field(row.arguments(), FIELD).isPresent();
    }

    private static Optional<BranchId> latest(Stream<BranchId> branches) {
        return branches.reduce((one, other) -> one.isAfter(other) ? one : other);
    }

    private static TryRefusedException tooLate(BranchId step, BranchId earlier) {
        return new TryRefusedException("Step %s does not start, because the compensation of step %s (%s) has begun"
                .formatted(step, earlier.branch(), earlier.participant()));
    }
}
