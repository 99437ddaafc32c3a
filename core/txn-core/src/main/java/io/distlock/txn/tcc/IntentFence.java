package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * {@link Fence#INTENT}: the row says what may have happened elsewhere, so it changes before a try and before a cancel, and again after
 * each. A try that ends and finds that it has been cancelled opens the row again, so that it is cancelled until that has succeeded.
 * Thread-safe.
 */
final class IntentFence implements BranchFence {

    private final RowSteps steps;
    private final BranchRows rows;

    IntentFence(RowSteps steps) {
        this.steps = steps;
        this.rows = steps.rows();
    }

    @Override
    public Returned attempt(Attempt attempt, Callable<Returned> work, Ending cancel) throws Exception {
        BranchId branch = attempt.branch();
        recordIntent(attempt);
        Returned result;
        try {
            result = work.call();
        } catch (Throwable t) {
            failTry(branch, cancel, t);
            throw t;
        }
        BranchState next = steps.step(connection -> {
            BranchState state = noteEndOfTry(connection, branch, true);
            if (!result.arguments().equals(attempt.arguments())) {
                rows.replaceArguments(connection, branch, result.arguments());
            }
            return state;
        });
        if (next == BranchState.RECANCEL) {
            TryRefusedException refused =
                    new TryRefusedException("Branch " + branch + " was rolled back while its try was running");
            cancelAgain(branch, cancel, refused);
            throw refused;
        }
        return result;
    }

    @Override
    public void confirm(BranchId branch, Ending confirm) throws Exception {
        BranchRow row = steps.once(connection -> rows.findForStep(connection, branch))
                .orElseThrow(() -> RowSteps.unknown(branch));
        switch (row.state()) {
            case TRIED -> {
                confirm.run(row.arguments());
                end(branch, BranchState.TRIED, BranchState.CONFIRMED);
            }
            case CONFIRMED, SENDING -> end(branch, BranchState.TRIED, BranchState.CONFIRMED);
            case INTENT -> throw RowSteps.notPrepared(branch);
            case CANCELLING, RECANCEL, CANCELLED, REFUSED -> throw RowSteps.rolledBack(branch);
        }
    }

    @Override
    public void cancel(BranchId branch, boolean isKnown, Ending cancel) throws Exception {
        BranchRow row = steps.beginCancel(branch, isKnown, Guard.NONE);
        if (row.state() == BranchState.CANCELLING || row.state() == BranchState.RECANCEL) {
            cancel.run(row.arguments());
            end(branch, row.state(), BranchState.CANCELLED);
        }
    }

    private void recordIntent(Attempt attempt) throws Exception {
        BranchId branch = attempt.branch();
        Duration left = attempt.left().get();
        try {
            steps.once(connection -> {
                if (attempt.isRetry() && rows.find(connection, branch).isPresent()) {
                    // Fails after a cancel. The new time shows other instances that the try is running again.
                    rows.move(connection, branch, BranchState.INTENT, BranchState.INTENT);
                } else {
                    rows.insert(connection, branch, new BranchRow(BranchState.INTENT, attempt.arguments()), left);
                }
                attempt.guard().check(connection);
                return null;
            });
        } catch (RowRaceException e) {
            throw steps.refusal(branch, e);
        }
    }

    private void failTry(BranchId branch, Ending cancel, Throwable cause) {
        try {
            if (steps.step(connection -> noteEndOfTry(connection, branch, false)) == BranchState.RECANCEL) {
                cancelAgain(branch, cancel, cause);
            }
        } catch (Exception e) {
            cause.addSuppressed(e);
        }
    }

    /** If this fails, recovery finds the row and cancels. */
    private void cancelAgain(BranchId branch, Ending cancel, Throwable cause) {
        try {
            cancel(branch, true, cancel);
        } catch (Exception e) {
            cause.addSuppressed(e);
        }
    }

    private BranchState noteEndOfTry(Connection connection, BranchId branch, boolean succeeded)
            throws RowRaceException {
        BranchRow row = rows.findForStep(connection, branch).orElseThrow(() -> RowSteps.unknown(branch));
        BranchState next =
                switch (row.state()) {
                    case INTENT -> succeeded ? BranchState.TRIED : BranchState.INTENT;
                    // another state than CANCELLING, for whoever is just doing that began too early
                    case CANCELLING, CANCELLED -> BranchState.RECANCEL;
                    case TRIED, CONFIRMED, SENDING, RECANCEL, REFUSED ->
                        throw new IllegalStateException(
                                "Branch %s became %s while its try was running".formatted(branch, row.state()));
                };
        if (next != row.state()) {
            rows.move(connection, branch, row.state(), next);
        }
        return next;
    }

    /** The method has been called; a rival that has called it too may have noted it first. */
    private void end(BranchId branch, BranchState from, BranchState to) throws Exception {
        steps.step(connection -> {
            Optional<BranchRow> row = rows.findForStep(connection, branch);
            if (row.isPresent() && row.get().state() == from) {
                rows.move(connection, branch, from, to);
            } else {
                rows.awaitStandby(connection, branch);
            }
            return null;
        });
    }
}
