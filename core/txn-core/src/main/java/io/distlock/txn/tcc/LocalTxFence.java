package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * {@link Fence#LOCAL_TX}: the row is changed first and keeps rivals waiting until the method's work has committed with it. A cancel
 * whose try is running waits at the insert of its row, and then finds that of the try or its own. Thread-safe.
 */
final class LocalTxFence implements BranchFence {

    private final RowSteps steps;
    private final BranchRows rows;
    private final FencedTransactions fenced;
    private final TriedHere tried;

    LocalTxFence(RowSteps steps, TriedHere tried) {
        this.tried = tried;
        this.steps = steps;
        this.rows = steps.rows();
        this.fenced = new FencedTransactions(steps.transactions(), rows);
    }

    @Override
    public Returned attempt(Attempt attempt, Callable<Returned> work, Ending cancel) throws Exception {
        BranchId branch = attempt.branch();
        String arguments = attempt.arguments();
        // the deadline in the row must not come before the one of the transaction, so this is measured first
        Duration atFirst = attempt.left().get();
        try {
            return fenced.attempt(branch, arguments, atFirst, (connection, check) -> {
                attempt.guard().check(connection);
                Returned result = work.call();
                check.run();
                if (!result.arguments().equals(arguments)
                        && !rows.replaceArguments(connection, branch, result.arguments())) {
                    throw new IllegalStateException(
                            "The try of branch %s has selected a schema with another branch table".formatted(branch));
                }
                // late work costs less if it is not committed, to be cancelled
                if (attempt.left().get().isZero()) {
                    throw new TryRefusedException(
                            "The try of branch " + branch + " ended after the deadline of its transaction");
                }
                return result;
            });
        } catch (RowRaceException e) {
            throw steps.refusal(branch, e);
        }
    }

    @Override
    public void confirm(BranchId branch, Ending confirm) throws Exception {
        if (confirmTriedHere(branch, confirm)) {
            return;
        }
        steps.step(connection -> {
            BranchRow row = rows.findForStep(connection, branch).orElseThrow(() -> RowSteps.unknown(branch));
            switch (row.state()) {
                case TRIED -> end(connection, branch, row, BranchState.CONFIRMED, confirm);
                case CONFIRMED, SENDING -> rows.awaitStandby(connection, branch);
                case INTENT -> throw RowSteps.notPrepared(branch);
                case CANCELLING, RECANCEL, CANCELLED, REFUSED -> throw RowSteps.rolledBack(branch);
            }
            return null;
        });
    }

    /** Returns false unless the try ran in this process and its row is still TRIED. */
    private boolean confirmTriedHere(BranchId branch, Ending confirm) throws Exception {
        Optional<BranchRow> row = takeTriedHere(branch);
        if (row.isEmpty()) {
            return false;
        }
        try {
            return steps.transactions().inTransactionOnExistingRow(connection -> {
                end(connection, branch, row.get(), BranchState.CONFIRMED, confirm);
                return true;
            });
        } catch (RowRaceException e) {
            return false;
        }
    }

    @Override
    public void cancel(BranchId branch, boolean isKnown, Ending cancel) throws Exception {
        steps.step(connection -> {
            Optional<BranchRow> row = takeTriedHere(branch).or(() -> rows.findForStep(connection, branch));
            if (row.isEmpty() && isKnown) {
                throw RowSteps.unknown(branch);
            } else if (row.isEmpty()) {
                rows.insert(connection, branch, new BranchRow(BranchState.REFUSED, ""));
            } else {
                cancel(connection, branch, row.get(), cancel);
            }
            return null;
        });
    }

    private void cancel(Connection connection, BranchId branch, BranchRow row, Ending cancel) throws Exception {
        switch (row.state()) {
            case INTENT, TRIED, CANCELLING, RECANCEL -> end(connection, branch, row, BranchState.CANCELLED, cancel);
            case CANCELLED, REFUSED -> {}
            case CONFIRMED, SENDING -> throw RowSteps.committed(branch);
        }
    }

    /** Saves the read after a try in this process: the conditional update fails if the row is no longer TRIED. */
    private Optional<BranchRow> takeTriedHere(BranchId branch) {
        return tried.takeArguments(branch).map(arguments -> new BranchRow(BranchState.TRIED, arguments));
    }

    private void end(Connection connection, BranchId branch, BranchRow row, BranchState state, Ending method)
            throws Exception {
        FencedTransactions.Check check = fenced.move(connection, branch, row.state(), state);
        method.run(row.arguments());
        check.run();
    }
}
