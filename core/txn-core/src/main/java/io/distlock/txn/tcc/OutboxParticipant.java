package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Branches whose work is content to be delivered after the commit. 2PC prepare stores the content as a TRIED row, and commit only moves that
 * row to SENDING, so the coordinator never waits for the receiver. Content can instead be attached in another table, which changes in the
 * same transactions; its row becomes CONFIRMED at once. Thread-safe.
 */
public abstract class OutboxParticipant implements TransactionParticipant {

    private final String name;
    private final RowSteps steps;
    private final BranchRows rows;

    protected OutboxParticipant(OutboxTable table) {
        this.name = table.participant();
        this.steps = table.steps();
        this.rows = steps.rows();
    }

    /**
     * The work of a branch that this process holds in memory.
     *
     * @param text empty if there is nothing to deliver
     * @param left until the deadline of the transaction
     * @param isStored whether {@link #store} has been called for the branch
     * @param attachment what remains to be written to another table
     */
    public record Content(String text, Duration left, boolean isStored, Optional<Attachment> attachment) {}

    /** Writes rows in the transaction that stores a branch. */
    @FunctionalInterface
    public interface Attachment {

        void write(Connection connection) throws SQLException;
    }

    /** Closes the branch for further work and returns its content, at most once. */
    protected abstract Optional<Content> take(BranchId branch);

    protected abstract boolean hasAttachment(String content);

    /** Called in the transaction that commits a branch. The result runs after it, and must not block. */
    protected abstract Runnable release(Connection connection, BranchId branch, String content) throws SQLException;

    protected abstract void eraseAttachment(Connection connection, BranchId branch) throws SQLException;

    /** Makes the branch TRIED, also before its vote, as a try does. Throws if it has rolled back. */
    protected final void store(BranchId branch, Content content) throws Exception {
        steps.once(connection -> {
            if (content.isStored()) {
                rows.move(connection, branch, BranchState.TRIED, BranchState.TRIED);
            } else {
                rows.insert(connection, branch, new BranchRow(BranchState.TRIED, content.text()), content.left());
            }
            if (content.attachment().isPresent()) {
                content.attachment().get().write(connection);
            }
            return branch;
        });
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final Vote prepare(BranchId branch) throws Exception {
        Content content = take(branch).orElse(null);
        if (content == null) {
            return voteAgain(branch);
        }
        if (content.text().isEmpty()) {
            return Vote.READ_ONLY;
        }
        try {
            if (!content.isStored() || content.attachment().isPresent()) {
                store(branch, content);
            }
            return Vote.PREPARED;
        } catch (RowRaceException rolledBackFirst) {
            return voteAgain(branch);
        }
    }

    @Override
    public final void commit(BranchId branch) throws Exception {
        Optional<Runnable> released = steps.step(connection -> {
            BranchRow row = rows.findForStep(connection, branch).orElseThrow(() -> RowSteps.unknown(branch));
            if (row.state() == BranchState.TRIED) {
                BranchState next = hasAttachment(row.arguments()) ? BranchState.CONFIRMED : BranchState.SENDING;
                rows.move(connection, branch, BranchState.TRIED, next);
                return Optional.of(release(connection, branch, row.arguments()));
            }
            if (row.state().status() != BranchStatus.COMMITTED) {
                throw RowSteps.rolledBack(branch);
            }
            rows.awaitStandby(connection, branch);
            return Optional.<Runnable>empty();
        });
        released.ifPresent(Runnable::run);
    }

    /** Content that is only in memory can no longer be prepared once it is taken, so its rollback writes nothing. */
    @Override
    public final void rollback(BranchId branch) throws Exception {
        if (take(branch).map(Content::isStored).orElse(true)) {
            steps.step(connection -> cancel(connection, branch));
        }
    }

    @Override
    public final BranchStatus status(BranchId branch) throws Exception {
        return steps.status(branch);
    }

    @Override
    public final List<InDoubtBranch> inDoubt(int limit) throws Exception {
        return steps.scanPrimary(connection -> rows.open(connection, name, limit));
    }

    @Override
    public final List<InDoubtBranch> inDoubt(String log, Optional<BranchId> after, int limit) throws Exception {
        return steps.scanPrimary(connection -> rows.openOf(connection, name, log, after, limit));
    }

    @Override
    public final BranchesBelow below(TransactionId transaction, String branch) throws Exception {
        return steps.onPrimary(connection -> rows.below(connection, transaction, branch, name));
    }

    /** Returns the content of a branch that is prepared or being delivered. */
    protected final Optional<String> undelivered(BranchId branch) throws Exception {
        return steps.find(branch).filter(OutboxParticipant::isUndelivered).map(BranchRow::arguments);
    }

    /** Ends a branch without delivering it. The content stays, with a suffix, until the row expires; an attachment does not. */
    protected final boolean discard(BranchId branch, Decision decision, String suffix) throws Exception {
        boolean commit = decision == Decision.COMMIT;
        return steps.step(connection -> {
            BranchRow row = rows.findForStep(connection, branch).orElse(null);
            if (row == null || !isUndelivered(row) || (!commit && row.state() == BranchState.SENDING)) {
                return false;
            }
            rows.move(connection, branch, row.state(), commit ? BranchState.CONFIRMED : BranchState.CANCELLED);
            if (hasAttachment(row.arguments())) {
                eraseAttachment(connection, branch);
            }
            if (row.arguments().length() + suffix.length() <= OutboxTable.LENGTH_MAX) {
                rows.replaceArguments(connection, branch, row.arguments() + suffix);
            }
            return true;
        });
    }

    private static boolean isUndelivered(BranchRow row) {
        return row.state() == BranchState.TRIED || row.state() == BranchState.SENDING;
    }

    private Vote voteAgain(BranchId branch) throws Exception {
        BranchStatus status = status(branch);
        if (status == BranchStatus.PREPARED || status == BranchStatus.COMMITTED) {
            return Vote.PREPARED;
        }
        rollback(branch);
        return Vote.ROLLBACK;
    }

    private BranchId cancel(Connection connection, BranchId branch) throws RowRaceException, SQLException {
        BranchRow row = rows.findForStep(connection, branch).orElse(null);
        if (row == null) {
            rows.insert(connection, branch, new BranchRow(BranchState.REFUSED, ""));
        } else if (row.state() == BranchState.TRIED) {
            rows.move(connection, branch, BranchState.TRIED, BranchState.CANCELLED);
            rows.replaceArguments(connection, branch, "");
            if (hasAttachment(row.arguments())) {
                eraseAttachment(connection, branch);
            }
        } else if (row.state().status() == BranchStatus.COMMITTED) {
            throw RowSteps.committed(branch);
        }
        return branch;
    }
}
