package io.distlock.txn.xa;

import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.log.jdbc.CommitRefusedException;
import io.distlock.txn.log.jdbc.JdbcDecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.LocalBranch;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local transaction of a database in which the log is: it needs no prepare, since the decision is written in it. Confined to the
 * thread that ends the transaction.
 */
public final class RidingBranch implements LocalBranch {

    /** Statements that commit with the branch. */
    @FunctionalInterface
    public interface Write {

        void run(Connection connection) throws SQLException;
    }

    private static final Logger log = LoggerFactory.getLogger(RidingBranch.class);

    private final String name;
    private final BranchConnection enlisted;
    private final JdbcDecisionLog decisions;

    public RidingBranch(String name, BranchConnection enlisted, JdbcDecisionLog decisions) {
        this.name = name;
        this.enlisted = enlisted;
        this.decisions = decisions;
    }

    @Override
    public String name() {
        return name;
    }

    /** Runs the statements, unless the branch belongs to another data source or is known to be unable to commit. */
    public void writeIfIn(DataSource dataSource, Write write) throws SQLException {
        if (decisions.livesIn(dataSource)
                && !enlisted.isBack()
                && !enlisted.work().isAborted()) {
            enlisted.work().requireOpen(); // the write would hide that the application has ended the transaction
            write.run(enlisted.connection());
        }
    }

    @Override
    public LocalResult commit() {
        return commit(Connection::commit);
    }

    @Override
    public LocalResult commitWith(DecisionRecord decision) {
        return commit(connection -> decisions.commitIn(connection, decision));
    }

    private LocalResult commit(Write commit) {
        try {
            enlisted.work().requireUnharmed();
            enlisted.work().end(); // the log may end the transaction by a statement
        } catch (SQLException e) {
            rollback();
            return new LocalResult.RolledBack(e);
        }
        try {
            commit.run(enlisted.connection());
            enlisted.giveBack(false);
            return new LocalResult.Committed();
        } catch (CommitRefusedException e) {
            enlisted.giveBack(false);
            return new LocalResult.RolledBack(e);
        } catch (SQLException e) {
            enlisted.giveBack(true);
            if (SqlFailure.meansRollback(e)) {
                return new LocalResult.RolledBack(e);
            }
            throw unknownOutcome(e);
        } catch (RuntimeException e) {
            enlisted.giveBack(true); // a driver or a pool can also fail after COMMIT was sent
            throw unknownOutcome(e);
        }
    }

    private IllegalStateException unknownOutcome(Exception cause) {
        return new IllegalStateException(
                "The outcome of the commit of '%s' is unknown: %s".formatted(name, cause.getMessage()), cause);
    }

    @Override
    public void overdue() {
        enlisted.abortWork();
    }

    @Override
    public void rollback() {
        if (enlisted.isOverdue()) {
            enlisted.giveBack(true); // its database has rolled back
            return;
        }
        boolean rolledBack = false;
        try {
            enlisted.connection().rollback();
            rolledBack = true;
        } catch (SQLException e) {
            log.warn(
                    "Local transaction of '{}' failed to roll back; its database rolls back uncommitted work", name, e);
        } finally {
            enlisted.giveBack(!rolledBack);
        }
    }
}
